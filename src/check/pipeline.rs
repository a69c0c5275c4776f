//! Runs the steps from a subject to its report, for the last version of a history or for all of them.

use std::cmp::Reverse;
use std::sync::Arc;

use itertools::Itertools;

use super::admission::{admission, with_other_bytes};
use super::audit::Audit;
use super::compare::compare;
use super::describe::Describer;
use super::gaps::Gaps;
use super::merge::merge;
use super::pair::{AnyClaim, Pair};
use super::remark::{accepts_all, remark};
use super::select::Question;
use super::subject::Subject;
use super::timeline::{Mode, Timeline};
use crate::model::{
    Comparison, ErrorKind, Finding, Level, Outcome, Profile, Report, SchemaSize, Verdict,
};
use crate::parallel;
use crate::protobuf::FileSet;
use crate::source::{self, Extent, Loaded};

/// How many findings one version can have. More would not be useful, and hostile input could fill the memory.
const MAX_FINDINGS: usize = 20_000;

/// Checks whether the proposed schemas of a subject are compatible with their earlier versions.
///
/// This does not fail: an input that cannot be read is an error in the report, and part of its [verdict](Report::verdict).
pub fn check(subject: &Subject) -> Report {
    let extent = match subject.profile {
        _ if subject.has_root() => Extent::Roots,
        // The broker's rules also object to messages that only use a changed enum.
        Some(Profile::Pulsar) => Extent::Files,
        _ => Extent::Changes,
    };
    report(
        subject,
        source::load(&subject.inputs, extent, subject.strategy),
        Mode::Check,
    )
}

/// Checks each version in `against` as if it were proposed after the earlier ones, and finds out which versions can read which
/// others. The subject's proposed schemas are ignored.
///
/// A change is reported once, with the version that made it. Like [`check`], this does not fail.
pub fn audit(subject: &Subject) -> Report {
    report(
        subject,
        source::load_history(&subject.inputs, subject.strategy),
        Mode::Audit,
    )
}

fn report(subject: &Subject, loaded: Loaded, mode: Mode) -> Report {
    let Loaded {
        histories,
        errors,
        log,
        files,
    } = loaded;
    let mut notices = Vec::new();
    if histories.is_empty() && errors.is_empty() {
        notices
            .push("nothing to check: there is no schema, or no Avro schema was edited".to_owned());
    }
    let roots = subject
        .roots
        .iter()
        .map(|root| Some(&**root))
        .pad_using(1, |_| None);
    let all = histories.iter().cartesian_product(roots);
    let timelines = all.map(|(history, root)| Timeline::new(subject, history, root, mode));
    let outcomes = timelines
        .map(|it| {
            if mode == Mode::Audit {
                check_all(&it)
            } else {
                check_last(&it)
            }
        })
        .collect();
    parallel::drop_later(histories);
    Report {
        outcomes,
        errors,
        notices,
        log,
        files,
        is_overview: false,
    }
}

/// Checks the last version.
fn check_last(timeline: &Timeline<'_>) -> Outcome {
    let question = Question::new(timeline, timeline.last());
    let plan = question.select(timeline);
    let mut pairs = compare(timeline, &question, plan.steps);

    let mut gaps = Gaps::new(timeline, question.compared().start);
    gaps.add_check(&question);
    let reused = plan.reused.map(|at| timeline.version(at));
    gaps.notices
        .extend(reused.map(|it| format!("already registered as {}, which is reused", it.name())));
    gaps.notices
        .extend(reused.and_then(|_| with_other_bytes(timeline, &question)));
    pairs.extend(refusal(timeline, &pairs));
    let findings = findings(
        &mut Describer::new(timeline),
        &question,
        &mut pairs,
        &mut gaps,
    );

    let broker_line = pairs.iter().find_map(|pair| {
        pair.claims
            .iter()
            .find_map(|it| pair.broker_line(timeline, it))
    });
    let is_compatible = Verdict::of(&findings, &gaps.errors) == Verdict::Compatible;
    let remark = is_compatible
        .then(|| remark(timeline, &pairs, &findings, broker_line.is_some()))
        .flatten();
    let comparisons = pairs
        .iter()
        .flat_map(|pair| pair.comparisons(timeline))
        .collect();
    let reused_version = reused.and_then(|version| version.number);
    let unlisted = pairs.iter().map(|pair| pair.unlisted).sum();
    Outcome {
        unlisted,
        broker_line,
        reused_version,
        remark,
        ..outcome(gaps, comparisons, findings)
    }
}

/// The refusal of a live registry, unless an error explains it.
fn refusal(timeline: &Timeline<'_>, pairs: &[Pair]) -> Option<Pair> {
    let refusal = timeline.history.refusal.clone()?;
    let is_error = |it: &AnyClaim| !it.is_undecided && timeline.level(it) == Level::Error;
    let is_explained = pairs.iter().flat_map(|pair| &pair.claims).any(is_error);
    (!is_explained).then(|| Pair::stated(None, timeline.last(), refusal))
}

/// Checks all versions.
fn check_all(timeline: &Timeline<'_>) -> Outcome {
    let Audit {
        mut rounds,
        comparisons,
        matrix,
    } = Audit::new(timeline);
    let mut gaps = Gaps::new(timeline, 0);
    // Each version has to be compared with the next one, too.
    gaps.errors.extend(
        (0..rounds.len())
            .filter_map(|at| timeline.files(at))
            .flat_map(FileSet::errors),
    );
    let has_schema = !timeline.history.has_no_schema();
    if has_schema && rounds.len() < 2 && gaps.errors.is_empty() {
        gaps.notices
            .push("nothing to compare: there is only one version".to_owned());
    } else if matrix.is_none() {
        gaps.notices.push(
            "the history is too large to show who can read whom: name fewer versions".to_owned(),
        );
    }
    let (mut describer, mut all) = (Describer::new(timeline), Vec::new());
    for (proposed, pairs) in rounds.iter_mut().enumerate() {
        all.extend(findings(
            &mut describer,
            &Question::new(timeline, proposed),
            pairs,
            &mut gaps,
        ));
    }
    all.sort_by_key(|finding| Reverse(finding.level));
    let admission = admission(timeline, matrix.as_ref());
    let (matrix, remark) = (matrix.filter(|_| has_schema), accepts_all(timeline));
    Outcome {
        remark,
        matrix,
        admission,
        ..outcome(gaps, comparisons, all)
    }
}

/// Merges, judges and describes the differences of one proposed version.
fn findings(
    describer: &mut Describer<'_>,
    question: &Question,
    pairs: &mut Vec<Pair>,
    gaps: &mut Gaps<'_>,
) -> Vec<Finding> {
    pairs.extend(gaps.add_comparisons(question, pairs));
    let changes = merge(describer.timeline, pairs);
    let (listed, omitted) = changes.split_at(changes.len().min(MAX_FINDINGS));
    let message = format!("there are {} more findings", omitted.len());
    match omitted.first().map(|change| change.level) {
        // The check must fail even if all listed findings are accepted.
        Some(Level::Error) => gaps.fail(
            ErrorKind::TooLarge,
            &message,
            "check one directory at a time",
        ),
        Some(_) => gaps.notices.push(message),
        None => {}
    }
    describer.findings(question.proposed, pairs, listed)
}

fn outcome(gaps: Gaps<'_>, comparisons: Vec<Comparison>, findings: Vec<Finding>) -> Outcome {
    let timeline @ Timeline {
        subject, history, ..
    } = gaps.timeline;
    Outcome {
        name: subject.name.clone(),
        proposed: Arc::clone(timeline.version(timeline.last())),
        root: timeline.root_name(),
        strategy: timeline.strategy,
        is_strategy_of_registry: history.strategy.is_some(),
        profile: timeline.profile,
        broker: subject.broker,
        compared_with: history.compared_with.clone(),
        size: timeline
            .files(timeline.last())
            .map(|files| size(files, history.unread)),
        comparisons,
        findings,
        unlisted: 0,
        errors: gaps.errors.into_iter().unique().collect(),
        notices: gaps.notices.into_iter().unique().collect(),
        broker_line: None,
        reused_version: None,
        remark: None,
        matrix: None,
        admission: None,
    }
}

fn size(files: &FileSet, unread: usize) -> SchemaSize {
    let pool = &**files.pool();
    let counts = |file| files.is_own(file) && !pool[file].is_broken;
    SchemaSize {
        files: files
            .own_files()
            .iter()
            .filter(|file| counts(**file))
            .count()
            + unread,
        unread,
        messages: pool
            .messages
            .iter()
            .filter(|it| !it.map_entry && counts(it.file))
            .count(),
        services: pool.services.iter().filter(|it| counts(it.file)).count(),
        excluded: files.excluded_count(),
    }
}
