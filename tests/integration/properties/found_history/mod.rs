//! Compares transitive checks in git with loading every version in full, on a fixed sample of histories.
//!
//! The two do not always agree, so this is a regression test: the first [`SAMPLE_SIZE`] histories have only the
//! [known differences](known_difference). Later ones have more. Like other slow tests, `cargo test` runs only a
//! part. To count the differences in 2,000 runs, add up the four numbers that this prints:
//!
//! ```sh
//! PROTOWARD_TEST_HISTORIES=500 cargo test --test integration found_history -- --nocapture
//! ```
//!
//! The generator knows which types are the same. So the oracle gets each version with the types under
//! their final names, and needs to recognize neither moves nor renames.

mod project;

use std::collections::BTreeSet;
use std::fmt::Write as _;

use project::{Files, Language, Project};
use protoward::{Direction, Level, Profile, Rule, Source, Subject};
use serde_json::json;

use crate::support::only_subject;
use crate::support::random::{Random, is_small_sample, sample};
use crate::support::scratch::Scratch;

const COMMIT_COUNT: usize = 14;
const SAMPLE_SIZE: usize = 120;

#[test]
fn sampled_protobuf_histories_have_only_known_differences() {
    compare_with_oracle(Language::Protobuf, Scope::Repository);
}

#[test]
fn sampled_protobuf_subdirectories_have_only_known_differences() {
    compare_with_oracle(Language::Protobuf, Scope::Subdirectory);
}

#[test]
fn sampled_protobuf_roots_have_only_known_differences() {
    compare_with_oracle(Language::Protobuf, Scope::Root);
}

#[test]
fn sampled_avro_histories_have_only_known_differences() {
    compare_with_oracle(Language::Avro, Scope::Repository);
}

/// What is checked.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Scope {
    Repository,
    /// The types in `api/`, and those in `lib/` that they use.
    Subdirectory,
    /// One message and the types that it uses, as Pulsar's broker sees them.
    Root,
}

#[expect(clippy::print_stdout, reason = "the count is a measurement")]
fn compare_with_oracle(language: Language, scope: Scope) {
    let mut needed_history = 0;
    let mut different = 0;
    let count = std::env::var("PROTOWARD_TEST_HISTORIES")
        .map_or(sample(SAMPLE_SIZE), |text| text.parse().expect("a number"));
    let is_enough = |needed_history| is_small_sample() || needed_history > sample(10);
    let mut seed_count = 0;
    // A plain check finds most reused numbers by itself, so a part of the sample can need more seeds.
    while seed_count < count || (seed_count < SAMPLE_SIZE && !is_enough(needed_history)) {
        let seed = seed_count;
        seed_count += 1;
        let random = &mut Random::new(seed as u64);
        let scratch = Scratch::with_repository();
        let versions = commit_history(&scratch, language, random);
        let proposed = versions.last().expect("a version");
        let failing = |strategy| failing_elements(&scratch, scope, proposed, strategy);

        let plain = failing("FULL");
        let expected = &plain | &new_breaks(&versions, scope);
        needed_history += usize::from(expected != plain);
        let found = failing("FULL_TRANSITIVE");
        different += usize::from(found != expected);
        if seed >= SAMPLE_SIZE {
            continue;
        }

        let path = scratch.path.display();
        let expected = &expected ^ &known_difference(language, scope, seed);
        assert_eq!(found, expected, "seed {seed}, in {path}");

        for major in 1..=2 {
            let commit = format!("main~{}", 1 + random.below(COMMIT_COUNT - 1));
            scratch.git("repo", &["tag", &format!("v{major}.0.0"), &commit]);
        }
        assert_eq!(
            failing("FULL_TRANSITIVE"),
            expected,
            "seed {seed} with tags, in {path}"
        );
    }
    println!("{different} of {seed_count} histories differ");
    assert!(
        is_enough(needed_history),
        "only {needed_history} cases needed the history"
    );
}

/// Returns the elements on which the check disagrees with the oracle, for a reason that
/// `docs/contributing/layout-contract.md` lists. Each has a scenario in `histories/known-differences/`.
fn known_difference(language: Language, scope: Scope, seed: usize) -> BTreeSet<String> {
    let element = match (language, scope, seed) {
        // A switch to a message of the same name in another package fails as a reused number.
        (Language::Protobuf, Scope::Repository, 80) => "auth.T1.f1_2",
        // The break of an imported type that only the branch uses is missed.
        (Language::Protobuf, Scope::Subdirectory, 106) => "auth.T1.f1_3",
        _ => return BTreeSet::new(),
    };
    BTreeSet::from([element.to_owned()])
}

/// Commits random versions to `main`, and one more to a branch. Returns them, oldest first.
fn commit_history(scratch: &Scratch, language: Language, random: &mut Random) -> Vec<Project> {
    let mut project = Project::new(language, random);
    let mut versions = Vec::new();
    let mut commits = String::new();
    for _ in 0..COMMIT_COUNT {
        commits += &commit("main", &project.files());
        versions.push(project.clone());
        if let Some(files) = evolve(&mut project, random) {
            commits += &commit("main", &files);
        }
    }
    project.add_aliases();
    commits += &commit("main", &project.files());
    versions.push(project.clone());

    match random.below(3) {
        0 => project.move_or_restore(random),
        1 => {
            project.switch_to_copy();
            project.drop_aliases();
        }
        _ => {}
    }
    project.edit_fields(random);
    commits += "reset refs/heads/topic\nfrom refs/heads/main\n";
    commits += &commit("topic", &project.files());
    versions.push(project);

    scratch.import(&commits);
    scratch.git("repo", &["checkout", "-qf", "topic"]);
    versions
}

/// Advances a project to its next version. Returns the files of a commit on the way, if there is one.
fn evolve(project: &mut Project, random: &mut Random) -> Option<Files> {
    let mut files = project.files();
    match random.below(16) {
        0 | 1 => {
            // The next commit repairs the file.
            let paths: Vec<_> = files.keys().cloned().collect();
            let broken = files.entry(random.pick(&paths).clone()).or_default();
            *broken += random.pick::<&str>(&["{", "= ;"]);
            project.edit_fields(random);
            return Some(files);
        }
        2 => {
            // One commit adds the new file, and the next one deletes the old file.
            project.move_layer(random);
            files.extend(project.files());
            return Some(files);
        }
        3..8 => project.rearrange(random),
        8 => project.toggle_utf8_check(random),
        9 => project.add_copy(random),
        _ => project.edit_fields(random),
    }
    None
}

/// Spells a commit with exactly these `files` for `git fast-import`.
fn commit(branch: &str, files: &Files) -> String {
    let mut text = format!("commit refs/heads/{branch}\n");
    text += "committer a <a@example.invalid> 0 +0000\ndata 0\ndeleteall\n";
    for (path, contents) in files {
        _ = writeln!(
            text,
            "M 644 inline {path}\ndata {}\n{contents}",
            contents.len()
        );
    }
    text
}

fn failing_elements(
    scratch: &Scratch,
    scope: Scope,
    proposed: &Project,
    strategy: &str,
) -> BTreeSet<String> {
    let root = proposed.root();
    let selection: &[&str] = match scope {
        Scope::Repository => &[],
        Scope::Subdirectory => &["api"],
        Scope::Root => &["--root", &root, "--profile", "pulsar"],
    };
    let options = ["--strategy", strategy, "--format", "json"];
    let output = scratch.check("repo", &[selection, &options].concat());
    let subject = only_subject(&output.json());
    assert_eq!(subject["input_errors"], json!([]));

    let findings = subject["findings"].as_array().into_iter().flatten();
    let errors = findings.filter(|finding| finding["level"] == "error");
    errors
        .filter_map(|finding| Some(finding["element"].as_str()?.to_owned()))
        .collect()
}

/// Returns the elements that break an earlier version in the last of the `versions`, but not in its baseline.
fn new_breaks(versions: &[Project], scope: Scope) -> BTreeSet<String> {
    let [earlier @ .., baseline, proposed] = versions else {
        panic!("too few versions");
    };
    let mut elements = BTreeSet::new();
    for version in earlier {
        let [old, all] = [baseline, proposed].map(|new| breaks([version, new], proposed, scope));
        elements.extend(all.difference(&old).map(|found| found.element.clone()));
    }

    // An imported type has its whole history, even the versions that `api/` did not use.
    if scope == Scope::Subdirectory {
        let checked = proposed.used_by_api();
        elements.retain(|field| {
            checked
                .iter()
                .any(|owner| field.starts_with(&format!("{owner}.")))
        });
    }
    elements
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Break {
    element: String,
    rule: &'static str,
    is_backward: bool,
}

/// Compares two `versions` in full, with the names and files that the types have in the `last` one.
fn breaks(versions: [&Project; 2], last: &Project, scope: Scope) -> BTreeSet<Break> {
    let [old, new] = versions.map(|version| {
        let files = version.arranged_like(last).files();
        Source::directory("schemas", files)
    });
    let mut subject = Subject::new(new, [old]);
    if scope == Scope::Root {
        subject.roots.push(last.root());
        subject.profile = Some(Profile::Pulsar);
    }
    let mut breaks = breaks_of(&subject);
    // A report only shows the worst break of a field, so a changed type can hide that the new one also lacks a member.
    let type_changed = Rule::named("TYPE_CHANGED").expect("a rule");
    subject.levels.push((type_changed, Level::Warning));
    let hidden = breaks_of(&subject).into_iter();
    breaks.extend(hidden.filter(|found| found.rule == "TYPE_REPLACED"));
    breaks
}

fn breaks_of(subject: &Subject) -> BTreeSet<Break> {
    let report = protoward::check(subject);
    assert_eq!(report.all_errors().count(), 0);

    let mut breaks = BTreeSet::new();
    for finding in report.findings().filter(|finding| finding.fails()) {
        // Two distant versions take a removed field and an added one of a similar name for a rename. The commits
        // between them show that it was none.
        if finding.description.message.contains("if it was renamed") {
            continue;
        }
        breaks.extend(finding.occurrences.iter().map(|occurrence| Break {
            element: finding.element.clone(),
            rule: finding.rule.id,
            is_backward: occurrence.direction == Some(Direction::Backward),
        }));
    }
    breaks
}
