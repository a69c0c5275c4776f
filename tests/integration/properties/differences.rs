//! Two versions produce a finding if and only if their normalized `protoc` descriptors differ.

use std::collections::BTreeSet;

use strum::VariantArray as _;

use super::edit::KIND_COUNT;
use super::schema::{Schema, Syntax};
use super::version::{InputForm, PROFILES, Version, list_findings};
use crate::support::random::{Random, is_small_sample, repeat, sample};

/// How many edits are tried on each schema, one at a time.
const EDITS_PER_SCHEMA: usize = 8;

#[test]
fn random_differences_are_reported() {
    let mut different_count = 0;
    let mut kinds = BTreeSet::new();
    repeat(sample(30), |random| {
        let schema = random_schema(random);
        let Ok(old) = Version::new(&schema, random) else {
            return;
        };

        for _ in 0..EDITS_PER_SCHEMA {
            let mut edited = schema.clone();
            let edit = edited.edit(random);
            let Ok(new) = Version::new(&edited, random) else {
                continue;
            };
            if new.meaning == old.meaning {
                continue;
            }

            let profile = *random.pick(&PROFILES);
            for form in [InputForm::Sources, InputForm::DescriptorSets] {
                let report = new.check_against(&old, form, profile);
                assert!(
                    report.findings().next().is_some(),
                    "OLD\n{old}NEW\n{new}no finding for the edit `{edit}` ({form:?}, {profile})"
                );
            }
            different_count += 1;
            kinds.insert(edit.kind);
        }
    });

    assert!(
        is_small_sample() || different_count > sample(120),
        "only {different_count} edits made a difference"
    );
    assert!(
        is_small_sample() || kinds.len() > sample(KIND_COUNT * 2 / 3),
        "of {KIND_COUNT} kinds, only {kinds:?} occurred"
    );
}

#[test]
fn random_spellings_are_not_reported() {
    let mut valid_count = 0;
    repeat(sample(40), |random| {
        let schema = random_schema(random);
        let Ok(old) = Version::new(&schema, random) else {
            return;
        };
        let new = Version::new(&schema, random).expect("a schema that is valid in any spelling");
        assert!(
            new.meaning == old.meaning,
            "OLD\n{old}NEW\n{new}these are more than two spellings for protoc"
        );

        let profile = *random.pick(&PROFILES);
        for form in [InputForm::Sources, InputForm::DescriptorSets] {
            let findings = list_findings(&new.check_against(&old, form, profile));
            assert!(
                findings.is_empty(),
                "OLD\n{old}NEW\n{new}nothing changed ({form:?}, {profile}), but:\n{findings}"
            );
        }
        valid_count += 1;
    });

    assert!(
        is_small_sample() || valid_count > sample(30),
        "only {valid_count} schemas were valid"
    );
}

/// Generates two or three files, each in any syntax.
fn random_schema(random: &mut Random) -> Schema {
    let file_count = 2 + random.below(2);
    let syntaxes: Vec<Syntax> = (0..file_count)
        .map(|_| *random.pick(Syntax::VARIANTS))
        .collect();
    Schema::generate(&syntaxes, random)
}
