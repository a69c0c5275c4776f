//! `can_read` against the broker's measured answers.

use base64::prelude::{BASE64_STANDARD, Engine};
use protoward::prost_reflect::{DescriptorPool, MessageDescriptor};
use protoward::{Direction, Strategy, Verdict, can_read};
use serde_json::Value;

#[test]
fn can_read_agrees_with_the_core_vectors() {
    let mut compared = 0;
    for line in include_str!("../data/conformance/pairs-core.jsonl").lines() {
        let vector: Value = serde_json::from_str(line).expect("JSON");
        let existing: Option<Vec<_>> = vector["existing"]
            .as_array()
            .expect("a list")
            .iter()
            .map(message)
            .collect();
        let (Some(existing), Some(new)) = (existing, message(&vector["proposed"])) else {
            continue;
        };
        let strategy: Strategy = vector["strategy"]
            .as_str()
            .expect("a name")
            .parse()
            .expect("a strategy");
        if strategy.directions().is_empty() {
            continue;
        }

        let first = if strategy.is_transitive() {
            0
        } else {
            existing.len().saturating_sub(1)
        };
        let mut reports = existing[first..].iter().flat_map(|old| {
            strategy
                .directions()
                .iter()
                .map(|direction| match direction {
                    Direction::Backward => can_read(old, &new),
                    Direction::Forward => can_read(&new, old),
                })
        });
        let agrees = match vector["expect"]["rule"].as_str() {
            Some(rule) => reports.any(|report| {
                report
                    .findings()
                    .any(|finding| finding.fails() && finding.rule.id == rule)
            }),
            None => reports.all(|report| report.verdict() == Verdict::Compatible),
        };
        assert!(agrees, "{}: {}", vector["id"], vector["expect"]);
        compared += 1;
    }
    assert!(compared > 100, "only {compared} vectors could be loaded");
}

/// Loads native schema data, unless prost-reflect rejects it.
fn message(data: &Value) -> Option<MessageDescriptor> {
    let data: Value = serde_json::from_str(data.as_str()?).ok()?;
    let bytes = BASE64_STANDARD
        .decode(data["fileDescriptorSet"].as_str()?)
        .ok()?;
    // It panics on some Editions files.
    let pool = std::panic::catch_unwind(|| DescriptorPool::decode(&*bytes).ok()).ok()??;
    pool.get_message_by_name(data["rootMessageTypeName"].as_str()?)
}
