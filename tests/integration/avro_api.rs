//! The `api` profile fails the edits that change generated Avro code, and the other profiles do not.
//!
//! Each line of `tests/data/conformance/avro-api.jsonl` has two versions of a schema, and the highest level
//! among their findings for some command lines.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use protoward::{MemoryFiles, Source, Subject, check};
use serde::Deserialize;

#[derive(Deserialize)]
struct Pair {
    id: String,
    old: BTreeMap<String, String>,
    new: BTreeMap<String, String>,
    runs: Vec<Run>,
}

#[derive(Deserialize)]
struct Run {
    args: String,
    worst: String,
}

#[test]
fn edits_have_the_expected_levels() {
    for line in include_str!("../data/conformance/avro-api.jsonl").lines() {
        let pair: Pair = serde_json::from_str(line).expect("a pair");
        for Run { args, worst } in &pair.runs {
            let words: Vec<_> = args.split(' ').collect();
            let [.., "--profile", profile, "--strategy", strategy] = words[..] else {
                panic!("unexpected arguments: {args}");
            };
            let mut subject =
                Subject::new(directory("new", &pair.new), [directory("old", &pair.old)]);
            subject.profile = Some(profile.parse().expect("a profile"));
            subject.strategy = Some(strategy.parse().expect("a strategy"));

            let found = check(&subject)
                .findings()
                .map(|finding| finding.level)
                .max();
            let expected = worst.parse().expect("a level");
            assert_eq!(found, Some(expected), "{}: {args}", pair.id);
        }
    }
}

fn directory(name: &str, texts: &BTreeMap<String, String>) -> Source {
    let files = texts
        .iter()
        .map(|(file, text)| (Path::new(name).join(file), text.clone().into_bytes()));
    Source::Memory {
        files: MemoryFiles::new(files),
        path: PathBuf::from(name),
    }
}
