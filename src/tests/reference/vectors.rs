//! The reference agrees with the results of the broker's checker (`tests/data/conformance/`).

use base64::Engine as _;
use serde_json::Value;

use super::compare::both;
use super::cut;
use super::decisions::{Outcome, Stored, decide};
use crate::compiler::descriptor::decode::decode_set;
use crate::tests::conformance::{data, vectors};

/// Decodes native schema data. `None` if the reference does not support it.
fn stored(bytes: Vec<u8>) -> Option<Stored> {
    let envelope: Value = serde_json::from_slice(&bytes).ok()?;
    let set = base64::engine::general_purpose::STANDARD
        .decode(envelope["fileDescriptorSet"].as_str()?)
        .ok()?;
    let files = decode_set(&set).ok()?;
    let root_file = envelope["rootFileDescriptorName"].as_str()?;
    let (_, side) = both(&files, root_file, envelope["rootMessageTypeName"].as_str()?)?;
    Some(Stored { bytes, side })
}

/// How the results of the reference differ from a vector. `None` if it does not support the schemas.
fn differences(vector: &Value) -> Option<Vec<String>> {
    let existing = data(vector, "existing").into_iter().map(stored);
    let proposed = data(vector, "proposed").remove(0);
    let (existing, proposed) = (existing.collect::<Option<Vec<_>>>()?, stored(proposed)?);
    let Outcome {
        decisions,
        readings,
    } = decide(vector["strategy"].as_str()?, &existing, Some(&proposed));
    let expect = &vector["expect"];
    let mut out = Vec::new();
    let mut same = |key: &str, got: Value| {
        let wanted = expect
            .get(key)
            .or(vector.get("work").and_then(|work| work.get(key)));
        if let Some(wanted) = wanted.filter(|wanted| **wanted != got) {
            out.push(format!("{key}: expected {wanted}, got {got}"));
        }
    };
    match decisions.first() {
        None => {
            same("compatible", true.into());
            for (direction, reading) in readings {
                same(
                    direction,
                    reading
                        .work
                        .map_or(Value::Null, |work| work.to_vec().into()),
                );
            }
        }
        Some(decision) => {
            same("compatible", false.into());
            let finding = &decision.finding;
            same("rule", finding.rule.into());
            same("path", cut(&finding.path, 768).into());
            if let Some(field) = finding.field {
                same("field", field.into());
            }
            if let Some((_, direction)) = decision.of {
                same("direction", direction.into());
            }
            let missing: Vec<_> = ["writer", "reader", "detail", "side", "work", "limit"]
                .into_iter()
                .filter_map(|key| Some((key, expect.get(key)?)))
                .map(|(key, value)| {
                    format!(
                        "{key}={}",
                        value.as_str().map_or(value.to_string(), str::to_owned)
                    )
                })
                .filter(|fact| !format!(", {},", finding.rest).contains(&format!(", {fact},")))
                .collect();
            out.extend(
                missing
                    .into_iter()
                    .map(|fact| format!("no {fact} in {}", finding.rest)),
            );
        }
    }
    Some(out)
}

#[track_caller]
fn agree(file: &str, count: usize) {
    let results = vectors(file)
        .into_iter()
        .filter_map(|vector| Some((vector["id"].clone(), differences(&vector)?)));
    let results: Vec<_> = results.collect();
    let bad: Vec<_> = results
        .iter()
        .filter(|(_, differences)| !differences.is_empty())
        .collect();
    assert!(bad.is_empty(), "{bad:#?}");
    assert_eq!(results.len(), count, "supported vectors in {file}");
}

#[test]
fn pairs_agree_with_the_reference() {
    agree("pairs-core.jsonl", 775);
}

#[test]
fn edges_agree_with_the_reference() {
    agree("edge.jsonl", 201);
}

#[test]
fn probes_agree_with_the_reference() {
    agree("probes.jsonl", 263);
}
