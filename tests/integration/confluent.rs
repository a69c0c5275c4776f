//! The `confluent` profile matches Confluent Schema Registry 8.3.1.
//!
//! Each line of `tests/data/conformance/confluent.jsonl` contains two versions of a subject, their
//! imports, and the registry's recorded response.

use std::collections::BTreeMap;
use std::path::PathBuf;

use protoward::{CheckReport, MemoryFiles, Profile, Source, Subject, Verdict, check};
use serde::Deserialize;

#[derive(Deserialize)]
struct Case {
    id: String,
    strategy: String,
    accepted: bool,
    reasons: Vec<String>,
    old: BTreeMap<String, String>,
    new: BTreeMap<String, String>,
}

#[test]
fn verdicts_and_reasons_are_those_of_the_registry() {
    let lines = include_str!("../data/conformance/confluent.jsonl").lines();
    let cases: Vec<Case> = lines
        .map(|line| serde_json::from_str(line).expect("a case"))
        .collect();
    assert!(cases.len() > 1_000);

    let mut wrong_verdicts = Vec::new();
    let mut other_reasons = Vec::new();
    for case in &cases {
        let report = run(case);
        let accepts = report.subjects[0].subject.registry_accepts;
        let passes = report.verdict() == Verdict::Compatible;
        if accepts != Some(case.accepted) || (passes && !case.accepted) {
            wrong_verdicts.push(case.id.as_str());
        }

        let mut reasons = report
            .findings()
            .flat_map(|finding| &finding.registry_reasons);
        let is_named =
            |reason: &String| case.reasons.contains(reason) || reason == "INVALID_SCHEMA";
        if !case.accepted && !reasons.any(is_named) {
            other_reasons.push(case.id.as_str());
        }
    }
    assert_eq!(wrong_verdicts, [""; 0]);
    // The field has no default, but its enum does. The registry reports this as a type mismatch.
    assert_eq!(
        other_reasons,
        ["avro-core/field/enum-default-is-no-field-default/B"]
    );
}

fn run(case: &Case) -> CheckReport {
    let old = subject_among("old", &case.old);
    let mut subject = Subject::new(subject_among("new", &case.new), [old]);
    subject.profile = Some(Profile::Confluent);
    subject.strategy = Some(case.strategy.parse().expect("a strategy"));
    check(&subject)
}

/// Returns a source for the first file, which can import the others.
fn subject_among(directory: &str, texts: &BTreeMap<String, String>) -> Source {
    let files: Vec<(PathBuf, Vec<u8>)> = texts
        .iter()
        .map(|(name, text)| {
            (
                PathBuf::from(directory).join(name),
                text.clone().into_bytes(),
            )
        })
        .collect();
    Source::Memory {
        path: files[0].0.clone(),
        files: MemoryFiles::new(files),
    }
}
