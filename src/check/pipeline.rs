//! Runs the stages from a subject to its report.
//!
//! A check runs them for the last version of a history, and an audit for each version in turn.

use std::cmp::Reverse;
use std::mem;
use std::path::Path;
use std::sync::Arc;

use super::audit::{Audit, ReportedRejections};
use super::compare::{compare, summarize};
use super::describe::{Acceptor, Describer, run_level_finding};
use super::merge::merge;
use super::subject::Subject;
use super::timeline::Timeline;
use super::{coverage, summary};
use crate::lang::{AnyClaim, Mode, Pair};
use crate::model::{
    ASSUMES_PIP_246, Admission, AuditReport, AuditResult, CheckReport, CheckResult, Comparison,
    Diagnostics, ErrorKind, Finding, InputLog, Level, Matrix, Profile, Rule, StatedClaim,
    SubjectResult, Unseen, Verdict,
};
use crate::registry::{Comparisons, Question, RegistryVerdict};
use crate::source::{Loaded, load_decisions};
use crate::vfs::SnapshotId;
use crate::{parallel, source};

/// How many findings one version can have. More would not be useful, and hostile input could fill
/// the memory.
const MAX_FINDINGS: usize = 20_000;

/// Checks whether the proposed schemas of a subject are compatible with their earlier versions.
///
/// This does not fail: an input that cannot be read is an error in the report, and part of its
/// verdict.
pub fn check(subject: &Subject) -> CheckReport {
    let mut loaded = source::load(&subject.inputs, subject.demand());
    if loaded.histories.is_empty() && !loaded.diagnostics.has_errors() {
        loaded
            .diagnostics
            .note("nothing to check: there is no schema");
    }

    let subjects = run(subject, &loaded, Mode::Check, check_latest);
    parallel::drop_later(loaded.histories);
    CheckReport {
        subjects,
        findings: Vec::new(),
        diagnostics: loaded.diagnostics,
        inputs: InputLog {
            lines: loaded.log,
            files: loaded.files,
        },
    }
}

/// Checks each version in `against` as if it were proposed after the earlier ones, and finds out
/// which versions can read which others. The subject's proposed schemas are ignored.
///
/// A change is reported once, with the version that made it. Like [`check`], this does not fail.
pub fn audit(subject: &Subject) -> AuditReport {
    let loaded = source::load_history(&subject.inputs, subject.demand());
    let histories = run(subject, &loaded, Mode::Audit, check_every_version);
    parallel::drop_later(loaded.histories);
    AuditReport {
        histories,
        diagnostics: loaded.diagnostics,
        inputs: InputLog {
            lines: loaded.log,
            files: loaded.files,
        },
    }
}

/// Reports violations that belong to no subject, such as edited settings, with the levels and
/// suppressions of `subject`. `base` is the commit that the branch builds on.
pub fn check_branch(subject: &Subject, base: &SnapshotId, claims: Vec<StatedClaim>) -> CheckReport {
    if claims.is_empty() {
        return CheckReport::default();
    }
    let loaded = load_decisions(&subject.inputs, Rule::named, base);
    let decisions = loaded
        .decisions
        .since_commit
        .get(base)
        .map_or(&[][..], |list| list);
    let mut acceptor = Acceptor::new(subject, &[], Box::new(|_| decisions));

    let pairs = [Pair {
        claims: claims.into_iter().map(AnyClaim::from).collect(),
        ..Pair::default()
    }];
    let groups = merge(
        &subject.level_policy(subject.profile.unwrap_or_default()),
        &pairs,
    );
    CheckReport {
        findings: groups
            .iter()
            .map(|group| run_level_finding(&mut acceptor, group))
            .collect(),
        diagnostics: loaded.diagnostics,
        ..CheckReport::default()
    }
}

/// Reports that the clone lacks the commit that [`check_branch`] needs.
pub fn report_incomplete_branch(subject: &Subject, unseen: Unseen) -> CheckReport {
    let levels = subject.level_policy(Profile::default());
    let diagnostics = coverage::enforce_denied_rules(
        Diagnostics::from_iter([unseen]),
        &levels,
        &Path::new(".").into(),
    );
    CheckReport {
        diagnostics,
        ..CheckReport::default()
    }
}

/// Returns one result for each history and root.
fn run<R>(
    subject: &Subject,
    loaded: &Loaded,
    mode: Mode,
    stages: fn(&Timeline<'_>) -> R,
) -> Vec<R> {
    let mut results = Vec::new();
    for history in &loaded.histories {
        for root in subject.scopes() {
            results.push(stages(&Timeline::new(subject, loaded, history, root, mode)));
        }
    }
    results
}

fn check_latest(timeline: &Timeline<'_>) -> CheckResult {
    let question = timeline.question(timeline.last());
    let mut diagnostics = coverage::of_check(timeline, &question);

    let compared = compare(timeline, &question);
    let mut registry = timeline
        .registry
        .evaluate(timeline.scope(), &question, &compared);
    let Comparisons { mut pairs, reused } = compared;
    pairs.append(&mut registry.rejections);
    pairs.extend(coverage::validate(timeline, &question, &mut diagnostics));
    let findings = findings(
        timeline,
        &mut Describer::new(timeline),
        &question,
        &pairs,
        &mut diagnostics,
    );

    let reused = reused.map(|index| timeline.version(index));
    if let Some(version) = reused {
        diagnostics.note(format!(
            "already registered as {}, which is reused",
            version.name()
        ));
    }
    diagnostics.extend(mem::take(&mut registry.diagnostics));

    let comparisons = pairs
        .iter()
        .flat_map(|pair| summarize(timeline, pair))
        .collect();
    let result = subject_result(
        timeline,
        comparisons,
        findings,
        diagnostics,
        registry.verdict,
    );
    let summary = match Verdict::of(&result.findings, &result.diagnostics) {
        Verdict::Compatible => summary::for_check(
            timeline,
            &pairs,
            &result.findings,
            &registry,
            &result.diagnostics,
        ),
        _ => None,
    };

    CheckResult {
        subject: SubjectResult { summary, ..result },
        compared_with: timeline.history.compared_with.clone(),
        unlisted: pairs.iter().map(|pair| pair.unlisted).sum(),
        broker_line: summary::broker_line(timeline, &pairs),
        refused_consumer: registry.refused_consumer,
        reused_version: reused.and_then(|version| version.number),
    }
}

fn check_every_version(timeline: &Timeline<'_>) -> AuditResult {
    let history = timeline.history;
    let audit = Audit::new(timeline);
    let mut diagnostics = coverage::of_audit(timeline);
    if timeline.version_count() < 2 && !history.has_no_schema() && !diagnostics.has_errors() {
        diagnostics.note("nothing to compare: there is only one version");
    } else if audit.matrix.is_none() {
        diagnostics.note("the history is too large to show who can read whom: name fewer versions");
    }

    let mut describer = Describer::new(timeline);
    let mut verdict = RegistryVerdict::Accepted;
    let mut reported = ReportedRejections::default();
    let mut all_findings = Vec::new();
    for (proposed, pairs) in audit.rounds.into_iter().enumerate() {
        let question = timeline.question(proposed);
        let compared = Comparisons {
            pairs,
            reused: None,
        };
        let registry = timeline
            .registry
            .evaluate(timeline.scope(), &question, &compared);
        verdict = verdict.max(registry.verdict);
        diagnostics.extend(registry.diagnostics);

        let mut pairs = compared.pairs;
        pairs.extend(reported.only_new(registry.rejections));
        pairs.extend(coverage::validate(timeline, &question, &mut diagnostics));
        all_findings.extend(findings(
            timeline,
            &mut describer,
            &question,
            &pairs,
            &mut diagnostics,
        ));
    }
    all_findings.sort_by_key(|finding| Reverse(finding.level));

    let admission = admission(timeline, audit.matrix.as_ref(), &all_findings);
    if admission.as_ref().is_some_and(Admission::assumes_pip_246) {
        diagnostics.note(ASSUMES_PIP_246);
    }

    let result = subject_result(
        timeline,
        audit.comparisons,
        all_findings,
        diagnostics,
        verdict,
    );
    AuditResult {
        subject: SubjectResult {
            summary: summary::for_registry(timeline),
            ..result
        },
        sources: timeline
            .subject
            .inputs
            .against
            .iter()
            .map(ToString::to_string)
            .collect(),
        versions: timeline.options.versions.clone(),
        matrix: audit.matrix.filter(|_| !history.has_no_schema()),
        admission,
    }
}

/// Returns the clients that the broker rejects, if the audit is about a topic.
fn admission(
    timeline: &Timeline<'_>,
    matrix: Option<&Matrix>,
    findings: &[Finding],
) -> Option<Admission> {
    // A topic without a schema rejects nobody. One that does not exist has a violation instead.
    let history = timeline.history;
    if timeline.levels().profile.mirrors_broker()
        && history.has_no_schema()
        && history.claims.is_empty()
    {
        return Some(Admission::default());
    }
    timeline
        .registry
        .rejected_clients(timeline.scope(), matrix, findings)
}

/// Merges and describes the violations of one proposed version, up to [`MAX_FINDINGS`].
fn findings(
    timeline: &Timeline<'_>,
    describer: &mut Describer<'_>,
    question: &Question,
    pairs: &[Pair],
    diagnostics: &mut Diagnostics,
) -> Vec<Finding> {
    diagnostics.extend(pairs.iter().flat_map(|pair| pair.diagnostics.clone()));

    let groups = merge(timeline.levels(), pairs);
    let (listed, omitted) = groups.split_at(groups.len().min(MAX_FINDINGS));
    if let Some(worst) = omitted.first() {
        let message = format!("there are {} more findings", omitted.len());
        if worst.level() == Level::Error {
            // The check must fail even if all listed findings are accepted.
            diagnostics.push(
                coverage::error(timeline, ErrorKind::TooLarge, &message)
                    .help("check one directory at a time"),
            );
        } else {
            diagnostics.note(message);
        }
    }
    describer.findings(question.proposed, pairs, listed)
}

/// Builds the part of a result that checks and audits share, without a summary.
fn subject_result(
    timeline: &Timeline<'_>,
    comparisons: Vec<Comparison>,
    findings: Vec<Finding>,
    diagnostics: Diagnostics,
    verdict: RegistryVerdict,
) -> SubjectResult {
    let proposed = Arc::clone(timeline.version(timeline.last()));
    let diagnostics =
        coverage::enforce_denied_rules(diagnostics, timeline.levels(), &proposed.origin);

    SubjectResult {
        name: timeline.subject.name.clone(),
        proposed,
        root: timeline.resolved.root.clone(),
        strategy: timeline.options.strategy,
        is_strategy_of_registry: timeline.history.live.strategy.is_some(),
        profile: timeline.levels().profile,
        broker: timeline.subject.broker,
        size: timeline.size(timeline.last()),
        comparisons,
        findings,
        registry_accepts: verdict.accepts(&diagnostics),
        diagnostics,
        summary: None,
    }
}
