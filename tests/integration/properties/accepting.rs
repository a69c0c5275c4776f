//! After `accept`, the check passes. After any further breaking edit, it fails.

use std::collections::BTreeSet;

use protoward::{CheckReport, Profile};
use strum::VariantArray as _;

use super::schema::{Schema, Syntax};
use super::version::{InputForm, PROFILES, Version, list_findings};
use crate::support::random::{Random, is_small_sample, repeat, sample};
use crate::support::scratch::Scratch;

/// How many further edits are tried after each `accept`.
const FURTHER_EDITS: usize = 4;

#[test]
fn accept_covers_its_breaks_and_no_others() {
    let mut accepted_count = 0;
    let mut further_count = 0;
    repeat(sample(40), |random| {
        let schema = Schema::generate(&[*random.pick(Syntax::VARIANTS); 2], random);

        // Edits within one type are the most likely to mask each other.
        let owner = random.below(schema.types.len());
        let mut edited = schema.clone();
        edited.edit(random);
        for _ in 0..3 {
            edited.edit_member_of(owner, random);
        }
        let (Ok(old), Ok(new)) = (Version::new(&schema, random), Version::new(&edited, random))
        else {
            return;
        };

        let profile = *random.pick(&PROFILES);
        let team = Team::new(&old, profile);
        let accepted = breaks(&new.check_against(&old, InputForm::Sources, profile));
        if accepted.is_empty() {
            return;
        }
        assert_eq!(
            team.run(&["accept", "*", "--reason=why"], &new),
            0,
            "{old}{new}"
        );
        assert_eq!(team.run(&["check"], &new), 0, "{old}{new}");
        accepted_count += 1;

        for _ in 0..FURTHER_EDITS {
            let Some(further) = edit_further(&edited, owner, random) else {
                continue;
            };
            let report = further.check_against(&old, InputForm::Sources, profile);
            if breaks(&report).is_subset(&accepted) {
                continue;
            }
            assert_ne!(
                team.run(&["check"], &further),
                0,
                "{profile}\nOLD\n{old}ACCEPTED\n{new}NEW\n{further}{}",
                list_findings(&report)
            );
            further_count += 1;
        }
    });

    assert!(
        is_small_sample() || accepted_count > sample(10),
        "only {accepted_count} cases had a break"
    );
    assert!(
        is_small_sample() || further_count > sample(10),
        "only {further_count} further edits did"
    );
}

fn edit_further(schema: &Schema, owner: usize, random: &mut Random) -> Option<Version> {
    let mut further = schema.clone();
    further.edit_member_of(owner, random);
    Version::new(&further, random).ok()
}

/// Returns each new value in the errors of a report, with its element and property.
fn breaks(report: &CheckReport) -> BTreeSet<String> {
    let mut values = BTreeSet::new();
    for finding in report.findings().filter(|finding| finding.fails()) {
        for change in finding.occurrences.iter().flat_map(|found| &found.changes) {
            let (property, value) = (&change.property, &change.values.new);
            values.insert(format!("{} {property} {value:?}", finding.element));
        }
    }
    values
}

/// A project directory with a fixed baseline.
struct Team {
    scratch: Scratch,
    profile: String,
}

impl Team {
    fn new(old: &Version, profile: Profile) -> Self {
        let scratch = Scratch::new();
        // Otherwise, `accept` would write to the root of the enclosing repository.
        scratch.write("protoward.toml", "");
        old.copy_sources(&scratch, "old");
        let profile = format!("--profile={profile}");
        Self { scratch, profile }
    }

    /// Runs a command on a version, and returns its exit code.
    fn run(&self, command: &[&str], version: &Version) -> i32 {
        version.copy_sources(&self.scratch, "new");
        let args = [command, &["new", &self.profile, "--against=tree:old"]].concat();
        let output = self.scratch.run(".", &args, &[]);
        let code = output.exit.expect("an exit code");
        assert_ne!(code, 2, "{}", output.text);
        code
    }
}
