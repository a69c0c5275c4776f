//! `can_read` and the reference agree on random schemas and their edited versions.

use std::collections::BTreeMap;

use crate::compiler::descriptor::FileDescriptor;
use crate::tests::random::edits::{edited, versions};
use crate::tests::random::file::{ROOT, random_file};
use crate::tests::random::relative::spread;
use crate::tests::random::repeat;
use crate::tests::reference::compare::{both, compare};
use crate::tests::reference::decisions::{Decision, Stored, decide};
use crate::tests::reference::{Reading, side};
use crate::tests::schemas::{envelope, schema, strategy, subject};
use crate::{Level, check};

/// How often each rule was found.
#[derive(Default)]
struct Seen {
    pairs: usize,
    rules: BTreeMap<&'static str, usize>,
}

impl Seen {
    fn add(&mut self, reading: &Reading) {
        self.pairs += 1;
        for finding in &reading.findings {
            *self.rules.entry(finding.rule).or_default() += 1;
        }
        if reading.findings.is_empty() {
            *self.rules.entry("compatible").or_default() += 1;
        }
    }
}

#[test]
fn on_edited_schemas() {
    let mut seen = Seen::default();
    repeat(500, |random| {
        let built = versions(random.below(8), random).map(|file| both(&[file], "law.proto", ROOT));
        let [Some(old), Some(new)] = built else {
            return;
        };
        seen.add(&compare(&old, &new));
        seen.add(&compare(&new, &old));
    });
    assert!(
        seen.rules["compatible"] * 10 > seen.pairs,
        "{:?}",
        seen.rules
    );
    // Each rule of the walk, unsupported features, and compatible pairs.
    assert_eq!(
        seen.rules.len(),
        11,
        "{} pairs: {:?}",
        seen.pairs,
        seen.rules
    );
}

#[test]
fn on_relative_names() {
    let mut seen = Seen::default();
    let mut unresolved = 0;
    repeat(500, |random| {
        // These files are valid, except that a name may not be found.
        let files = spread(random_file(random), random);
        let is_linked = schema(&files, "law.proto", ROOT).is_some();
        assert_eq!(
            is_linked,
            side(&files, "law.proto", ROOT).is_some(),
            "{files:#?}"
        );
        unresolved += usize::from(!is_linked);

        let files = versions(random.below(5), random).map(|file| spread(file, random));
        let [Some(old), Some(new)] = files.map(|files| both(&files, "law.proto", ROOT)) else {
            return;
        };
        seen.add(&compare(&old, &new));
        seen.add(&compare(&new, &old));
    });
    assert!(unresolved > 30, "only {unresolved} with an unresolved name");
    assert!(seen.pairs > 100, "{} pairs", seen.pairs);
}

const STRATEGIES: [&str; 9] = [
    "ALWAYS_COMPATIBLE",
    "ALWAYS_INCOMPATIBLE",
    "BACKWARD",
    "BACKWARD_TRANSITIVE",
    "FORWARD",
    "FORWARD_TRANSITIVE",
    "FULL",
    "FULL_TRANSITIVE",
    "SIDEWARD",
];

/// A stored schema for both implementations.
fn stored(file: &FileDescriptor<'static>) -> Option<Stored> {
    let files = std::slice::from_ref(file);
    let (_, side) = both(files, "law.proto", ROOT)?;
    let bytes = envelope(files, "law.proto", ROOT).into_bytes();
    Some(Stored { bytes, side })
}

#[test]
fn on_the_order_of_decisions() {
    let (mut histories, mut found) = (0, 0);
    repeat(300, |random| {
        let [old, new] = versions(2, random);
        let newer = edited(&new, 4, random);
        let history: Option<Vec<_>> = [old, new, newer].iter().map(stored).collect();
        let Some(history) = history else { return };
        let name = *random.pick(&STRATEGIES);
        let proposed = &history[1 + random.below(2)];
        // The checker compares every version it receives, but a non-transitive strategy selects
        // only the latest.
        let existing = if name.ends_with("_TRANSITIVE") {
            &history[..]
        } else {
            &history[random.below(3)..][..1]
        };
        let versions = existing.iter().chain([proposed]).map(|it| it.bytes.clone());
        let report = check(&subject(strategy(name), None, versions));
        let errors: Vec<_> = report
            .findings()
            .filter(|it| it.level == Level::Error)
            .collect();
        let decisions = decide(name, existing, Some(proposed)).decisions;
        // A finding contains all occurrences of a change, and is ordered by the first.
        let first = errors.first().map(|finding| {
            let occurrence = &finding.occurrences[0];
            let version = occurrence.existing.as_ref().map(|it| it.name());
            (
                finding.rule.id,
                version.zip(occurrence.direction.map(|it| it.to_string())),
            )
        });
        let wanted = decisions.first().map(|Decision { of, finding }| {
            (
                finding.rule,
                of.map(|(at, direction)| (format!("v{at}"), direction.to_owned())),
            )
        });
        assert_eq!(first, wanted, "{decisions:?}");
        let occurrences: usize = errors.iter().map(|finding| finding.occurrences.len()).sum();
        assert!(occurrences <= decisions.len() && errors.is_empty() == decisions.is_empty());
        histories += 1;
        found += decisions.len();
    });
    assert!(
        histories > 50 && found > 100,
        "{histories} histories, {found} findings"
    );
}
