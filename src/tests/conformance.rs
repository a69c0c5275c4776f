//! Compares our first JSON finding and work count with the broker's own checker
//! (`tests/data/conformance/`).

use std::path::Path;

use base64::Engine as _;
use serde_json::{Value, json};

use super::render;
use super::schemas::{strategy, subject};
use crate::output::{Format, ReportView};
use crate::source::InputType;
use crate::{Broker, CheckReport, Profile, Strategy, Subject, Verdict, check};

const KEYS: [&str; 10] = [
    "direction",
    "path",
    "field",
    "writer",
    "reader",
    "detail",
    "schema",
    "side",
    "work",
    "limit",
];

const UNDECIDED: [&str; 3] = [
    "UNSUPPORTED_FEATURE",
    "COMPARISON_LIMIT_EXCEEDED",
    "SCHEMA_RECONSTRUCTION_FAILED",
];

#[test]
fn pairs_agree() {
    agree("pairs-core.jsonl", 838, checker);
}

/// A vector has the work of each direction that passes, whatever its strategy. [`differences`] only compares
/// the work that both a vector and a report have.
#[test]
fn work_is_reported_as_in_the_vectors() {
    let mut compared = 0;
    for vector in vectors("pairs-core.jsonl") {
        let Some(recorded) = vector["work"].as_object() else {
            continue;
        };
        let report = to_json(&check(&Subject {
            strategy: Some(Strategy::Full),
            ..checker(&vector)
        }));

        for comparison in report["comparisons"].as_array().expect("comparisons") {
            let direction = comparison["direction"].as_str().expect("a direction");
            let work = &comparison["work"];
            if let Some(figures) = recorded.get(direction)
                && work.is_object()
            {
                let reported = json!([work["graph"], work["total"], work["limit"]]);
                assert_eq!(reported, *figures, "{}, {direction}", vector["id"]);
                compared += 1;
            }
        }
    }
    // 294 vectors have 408 directions. Two of those are between identical schemas, which take no work.
    assert_eq!(compared, 406);
}

#[test]
fn edge_cases_agree() {
    agree("edge.jsonl", 271, checker);
}

#[test]
fn probes_agree() {
    agree("probes.jsonl", 329, checker);
}

#[test]
fn registries_agree() {
    agree("registry-core.jsonl", 300, registry);
}

#[test]
fn standard_with_a_root_fails_whatever_the_broker_finds_incompatible() {
    let mut rejected = 0;
    for vector in vectors("pairs-core.jsonl") {
        let rule = vector["expect"]["rule"].as_str();
        if rule.is_none_or(|rule| UNDECIDED.contains(&rule)) {
            continue;
        }
        let subject = Subject {
            profile: Some(Profile::Standard),
            ..checker(&vector)
        };
        assert_eq!(
            check(&subject).verdict(),
            Verdict::Incompatible,
            "{}: {}",
            vector["id"],
            vector["expect"]
        );
        rejected += 1;
    }
    assert!(rejected > 200, "only {rejected} vectors are rejected");
}

fn agree(file: &str, count: usize, subject: fn(&Value) -> Subject) {
    let vectors = vectors(file);
    assert_eq!(vectors.len(), count);
    let mut bad = Vec::new();
    for vector in &vectors {
        let differences = differences(vector, &to_json(&check(&subject(vector))));
        if !differences.is_empty() {
            bad.push(format!("{}: {}", vector["id"], differences.join("; ")));
        }
    }
    assert!(
        bad.is_empty(),
        "{} of {count} differ:\n{}",
        bad.len(),
        bad.join("\n")
    );
}

pub(crate) fn vectors(name: &str) -> Vec<Value> {
    let path = Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("tests/data/conformance")
        .join(name);
    let text = std::fs::read_to_string(path).expect("the vectors");
    text.lines()
        .map(|line| serde_json::from_str(line).expect("a vector"))
        .collect()
}

/// Returns one side's native data, which the vector stores as text or base64.
pub(crate) fn data(vector: &Value, side: &str) -> Vec<Vec<u8>> {
    let list = |value: &Value| {
        value
            .as_array()
            .cloned()
            .unwrap_or_else(|| vec![value.clone()])
    };
    let text = |value: &Value| value.as_str().expect("text").to_owned();
    match (vector.get(side), vector.get(format!("{side}_b64"))) {
        (Some(texts), _) => list(texts)
            .iter()
            .map(|value| text(value).into_bytes())
            .collect(),
        (None, Some(encoded)) => list(encoded)
            .iter()
            .map(|value| decode(&text(value)))
            .collect(),
        (None, None) => panic!("a vector without {side}"),
    }
}

fn decode(text: &str) -> Vec<u8> {
    base64::engine::general_purpose::STANDARD
        .decode(text)
        .expect("base64")
}

fn to_json(report: &CheckReport) -> Value {
    let json = render(Format::Json, ReportView::Check(report)).stdout;
    let mut report: Value = serde_json::from_str(&json).expect("JSON");
    report["subjects"][0]["findings"] = report["findings"].take();
    report["subjects"][0].take()
}

/// Builds a subject for the checker alone, without a registry (contract, section 1).
fn checker(vector: &Value) -> Subject {
    let (existing, proposed) = (data(vector, "existing"), data(vector, "proposed"));
    let strategy = strategy(vector["strategy"].as_str().expect("a strategy"));
    if existing.is_empty() {
        // Without any source, the history would be looked up in git.
        return subject(strategy, None, [b"[]".to_vec()].into_iter().chain(proposed));
    }
    subject(
        strategy,
        Some(InputType::Native),
        existing.into_iter().chain(proposed),
    )
}

/// Builds a subject from the history and proposed schema in the registry's REST format.
fn registry(vector: &Value) -> Subject {
    let history: Vec<_> = vector["history"]
        .as_array()
        .expect("a history")
        .iter()
        .map(rest)
        .collect();
    let versions = [
        json!({ "getSchemaResponses": history }),
        rest(&vector["proposed"]),
    ];
    let strategy = strategy(vector["strategy"].as_str().expect("a strategy"));
    let operation = vector["operation"]
        .as_str()
        .and_then(|name| name.parse().ok());
    let broker = Some(Broker {
        operation,
        ..Broker::default()
    });
    Subject {
        broker,
        ..subject(strategy, None, versions.map(|it| it.to_string()))
    }
}

/// Converts a version to the REST format, where `KEY_VALUE` data is the JSON text of its
/// components.
fn rest(version: &Value) -> Value {
    let mut out = version.clone();
    let Some(encoded) = version.get("data_b64").and_then(Value::as_str) else {
        return out;
    };
    let raw = decode(encoded);
    let (length, rest) = raw.split_at(4);
    let length = u32::from_be_bytes(length.try_into().expect("four bytes")) as usize;
    let component =
        |name: &str, bytes: &[u8]| match &version["properties"][format!("{name}.schema.type")] {
            Value::String(native) if native == "PROTOBUF_NATIVE" => {
                String::from_utf8(bytes.to_vec()).expect("text")
            }
            _ => "\"\"".to_owned(),
        };
    let (key, value) = (
        component("key", &rest[..length]),
        component("value", &rest[length + 4..]),
    );
    out["data"] = Value::from(format!("{{\"key\": {key}, \"value\":\n{value}}}"));
    out
}

/// How a result differs from the vector.
fn differences(vector: &Value, subject: &Value) -> Vec<String> {
    let mut out = Vec::new();
    let mut same = |what: &str, wanted: &Value, got: &Value| {
        if wanted != got {
            out.push(format!("{what}: expected {wanted}, got {got}"));
        }
    };
    let expect = &vector["expect"];
    if expect["compatible"] == true {
        same("verdict", &"compatible".into(), &subject["verdict"]);
        if let Some(reused) = expect.get("reusedVersion") {
            same("reused version", reused, &subject["reused_version"]);
        }
        for comparison in subject["comparisons"].as_array().expect("comparisons") {
            let wanted = &vector["work"][comparison["direction"].as_str().expect("a direction")];
            if let (Value::Array(_), Value::Object(work)) = (wanted, &comparison["work"]) {
                same(
                    "work",
                    wanted,
                    &json!([work["graph"], work["total"], work["limit"]]),
                );
            }
        }
        return out;
    }
    let (finding, found) = (
        &subject["findings"][0],
        &subject["findings"][0]["occurrences"][0],
    );
    same(
        "rule",
        expect
            .get("rule")
            .filter(|it| !it.is_null())
            .unwrap_or(&"REGISTRY_REJECTS".into()),
        &finding["rule"],
    );
    for key in KEYS.iter().filter(|key| expect.get(**key).is_some()) {
        same(key, &expect[*key], &found[*key]);
    }
    for (wanted, key) in [
        (expect.get("existingSchemaVersion"), "version"),
        (expect.get("existingSchemaSha256"), "fingerprint"),
        (vector.get("message").or(expect.get("text")), "broker"),
    ] {
        if let Some(wanted) = wanted {
            same(key, wanted, &found[key]);
        }
    }
    if !UNDECIDED.iter().any(|rule| expect["rule"] == *rule) {
        same("verdict", &"incompatible".into(), &subject["verdict"]);
    } else if subject["verdict"] == "compatible" {
        same("verdict", &"undecided".into(), &subject["verdict"]);
    }
    out
}
