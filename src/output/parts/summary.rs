//! One-line summaries of individual results and whole runs.

use std::cmp::Reverse;
use std::iter;

use itertools::Itertools;

use super::entry::{self, Entry, Severity};
use super::printer::{Color, HANGING_INDENT, Printer, Style};
use super::scope::{self, ComparedScope};
use super::verdict::VerdictSentence;
use super::view::{ReportView, ResultView};
use super::{listing, words};
use crate::model::rules::{added, file_skipped, settings_changed};
use crate::model::{
    ChangeKind, CheckReport, Diagnostics, Finding, Impact, Level, Origin, Profile, Property,
    Rejection, SubjectResult, Summary, UpgradeOrder, Verdict,
};
use crate::wording;

/// Prints a summary line for each result that fits. Totals follow if there are several results, or
/// if a run-level finding or error would otherwise go uncounted.
///
/// ```text
/// orders: 1 breaking change since main (4f2a91c)
/// payments: compatible with main (4f2a91c): 1 warning
/// 2 subjects: 1 incompatible, 1 passed
/// ```
pub fn print(out: &mut Printer, report: ReportView<'_>) {
    if let Ok(only) = report.results().exactly_one()
        && !report.run_findings().is_empty()
        && !report.run_diagnostics().has_errors()
    {
        return describe_with_run_findings(report, only)
            .paint(out)
            .wrap(HANGING_INDENT);
    }

    let ShownSummaries { summaries, omitted } = ShownSummaries::new(report, out.style);
    for summary in summaries {
        summary.paint(out).wrap(HANGING_INDENT);
    }
    if let Some(omitted) = omitted {
        out.put(omitted).wrap(HANGING_INDENT);
    }

    let needs_total = match report.results().len() {
        0 => false,
        1 => report.run_diagnostics().has_errors(),
        _ => true,
    };
    if needs_total || !report.run_findings().is_empty() {
        print_total(out, report);
    }
}

/// Summarizes a run with one result, counting the run-level findings as its own.
fn describe_with_run_findings(report: ReportView<'_>, only: ResultView<'_>) -> VerdictSentence {
    let mut sentence = match report.verdict() {
        Verdict::Compatible => describe_pass(only, report.run_findings()),
        _ => describe_failure(only, report.run_findings()),
    };
    sentence.verdict = report.verdict();
    with_circumstances(sentence, only, UpgradeAdvice::Withheld)
}

/// The summaries that fit in a human-readable report.
pub struct ShownSummaries {
    /// One summary per result. If there are too many, the worst verdicts are kept.
    pub summaries: Vec<VerdictSentence>,
    /// A count of the omitted summaries, if any.
    pub omitted: Option<String>,
}

impl ShownSummaries {
    pub fn new(report: ReportView<'_>, style: Style) -> Self {
        let mut summaries: Vec<_> = for_each_result(report)
            .map(|(_, summary)| summary)
            .collect();
        if summaries.len() > listing::MAX_SUMMARIES && !style.is_verbose() {
            summaries.sort_by_key(|summary| Reverse(summary.verdict));
        }
        let omitted = listing::abridge(&mut summaries, listing::MAX_SUMMARIES, "subject", style);
        Self { summaries, omitted }
    }
}

/// Prints how many results have each verdict, and counts the run-level errors and findings.
///
/// ```text
/// 3 subjects: 1 incompatible, 2 passed, 1 other error
/// 2 subjects: 2 passed; 1 warning about settings
/// ```
fn print_total(out: &mut Printer, report: ReportView<'_>) {
    let worst_first = [
        Verdict::Incompatible,
        Verdict::Invalid,
        Verdict::Undecided,
        Verdict::Compatible,
    ];

    let mut totals = Vec::new();
    for verdict in worst_first {
        let number = report
            .results()
            .filter(|result| result.verdict() == verdict)
            .count();
        if number == 0 {
            continue;
        }
        let name = match verdict {
            Verdict::Invalid => "with errors",
            // This includes new schemas and accepted breaks, which are not known to be compatible.
            Verdict::Compatible => "passed",
            _ => verdict.name(),
        };
        totals.push(format!("{number} {name}"));
    }

    out.paint(Color::Bold, words::count(report.results().len(), "subject"));
    if !totals.is_empty() {
        out.put(": ").put(words::commas(totals));
    }

    let run_errors = report.run_diagnostics().errors().count();
    out.put(words::trailing_counts(&[(run_errors, "other error")]));
    if let Some(sentence) = describe_run_findings(report) {
        sentence.paint(out.put("; "));
    }
    out.wrap(HANGING_INDENT);
}

/// Counts the run-level findings, if there are any: `1 warning about settings`.
pub fn describe_run_findings(report: ReportView<'_>) -> Option<VerdictSentence> {
    let ReportView::Check(CheckReport { findings, gaps, .. }) = report else {
        return None;
    };
    let passing = PassingCounts::new(findings.iter());
    let problems = count_problems(findings.iter(), iter::empty(), 0);
    let counts =
        words::list_counts(&[&problems[..], &passing.serious(), &passing.minor()].concat())?;
    let topics = findings.iter().map(|finding| {
        if *finding.rule == settings_changed::RULE {
            "settings"
        } else {
            "unchecked files"
        }
    });
    Some(VerdictSentence {
        verdict: Verdict::of(gaps, findings, &Diagnostics::default()),
        start: counts,
        rest: format!(" about {}", topics.unique().join(" and ")),
    })
}

/// Returns a summary for each result, followed by one for the run-level findings.
pub fn all(report: ReportView<'_>) -> impl Iterator<Item = VerdictSentence> {
    for_each_result(report)
        .map(|(_, summary)| summary)
        .chain(describe_run_findings(report))
}

/// Whether a summary can recommend an upgrade order.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum UpgradeAdvice {
    Shown,
    Withheld,
}

/// Returns each result of a report with its summary.
pub fn for_each_result(
    report: ReportView<'_>,
) -> impl Iterator<Item = (ResultView<'_>, VerdictSentence)> {
    // A program can use several schemas, so "upgrade in any order" would be misleading if there is
    // an error, warning or removal anywhere in the report.
    let advice = match report {
        ReportView::Check(check) if !check.needs_attention() => UpgradeAdvice::Shown,
        _ => UpgradeAdvice::Withheld,
    };
    report
        .results()
        .zip(scope::labels(report))
        .map(move |(result, label)| {
            let mut summary = describe(result, advice);
            if !label.is_empty() {
                summary.start = format!("{label}: {}", summary.start);
            }
            (result, summary)
        })
}

/// Summarizes one result in a sentence with no trailing period.
///
/// ```text
/// no schema changes since main (4f2a91c)
/// compatible with main (4f2a91c): 3 additions; upgrade in any order
/// 2 breaking changes and 1 warning since v1.4.0 (BACKWARD, api profile)
/// ```
pub fn describe(result: ResultView<'_>, advice: UpgradeAdvice) -> VerdictSentence {
    let subject = result.subject();
    let sentence = match (result.verdict(), subject.summary) {
        (Verdict::Compatible, Some(Summary::Unchanged)) => describe_unchanged(result),
        (
            Verdict::Compatible,
            Some(summary @ (Summary::BrokerRejects | Summary::RegistryRejects)),
        ) => return describe_accepted_rejection(subject, summary),
        (Verdict::Compatible, _) => describe_pass(result, &[]),
        _ => describe_failure(result, &[]),
    };
    with_circumstances(sentence, result, advice)
}

/// Appends the exclusions, the settings and the next steps.
fn with_circumstances(
    mut sentence: VerdictSentence,
    result: ResultView<'_>,
    advice: UpgradeAdvice,
) -> VerdictSentence {
    let subject = result.subject();

    let excluded = subject.size.unwrap_or_default().excluded;
    sentence.rest += &words::trailing_counts(&[(excluded, "excluded file")]);
    sentence.rest +=
        &describe_broker(result).unwrap_or_else(|| scope::non_default_settings(subject));
    for step in next_steps(result, advice) {
        sentence.rest += "; ";
        sentence.rest += &step;
    }
    sentence
}

fn describe_accepted_rejection(subject: &SubjectResult, summary: Summary) -> VerdictSentence {
    let is_accepted = subject.findings.iter().any(Finding::is_in_accept_file);
    let how = if is_accepted { "accepted" } else { "allowed" };
    VerdictSentence {
        verdict: Verdict::Compatible,
        start: describe_summary(summary),
        rest: format!(" under {} (break {how} locally)", subject.registry_strategy),
    }
}

/// Continues the summary of a check with the broker's verdict.
fn describe_broker(result: ResultView<'_>) -> Option<String> {
    let check = result.as_check()?;
    let subject = &check.subject;
    if !subject.has_broker {
        return None;
    }
    let accepts = subject.registry_accepts?;
    let verb = if accepts { "accepts" } else { "rejects" };
    let object = match &subject.root {
        Some(_) => "it",
        // Without a root, unchanged messages were not examined.
        None if subject.summary == Some(Summary::Unchanged) || subject.comparisons.is_empty() => {
            return None;
        }
        // Without a root, the verdict is only known if no Protobuf file changed, or an Avro schema is rejected.
        None => "these changes",
    };
    let condition = if check.assumes_pip_246 {
        "with PIP-246, "
    } else {
        ""
    };
    // The sentence ends with the strategy, unless the user has chosen another one than the topic's.
    let settings = match subject.profile {
        _ if subject.strategy != subject.registry_strategy => scope::non_default_settings(subject),
        Profile::Standard => String::new(),
        profile => format!(" ({profile} profile)"),
    };
    Some(format!(
        "{settings}; {condition}the broker {verb} {object} under {}",
        subject.registry_strategy
    ))
}

fn describe_unchanged(result: ResultView<'_>) -> VerdictSentence {
    // If old breaks are left out, the versions before the latest one can differ.
    let latest = result
        .as_check()
        .filter(|check| check.omits_old_breaks)
        .and_then(|check| check.subject.comparisons.last());
    let since = match (ComparedScope::new(result), latest) {
        (ComparedScope::Found(commit), _) => format!(" since {commit}"),
        (ComparedScope::Several(_), Some(latest)) => format!(" since {}", latest.existing.name()),
        (compared, _) => compared.after_changes(),
    };
    let start = match result.as_check() {
        Some(check) if check.has_separate_changes => "no other schema changes".to_owned(),
        _ => describe_summary(Summary::Unchanged),
    };
    VerdictSentence {
        verdict: Verdict::Compatible,
        start,
        // Name the root message, because other messages in the same files may have changed.
        rest: match &result.subject().root {
            Some(root) => format!(" in {root}{since}"),
            None => since,
        },
    }
}

fn describe_pass(result: ResultView<'_>, others: &[Finding]) -> VerdictSentence {
    let qualified = qualified_pass(result, others);
    let verdict = qualified.unwrap_or("compatible");
    let preposition = |plain, other| if qualified.is_some() { other } else { plain };
    let conflict = describe_distant_conflict(result);
    let is_single_version = result
        .matrix()
        .is_some_and(|matrix| matrix.versions.len() < 2);

    // Without a comparison, nothing is known to be compatible.
    let (start, baseline) = match ComparedScope::new(result) {
        _ if conflict.is_some() => (verdict, conflict.unwrap_or_default()),
        _ if is_single_version => ("nothing was compared", String::new()),
        ComparedScope::One(name) | ComparedScope::Several(name) => (
            verdict,
            format!(" {} {name}", preposition("with", "against")),
        ),
        ComparedScope::Found(commit) => {
            let preposition = preposition("with", "in");
            (
                verdict,
                format!(" {preposition} the history up to {commit}"),
            )
        }
        ComparedScope::History(versions) => (
            verdict,
            format!(" {} {versions}", preposition("across", "in")),
        ),
        ComparedScope::New(Some(name)) => ("the schema is new", format!(" since {name}")),
        ComparedScope::New(None) => ("the schema is new", String::new()),
        ComparedScope::Reused(number) => ("already registered", format!(" as v{number}")),
        ComparedScope::Nothing => ("nothing was compared", String::new()),
    };

    let passing = PassingCounts::from_result(result, others);
    VerdictSentence {
        verdict: Verdict::Compatible,
        start: start.to_owned(),
        rest: match words::list_counts(&[passing.serious(), passing.minor()].concat()) {
            Some(counts) => format!("{baseline}: {counts}"),
            None => baseline,
        },
    }
}

/// Returns the words that replace "compatible" for a result that passes, but may have breaks.
fn qualified_pass(result: ResultView<'_>, others: &[Finding]) -> Option<&'static str> {
    // The comparisons also have the old breaks, so only a finding shows a new one.
    let mut findings = result.subject().findings.iter().chain(others);
    let omits_old_breaks = result
        .as_check()
        .is_some_and(|check| check.omits_old_breaks);
    if omits_old_breaks && !findings.any(|finding| finding.level == Level::Error) {
        return Some("no new breaks");
    }
    if has_exceptions(result, others) {
        return Some("passes with exceptions");
    }
    describe_distant_conflict(result).map(|_| "each version is compatible")
}

/// Whether a result passes although it has breaks or a skipped file. A break can be accepted or allowed, or
/// its rule can be lowered, which only the verdicts of the comparisons show.
fn has_exceptions(result: ResultView<'_>, others: &[Finding]) -> bool {
    let subject = result.subject();
    let mut verdicts = subject.comparisons.iter().map(|compared| compared.verdict);
    let mut findings = subject.findings.iter().chain(others);
    verdicts.any(|verdict| verdict != Verdict::Compatible)
        || findings
            .any(|finding| finding.level == Level::Error || *finding.rule == file_skipped::RULE)
}

/// Continues the summary of an audit whose strategy holds, although two versions conflict.
fn describe_distant_conflict(result: ResultView<'_>) -> Option<String> {
    if has_exceptions(result, &[]) {
        return None;
    }
    let matrix = result.matrix()?;
    let pair = matrix.latest_conflict(result.subject().strategy)?;
    let [reader, writer] = [pair.reader, pair.writer].map(|index| matrix.versions[index].name());
    // The wording follows the sign of the cell in the grid.
    let cell = matrix.cell(pair);
    let conflict = match cell.filter(|cell| cell.verdict == Verdict::Incompatible) {
        Some(cell) if cell.reader_fails() => format!("{reader} cannot read {writer}"),
        Some(cell) if cell.impact == Some(Impact::None) => {
            format!("a conservative rule rejects {reader} as a reader of {writer}")
        }
        Some(_) => format!("calls between {writer} and {reader} break"),
        None => format!("{reader} could not be fully compared with {writer}"),
    };
    Some(format!(" with the previous one, but {conflict}"))
}

fn describe_failure(result: ResultView<'_>, others: &[Finding]) -> VerdictSentence {
    let subject = result.subject();
    let errors = subject.diagnostics.errors().count();
    let problems = count_problems(
        subject.findings.iter().chain(others),
        result.rejections(),
        errors,
    );
    let passing = PassingCounts::from_result(result, others);
    let counts = words::counts(&[&problems[..], &passing.serious()].concat());

    let verdict = result.verdict();
    VerdictSentence {
        verdict,
        start: wording::join_with_and(&counts),
        rest: match ComparedScope::new(result) {
            // Avoid "since", because an input error can predate the baseline.
            ComparedScope::One(name) | ComparedScope::Found(name)
                if verdict == Verdict::Invalid =>
            {
                format!(" while comparing with {name}")
            }
            compared => compared.after_changes(),
        },
    }
}

fn next_steps(result: ResultView<'_>, advice: UpgradeAdvice) -> Vec<String> {
    let mut steps = Vec::new();
    let fixable = count_fixable(result);
    if fixable > 0 {
        // `--fix` does not work with `--staged`.
        let how = match result.subject().proposed.origin {
            Origin::Staged(_) => "protoward check --fix",
            _ => "--fix",
        };
        steps.push(format!("{fixable} fixable with `{how}`"));
    }
    if let Some(registry) = result
        .as_check()
        .and_then(|check| check.skipped_registry.as_ref())
    {
        steps.push(format!(
            "compared with git, because the address of `{registry}` is not set"
        ));
    }
    match result.subject().summary {
        None | Some(Summary::Unchanged | Summary::NothingCompared) => {}
        Some(Summary::Order(_) | Summary::OrderWithLenientJson(_))
            if advice == UpgradeAdvice::Withheld => {}
        Some(summary) => steps.push(describe_summary(summary)),
    }
    steps
}

/// Returns the result of a whole run in a few words: `2 breaking changes, 1 warning`.
pub fn headline(report: ReportView<'_>) -> String {
    let entries = entry::distinct_findings(report);
    let findings = entries.iter().filter_map(Entry::finding);
    let rejections = report.results().flat_map(ResultView::rejections);
    let errors = entry::errors(report).count();

    let problems = words::list_counts(&count_problems(findings.clone(), rejections, errors));
    let limit = || {
        let (result, limit) = report
            .results()
            .find_map(|result| Some((result, qualified_pass(result, report.run_findings())?)))?;
        Some(limit.to_owned() + &describe_distant_conflict(result).unwrap_or_default())
    };
    let has_no_baseline = |result: ResultView<'_>| match ComparedScope::new(result) {
        ComparedScope::New(_) => true,
        ComparedScope::Nothing => result.subject().summary != Some(Summary::Unchanged),
        _ => false,
    };
    let pass = if report.results().all(has_no_baseline) {
        "nothing was compared"
    } else {
        "compatible"
    };
    let result = problems.or_else(limit).unwrap_or_else(|| pass.to_owned());

    // Omit compatible changes from the headline.
    let noteworthy = findings.filter(|finding| finding.level >= Level::Warning);
    let passing = PassingCounts::new(noteworthy).describe();
    format!("{result}{passing}")
}

/// Counts the problems that fail the check.
fn count_problems<'a>(
    findings: impl Iterator<Item = &'a Finding>,
    rejections: impl Iterator<Item = &'a Rejection>,
    errors: usize,
) -> [(usize, &'static str); 4] {
    let mut breaks = 0;
    let mut undecided = 0;
    for finding in findings {
        match Severity::from_finding(finding) {
            Severity::Error => breaks += 1,
            Severity::Undecided => undecided += 1,
            _ => {}
        }
    }
    let rejected = rejections
        .filter(|rejection| rejection.verdict != Verdict::Compatible)
        .count();

    [
        (breaks, "breaking change"),
        (undecided, "undecided finding"),
        (rejected, "rejection"),
        (errors, "error"),
    ]
}

/// Counts of non-failing findings, by category.
#[derive(Default)]
pub struct PassingCounts {
    accepted_breaks: usize,
    allowed_breaks: usize,
    warnings: usize,
    accepted_warnings: usize,
    allowed_warnings: usize,
    additions: usize,
    removals: usize,
    edits: usize,
}

impl PassingCounts {
    /// Counts the findings, ignoring those that fail the check.
    pub fn new<'a>(findings: impl Iterator<Item = &'a Finding>) -> Self {
        let mut counts = Self::default();
        let mut reservations: usize = 0;
        for finding in findings {
            match (Severity::from_finding(finding), finding.level) {
                (Severity::Accepted, Level::Error) => counts.accepted_breaks += 1,
                (Severity::Allowed, Level::Error) => counts.allowed_breaks += 1,
                (Severity::Warning, Level::Warning) => counts.warnings += 1,
                (Severity::Accepted, Level::Warning) => counts.accepted_warnings += 1,
                (Severity::Allowed, Level::Warning) => counts.allowed_warnings += 1,
                (Severity::Info, Level::Info) => match finding.kind() {
                    ChangeKind::Addition => counts.additions += 1,
                    ChangeKind::Removal => counts.removals += 1,
                    ChangeKind::Other if *finding.rule == added::RULE => counts.additions += 1,
                    ChangeKind::Other if is_reservation(finding) => reservations += 1,
                    ChangeKind::Other => counts.edits += 1,
                },
                _ => {}
            }
        }

        // Users think of removing a field and reserving its number as a single change.
        counts.edits += reservations.saturating_sub(counts.removals);
        counts
    }

    /// Counts a result's non-failing findings, including unlisted additions.
    fn from_result(result: ResultView<'_>, others: &[Finding]) -> Self {
        let mut counts = Self::new(result.subject().findings.iter().chain(others));
        counts.additions += result.as_check().map_or(0, |check| check.unlisted);
        counts
    }

    /// Returns the counts as the continuation of a list: `, 1 accepted break, 2 warnings`.
    pub fn describe(&self) -> String {
        words::trailing_counts(&[self.serious(), self.minor()].concat())
    }

    fn serious(&self) -> Vec<(usize, &'static str)> {
        vec![
            (self.accepted_breaks, "accepted break"),
            (self.allowed_breaks, "allowed break"),
            (self.warnings, "warning"),
            (self.accepted_warnings, "accepted warning"),
            (self.allowed_warnings, "allowed warning"),
        ]
    }

    fn minor(&self) -> Vec<(usize, &'static str)> {
        vec![
            (self.additions, "addition"),
            (self.removals, "removal"),
            (self.edits, "edit"),
        ]
    }
}

fn is_reservation(finding: &Finding) -> bool {
    matches!(&finding.changes[..], [change] if change.property == Property::Reserved)
}

/// Counts the findings that `--fix` resolves.
fn count_fixable(result: ResultView<'_>) -> usize {
    result
        .subject()
        .findings
        .iter()
        .filter_map(|finding| finding.fix.as_ref())
        .filter(|fix| fix.is_complete && entry::is_checked_out(&fix.location.file))
        .count()
}

pub fn describe_summary(summary: Summary) -> String {
    let text = match summary {
        Summary::BrokerRejects => "the broker rejects this schema",
        Summary::RegistryRejects => "the registry rejects this schema",
        Summary::ConsumerRejected => "only for producers: consumers are rejected",
        Summary::RegistryAcceptsAll => "the registry accepts everything: set `--strategy`",
        Summary::NothingCompared => "nothing was compared",
        Summary::Unchanged => "no schema changes",
        Summary::Order(order) => describe_order(order),
        Summary::OrderWithLenientJson(order) => &format!(
            "{}, if JSON parsers ignore unknown fields",
            describe_order(order)
        ),
    };
    text.to_owned()
}

fn describe_order(order: UpgradeOrder) -> &'static str {
    match order {
        UpgradeOrder::Any => "upgrade in any order",
        UpgradeOrder::ServersFirst => "upgrade servers first",
        UpgradeOrder::ReadersFirst => "upgrade readers first",
        UpgradeOrder::ServersAndReadersFirst => "upgrade servers and other readers first",
        UpgradeOrder::WritersFirst => "upgrade writers first",
        UpgradeOrder::ClientsAndWritersFirst => "upgrade clients and other writers first",
    }
}
