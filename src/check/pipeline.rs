//! Runs the steps from a subject to its report.
//!
//! A check and an audit take the same steps. A check takes them for the last version of a history,
//! and an audit for each version in its turn.

use std::cmp::Reverse;
use std::sync::Arc;

use foldhash::HashMap;
use itertools::Itertools;

use super::admission::{self, ASSUMES_PIP_246, BrokerAnswer};
use super::audit::Audit;
use super::compare::compare;
use super::describe::Describer;
use super::gaps::{Gaps, skippable_files};
use super::merge::{ClaimGroup, merge};
use super::registry::{self, AuditedRegistry};
use super::remark;
use super::select::Question;
use super::subject::Subject;
use super::timeline::{Mode, Timeline};
use crate::model::{
    Admission, Comparison, ErrorKind, Finding, Level, Outcome, Report, SchemaSize, Verdict, Version,
};
use crate::parallel;
use crate::protobuf::FileSet;
use crate::source::{self, BranchChanges, History, Loaded};

/// How many findings one version can have. More would not be useful, and hostile input could fill
/// the memory.
const MAX_FINDINGS: usize = 20_000;

/// Checks whether the proposed schemas of a subject are compatible with their earlier versions.
///
/// This does not fail: an input that cannot be read is an error in the report, and part of its
/// [verdict](Report::verdict).
pub fn check(subject: &Subject) -> Report {
    check_on_branch(subject, &BranchChanges::default())
}

/// Does the same as [`check`], and also reports what the branch has changed outside of all
/// subjects.
pub(crate) fn check_on_branch(subject: &Subject, branch: &BranchChanges) -> Report {
    let loaded = source::load(&subject.inputs, subject.demand(), branch);
    report(subject, loaded, Mode::Check)
}

/// Checks each version in `against` as if it were proposed after the earlier ones, and finds out
/// which versions can read which others. The subject's proposed schemas are ignored.
///
/// A change is reported once, with the version that made it. Like [`check`], this does not fail.
pub fn audit(subject: &Subject) -> Report {
    let loaded = source::load_history(&subject.inputs, subject.demand());
    let sources = subject.inputs.against.iter();
    Report {
        sources: sources.map(ToString::to_string).collect(),
        ..report(subject, loaded, Mode::Audit)
    }
}

/// Makes a report with an outcome for each history and root message.
fn report(subject: &Subject, loaded: Loaded, mode: Mode) -> Report {
    let Loaded {
        histories,
        decisions,
        versions,
        errors,
        mut notices,
        log,
        files,
    } = loaded;

    if histories.is_empty() && errors.is_empty() {
        let notice = "nothing to check: there is no schema, or no Avro type has changed";
        notices.push(notice.to_owned());
    }

    let mut outcomes = Vec::new();
    for history in &histories {
        for scope in subject.scopes() {
            let timeline = Timeline::new(subject, history, &decisions, scope, mode);
            outcomes.push(match mode {
                Mode::Check => check_latest(&timeline),
                Mode::Audit => check_every_version(&timeline),
            });
        }
    }
    parallel::drop_later(histories);

    Report {
        outcomes,
        sources: Vec::new(),
        versions,
        errors,
        notices,
        log,
        files,
        is_overview: false,
    }
}

/// Checks the last version of a timeline.
fn check_latest(timeline: &Timeline<'_>) -> Outcome {
    let question = Question::new(timeline, timeline.last());
    let plan = question.select(timeline);
    let mut gaps = Gaps::new(timeline, question.compared().start);
    gaps.add_check(&question);

    // Claims come from our comparisons, from a registry, and from what could not be compared.
    let mut pairs = compare(timeline, &question, plan.steps);
    let (registry, refusals) = registry::ask(timeline, &question, &pairs);
    pairs.extend(refusals);
    pairs.extend(gaps.add_comparisons(&question, &pairs));

    let groups = merge(timeline, &pairs);
    let listed = within_limit(&groups, &mut gaps);
    let mut describer = Describer::new(timeline);
    let findings = describer.findings(question.proposed, &pairs, listed);
    gaps.errors.extend(describer.into_errors());

    // The servers may have more to say than their verdict on this schema.
    let broker = BrokerAnswer::new(timeline, &question, &pairs, plan.reused);
    gaps.notices
        .extend(admission::about_reuse(timeline, &question, plan.reused));
    gaps.notices.extend(broker.notice());
    gaps.notices.extend(registry.notice());

    let remark = match Verdict::of(&findings, &gaps.errors) {
        Verdict::Compatible => remark::for_check(timeline, &pairs, &findings, &broker, &registry),
        _ => None,
    };
    let comparisons = pairs.iter().flat_map(|pair| pair.comparisons(timeline));
    Outcome {
        unlisted: pairs.iter().map(|pair| pair.unlisted).sum(),
        broker_line: remark::broker_line(timeline, &pairs),
        refused_consumer: broker.into_refused_consumer(),
        registry_accepts: registry.accepts(&gaps.errors),
        reused_version: plan.reused.and_then(|index| timeline.version(index).number),
        remark,
        ..outcome(timeline, gaps, comparisons.collect(), findings)
    }
}

/// Checks each version of a timeline against the earlier ones.
fn check_every_version(timeline: &Timeline<'_>) -> Outcome {
    let audit = Audit::new(timeline);
    let mut gaps = gaps_of_audit(timeline, &audit);

    let mut describer = Describer::new(timeline);
    let mut registry = AuditedRegistry::default();
    let mut findings = Vec::new();
    for (proposed, mut pairs) in audit.rounds.into_iter().enumerate() {
        let question = Question::new(timeline, proposed);
        pairs.extend(registry.new_refusals(timeline, &question, &pairs));
        pairs.extend(gaps.add_comparisons(&question, &pairs));

        let groups = merge(timeline, &pairs);
        let listed = within_limit(&groups, &mut gaps);
        findings.extend(describer.findings(proposed, &pairs, listed));
    }
    findings.sort_by_key(|finding| Reverse(finding.level));

    let admission = admission::admission(timeline, audit.matrix.as_ref(), &findings);
    if admission.as_ref().is_some_and(Admission::assumes_pip_246) {
        gaps.notices.push(ASSUMES_PIP_246.to_owned());
    }

    let matrix = if timeline.history.has_no_schema() {
        None
    } else {
        audit.matrix
    };
    Outcome {
        remark: remark::for_registry(timeline),
        registry_accepts: registry.answer.accepts(&gaps.errors),
        positions: positions(timeline.history),
        matrix,
        admission,
        ..outcome(timeline, gaps, audit.comparisons, findings)
    }
}

/// Returns where each version of a history is among all versions of the audit.
fn positions(history: &History) -> HashMap<Arc<Version>, usize> {
    let mut positions = HashMap::default();
    for (index, input) in history.versions.iter().enumerate() {
        let position = history.directories.get(index).copied().unwrap_or(index);
        positions.insert(Arc::clone(&input.version), position);
    }
    positions
}

/// Returns what keeps an audit from comparing all versions.
fn gaps_of_audit<'a>(timeline: &'a Timeline<'a>, audit: &Audit) -> Gaps<'a> {
    let mut gaps = Gaps::new(timeline, 0);
    let count = timeline.schemas.len();

    // Each version is an existing and a proposed one, so the errors of all of them count.
    for files in (0..count).filter_map(|index| timeline.files(index)) {
        let skippable = skippable_files(files);
        let mut broken = files.broken().iter();
        if broken.any(|file| !skippable.contains(&*file.name)) {
            gaps.errors.extend(files.errors());
        }
    }

    if count < 2 && !timeline.history.has_no_schema() && gaps.errors.is_empty() {
        let notice = "nothing to compare: there is only one version";
        gaps.notices.push(notice.to_owned());
    } else if audit.matrix.is_none() {
        let notice = "the history is too large to show who can read whom: name fewer versions";
        gaps.notices.push(notice.to_owned());
    }
    gaps
}

/// Returns the first [`MAX_FINDINGS`] groups, and notes in `gaps` if there are more.
fn within_limit<'g, 'p>(groups: &'g [ClaimGroup<'p>], gaps: &mut Gaps<'_>) -> &'g [ClaimGroup<'p>] {
    if groups.len() <= MAX_FINDINGS {
        return groups;
    }

    let (listed, omitted) = groups.split_at(MAX_FINDINGS);
    let message = format!("there are {} more findings", omitted.len());
    if omitted[0].level() == Level::Error {
        // The check must fail even if all listed findings are accepted.
        gaps.fail(
            ErrorKind::TooLarge,
            &message,
            "check one directory at a time",
        );
    } else {
        gaps.notices.push(message);
    }
    listed
}

/// Makes an outcome with what a check and an audit have in common.
fn outcome(
    timeline: &Timeline<'_>,
    gaps: Gaps<'_>,
    comparisons: Vec<Comparison>,
    findings: Vec<Finding>,
) -> Outcome {
    let Timeline {
        subject, history, ..
    } = timeline;
    let proposed_files = timeline.files(timeline.last());

    Outcome {
        name: subject.name.clone(),
        proposed: Arc::clone(timeline.version(timeline.last())),
        root: timeline.root_name(),
        strategy: timeline.strategy,
        is_strategy_of_registry: history.live.strategy.is_some(),
        profile: timeline.profile,
        broker: subject.broker,
        compared_with: history.baseline.description.clone(),
        size: proposed_files.map(size),
        comparisons,
        findings,
        unlisted: 0,
        errors: gaps.errors.into_iter().unique().collect(),
        notices: gaps.notices.into_iter().unique().collect(),
        unseen: history.observations.unseen.clone(),
        broker_line: None,
        refused_consumer: None,
        registry_accepts: None,
        reused_version: None,
        remark: None,
        positions: HashMap::default(),
        matrix: None,
        admission: None,
    }
}

/// Counts what some files declare.
fn size(files: &FileSet) -> SchemaSize {
    let pool = files.pool();
    let is_counted = |file| files.is_own(file) && !pool[file].is_broken;

    let read_files = files.own_files().iter().filter(|file| is_counted(**file));
    let messages = pool
        .messages
        .iter()
        .filter(|message| !message.map_entry && is_counted(message.file));
    let services = pool
        .services
        .iter()
        .filter(|service| is_counted(service.file));

    let unread = files.unread_count();
    SchemaSize {
        changed: files.selection.map(|selection| selection.changed),
        files: read_files.count() + unread,
        messages: messages.count(),
        services: services.count(),
        excluded: files.excluded_count(),
        unread,
    }
}
