//! `--fix` removes every finding reported as fixable, and introduces no new findings.

use std::collections::BTreeMap;

use protoward::{Finding, Level, Profile};
use strum::VariantArray as _;

use super::schema::{Schema, Syntax};
use super::version::{InputForm, Version, list_findings};
use crate::support::random::{Random, is_small_sample, repeat, sample};

const MAX_REMOVALS: usize = 3;
const MAX_OTHER_EDITS: usize = 2;

#[test]
fn random_fixes_remove_what_was_called_fixable() {
    let mut promises: BTreeMap<String, usize> = BTreeMap::new();
    let mut unpromised_count = 0;
    repeat(sample(140), |random| {
        let syntaxes = [(); 2].map(|()| *random.pick(Syntax::VARIANTS));
        let schema = Schema::generate(&syntaxes, random);
        let edited = with_removals(&schema, random);
        let (Ok(old), Ok(new)) = (Version::new(&schema, random), Version::new(&edited, random))
        else {
            return;
        };

        let profile = *random.pick(Profile::VARIANTS);
        let before = new.check_against(&old, InputForm::Sources, profile);
        let context = format!(
            "\nOLD\n{old}NEW\n{new}{profile}:\n{}",
            list_findings(&before)
        );

        let fixable_count = before
            .findings()
            .filter(|finding| is_fixable(finding))
            .count();
        let text = new.run_check(&old, profile, &[]);
        assert_eq!(promised_count(&text), fixable_count, "{context}\n{text}");

        new.run_check(&old, profile, &["--fix"]);
        let after = new.check_against(&old, InputForm::Sources, profile);

        // Other findings can also disappear, since the broker skips unchanged schemas.
        let mut may_remain = problems(before.findings().filter(|finding| !is_fixable(finding)));
        for problem in problems(after.findings()) {
            let Some(index) = may_remain.iter().position(|known| *known == problem) else {
                panic!("{context}\nafter `--fix`:\n{}", list_findings(&after));
            };
            may_remain.swap_remove(index);
        }

        if fixable_count > 0 {
            *promises.entry(profile.to_string()).or_default() += 1;
        }
        if before
            .findings()
            .any(|finding| finding.fix.is_some() && !is_fixable(finding))
        {
            unpromised_count += 1;
        }
    });

    let promising_count: usize = promises.values().sum();
    assert!(
        is_small_sample()
            || (promising_count > sample(30) && promises.len() == Profile::VARIANTS.len()),
        "too few cases had something fixable: {promises:?}"
    );
    assert!(
        is_small_sample() || unpromised_count > sample(10),
        "only {unpromised_count} cases had a fix that leaves its finding"
    );
}

/// Removes random members or reservations, possibly along with other edits.
fn with_removals(schema: &Schema, random: &mut Random) -> Schema {
    let mut edited = schema.clone();
    for _ in 0..random.below(MAX_OTHER_EDITS + 1) {
        edited.edit(random);
    }

    for _ in 0..=random.below(MAX_REMOVALS) {
        match random.below(3) {
            0 if !edited.values.is_empty() => {
                edited.values.remove(random.below(edited.values.len()));
            }
            1 if !edited.fields.is_empty() => {
                edited.fields.remove(random.below(edited.fields.len()));
            }
            _ => {
                for declared in &mut edited.types {
                    declared.reserved.pop();
                }
            }
        }
    }
    edited
}

fn is_fixable(finding: &Finding) -> bool {
    finding.fix.as_ref().is_some_and(|fix| fix.is_complete)
}

/// Parses the number of fixable findings from a report's summary.
fn promised_count(text: &str) -> usize {
    let Some((before, _)) = text.split_once(" fixable with `--fix`") else {
        return 0;
    };
    let number = before.rsplit(' ').next().expect("a word");
    number.parse().expect("a number")
}

/// Lists the level and element of each error and warning. Omits the rule, which can change: in
/// `api`, reserving a field still leaves a finding for its removal.
fn problems<'r>(findings: impl Iterator<Item = &'r Finding>) -> Vec<String> {
    findings
        .filter(|finding| finding.level >= Level::Warning)
        .map(|finding| format!("{:?} {}", finding.level, finding.element))
        .collect()
}
