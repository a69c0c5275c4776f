//! `audit` agrees with `check`, and its conclusions do not depend on the pairs that it skips.

use std::collections::BTreeSet;

use itertools::Itertools;
use strum::VariantArray as _;

use super::edits::edited;
use super::file::{ROOT, random_file, schema_of};
use super::{Random, is_small_sample, repeat, sample};
use crate::model::{Matrix, WriterReader};
use crate::tests::encode::encode_set;
use crate::{
    AuditReport, Broker, CheckReport, Finding, Format, Level, Operation, Profile, Source, Strategy,
    Subject, Verdict, audit, check,
};

/// Two to four valid versions, with random settings.
fn random_history(random: &mut Random) -> Subject {
    let mut files = vec![random_file(random)];
    let count = 2 + random.below(3);
    while files.len() < count {
        let next = edited(&files[files.len() - 1], random.below(3), random);
        files.extend(schema_of(&next).is_some().then_some(next));
    }
    let mut subject = Subject {
        strategy: Some(*random.pick(&Matrix::strategies().collect::<Vec<_>>())),
        profile: Some(*random.pick(Profile::VARIANTS)),
        roots: (random.below(2) == 0)
            .then(|| ROOT.to_owned())
            .into_iter()
            .collect(),
        ..Subject::default()
    };
    let source = |(index, file)| Source::text(format!("v{index}"), encode_set([file]));
    subject.inputs.against = files.iter().enumerate().map(source).collect();
    subject
}

/// Builds a check of one version against others, using the settings of `history`.
fn step(history: &Subject, against: std::ops::Range<usize>, proposed: usize) -> Subject {
    let versions = &history.inputs.against;
    let Subject { inputs, .. } =
        Subject::new(versions[proposed].clone(), versions[against].to_vec());
    Subject {
        inputs,
        ..history.clone()
    }
}

/// The name and broker log line of each topic version that `check` rejects as a consumer.
fn rejected_consumers(history: &Subject) -> Vec<(String, String)> {
    let is_topic = history.profile == Some(Profile::Pulsar) && !history.roots.is_empty();
    if !is_topic {
        return Vec::new();
    }
    let (all, operation) = (0..history.inputs.against.len(), Some(Operation::Consume));
    let rejection = |index| {
        let broker = Some(Broker {
            operation,
            ..Broker::default()
        });
        let line = check(&Subject {
            broker,
            ..step(history, all.clone(), index)
        })
        .subjects
        .remove(0)
        .broker_line;
        Some((format!("v{index}"), line?))
    };
    all.clone().filter_map(rejection).collect()
}

#[test]
fn an_audit_finds_what_the_checks_of_its_versions_find() {
    let mut verdicts = BTreeSet::new();
    repeat(sample(3_000), |random| {
        let history = Subject {
            denies_warnings: random.below(4) == 0,
            ..random_history(random)
        };
        let audited = audit(&history);
        let checked: Vec<_> = (1..history.inputs.against.len())
            .map(|index| check(&step(&history, 0..index, index)))
            .collect();
        let result = &audited.histories[0];
        let of_steps = checked.iter().map(CheckReport::verdict).max();
        assert_eq!(Some(result.subject.verdict()), of_steps);
        // A consumer can be rejected even if every step is compatible.
        let rejected = result
            .rejected_clients
            .iter()
            .flat_map(|rejected_clients| &rejected_clients.rejected_consumers);
        let rejected: Vec<_> = rejected
            .map(|consumer| (consumer.version.name(), consumer.broker_line.clone()))
            .collect();
        assert_eq!(rejected, rejected_consumers(&history));
        assert!(
            result
                .rejections()
                .all(|rejection| rejection.verdict != Verdict::Compatible)
        );
        assert_eq!(
            Some(audited.verdict()),
            result
                .rejections()
                .map(|rejection| rejection.verdict)
                .chain(of_steps)
                .max()
        );
        verdicts.insert(audited.verdict());

        for (index, report) in (1..).zip(&checked) {
            assert_same_findings(&history, &audited, index, report);
        }
    });
    assert!(is_small_sample() || verdicts.len() >= 3, "{verdicts:?}");
}

/// Asserts that the audit agrees with the check of version `index`.
fn assert_same_findings(
    history: &Subject,
    audited: &AuditReport,
    index: usize,
    checked: &CheckReport,
) {
    let name = format!("v{index}");
    let key = |finding: &Finding| (finding.rule.id, finding.element.clone(), finding.level);
    let is_of_version = |finding: &&Finding| {
        let proposed = finding.newest().proposed.as_ref();
        proposed.is_some_and(|version| version.name() == name)
    };
    // An Editions file is rejected in every version, but an audit only reports the first.
    let is_about_edit = |finding: &&Finding| finding.registry_reasons != ["INVALID_SCHEMA"];
    let of_version = audited.findings().filter(is_of_version);
    let ours: BTreeSet<_> = of_version.filter(is_about_edit).map(key).collect();
    let theirs: BTreeSet<_> = checked.findings().filter(is_about_edit).map(key).collect();
    if index == 1 || !history.strategy.is_some_and(Strategy::is_transitive) {
        assert_eq!(ours, theirs, "{name}");
        return;
    }

    // A check repeats the breaks of earlier versions, and an audit does not.
    let in_audit = broken_elements(audited.findings());
    let in_check = broken_elements(checked.findings());
    assert!(
        in_check.is_subset(&in_audit),
        "{name}: {in_check:?}, but {in_audit:?}"
    );
    assert!(
        ours.iter()
            .all(|(_, element, level)| *level != Level::Error || in_check.contains(element)),
        "{name}: {ours:?}, but {in_check:?}"
    );
}

/// The elements that have an error.
fn broken_elements<'a>(findings: impl Iterator<Item = &'a Finding>) -> BTreeSet<String> {
    findings
        .filter(|finding| finding.level == Level::Error)
        .map(|finding| finding.element.clone())
        .collect()
}

#[test]
fn each_cell_of_an_audit_is_the_check_of_two_versions() {
    repeat(sample(150), |random| {
        // Skip `api`, where an edit can fail even if every reader can read every writer.
        let mut history = random_history(random);
        history.profile = history.profile.filter(|profile| *profile != Profile::Api);
        let report = audit(&history);
        let cells = &report.histories[0].matrix.as_ref().expect("a matrix").cells;
        for (old, new) in (0..cells.len()).flat_map(|new| (0..new).map(move |old| (old, new))) {
            for (strategy, cell) in [
                (Strategy::Backward, cells[old][new]),
                (Strategy::Forward, cells[new][old]),
            ] {
                let verdict: Verdict = check(&Subject {
                    strategy: Some(strategy),
                    ..step(&history, old..old + 1, new)
                })
                .verdict();
                assert_eq!(
                    cell.map(|cell| cell.verdict),
                    Some(verdict),
                    "v{new} against v{old}, {strategy}"
                );
            }
        }
    });
}

/// Up to 16 versions, of which some repeat an earlier one or cannot be read, with random settings.
fn long_history(random: &mut Random) -> Subject {
    let mut file = random_file(random);
    let mut versions = vec![encode_set([&file])];
    // With rare edits, the latest conflict can be far back.
    let choices = 6 + random.below(30);
    for _ in 0..random.below(16) {
        let version = match random.below(choices) {
            0 => b"\x0a\x7f".to_vec(),
            1 => random.pick(&versions).clone(),
            2..6 => {
                let next = edited(&file, 1, random);
                if schema_of(&next).is_some() {
                    file = next;
                }
                encode_set([&file])
            }
            _ => encode_set([&file]),
        };
        versions.push(version);
    }

    let mut subject = random_history(random);
    subject.strategy = Some(*random.pick(Strategy::VARIANTS));
    let source = |(index, bytes)| Source::text(format!("v{index}"), bytes);
    subject.inputs.against = versions.into_iter().enumerate().map(source).collect();
    subject
}

/// Returns the strictest strategies that a history satisfies, and its latest conflict, after which it
/// is compatible.
fn conclusions(
    matrix: &Matrix,
    strategy: Strategy,
) -> (Vec<Strategy>, Option<WriterReader<usize>>) {
    (matrix.strictest(), matrix.latest_conflict(strategy))
}

#[test]
fn skipping_pairs_changes_no_finding_conclusion_or_cell() {
    let mut partial_matrices = 0;
    repeat(sample(3_000), |random| {
        let history = long_history(random);
        let shown = 1 + random.below(4);
        let complete = audit(&history);
        let partial = audit(&Subject {
            shown_versions: Some(shown),
            ..history
        });
        assert_eq!(partial.verdict(), complete.verdict());
        assert_eq!(
            partial.render(Format::Short),
            complete.render(Format::Short)
        );
        let compatible_since = |report: &AuditReport| {
            let text = report.render(Format::Markdown);
            text.split("####").next().map(str::to_owned)
        };
        assert_eq!(compatible_since(&partial), compatible_since(&complete));

        let strategy = complete.histories[0].subject.strategy;
        let [partial, complete] = [&partial, &complete]
            .map(|report| report.histories[0].matrix.as_ref().expect("a matrix"));
        assert_eq!(
            conclusions(partial, strategy),
            conclusions(complete, strategy)
        );

        let count = complete.versions.len();
        for (writer, reader) in (0..count).cartesian_product(0..count) {
            let [cell, expected] = [partial, complete].map(|matrix| matrix.cells[writer][reader]);
            let is_needed = writer.abs_diff(reader) <= 1 || writer.min(reader) + shown >= count;
            assert!(expected.is_some());
            if cell.is_some() || is_needed {
                assert_eq!(cell, expected, "v{writer} to v{reader}");
            }
        }
        partial_matrices += usize::from(partial.cells != complete.cells);
    });
    assert!(partial_matrices > sample(300), "{partial_matrices}");
}

#[test]
fn a_pair_that_was_not_compared_is_not_compatible() {
    let source = |name| Source::text(name, "syntax = 'proto3'; message Loom {}");
    let versions = ["v1.proto", "v2.proto", "v3.proto"].map(source);
    let mut report = audit(&Subject::new(source("unused.proto"), versions));
    let matrix = report.histories[0].matrix.as_mut().expect("a matrix");
    assert_eq!(matrix.strictest(), [Strategy::FullTransitive]);

    matrix.cells[0][2] = None;
    matrix.cells[2][0] = None;
    assert_eq!(matrix.strictest(), [Strategy::Full]);
    assert!(report.render(Format::Text).contains("1 v1.proto  . . ?"));
    let json: serde_json::Value = serde_json::from_str(&report.render(Format::Json)).expect("JSON");
    assert_eq!(
        json["subjects"][0]["readable"][0],
        serde_json::json!([true, true, null])
    );
}
