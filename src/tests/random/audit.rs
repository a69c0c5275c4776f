//! `audit` agrees with `check`.

use std::collections::BTreeSet;

use strum::VariantArray as _;

use super::edits::edited;
use super::file::{ROOT, random_file, schema_of};
use super::{Random, is_small_sample, repeat, sample};
use crate::model::Matrix;
use crate::tests::encode::encode_set;
use crate::{
    AuditReport, Broker, CheckReport, Finding, Level, Operation, Profile, Source, Strategy,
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
        assert_eq!(
            Some(Verdict::of(
                &result.subject.findings,
                &result.subject.diagnostics
            )),
            of_steps
        );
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
                assert_eq!(cell.verdict, verdict, "v{new} against v{old}, {strategy}");
            }
        }
    });
}
