//! Sums up each result, and a whole run, in one sentence.

use std::cmp::Reverse;
use std::iter;

use foldhash::HashSet;

use super::entry::{self, Entry, Severity};
use super::printer::{Color, Printer, Style};
use super::verdict::VerdictSentence;
use super::view::{ReportView, ResultView};
use super::{listing, words};
use crate::model::{
    Calls, Diagnostics, Direction, Finding, Level, Origin, Rejection, SchemaSize, Summary, Verdict,
};

/// Prints a line for each result that has room. A line with the totals follows if there are
/// several results, or if a run-level finding or error would otherwise go uncounted.
///
/// ```text
/// orders: 1 breaking change (…). Details: protoward explain TYPE_CHANGED
/// payments: compatible: 2 files, 5 messages (…), 1 warning
/// 2 subjects: 1 incompatible, 1 compatible
/// ```
pub fn print(out: &mut Printer, report: ReportView<'_>) {
    let ShownSummaries { summaries, omitted } = ShownSummaries::new(report, out.style);
    for (result, summary) in summaries {
        summary.paint(out);
        end_with_rule(out, &result.subject().findings);
    }
    if let Some(omitted) = omitted {
        out.line(omitted);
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

/// Ends a line with the command that explains the worst failing finding, if there is one.
fn end_with_rule(out: &mut Printer, findings: &[Finding]) {
    if let Some(rule) = rule_to_explain(findings) {
        out.put(". Details: protoward explain ").put(rule);
    }
    out.end_line();
}

/// Returns the id of the rule with the most serious finding that fails the check. Of several such
/// rules, it returns the first in the alphabet.
fn rule_to_explain(findings: &[Finding]) -> Option<&'static str> {
    let worst = findings
        .iter()
        .filter(|finding| finding.fails())
        .min_by_key(|finding| (Severity::from_finding(finding), finding.rule.id))?;
    Some(worst.rule.id)
}

/// The summaries that a report for people has room for.
pub struct ShownSummaries<'a> {
    /// Those of all results or, if there are many, of those with the worst verdicts.
    pub summaries: Vec<(ResultView<'a>, VerdictSentence)>,
    /// A sentence that counts the others, if there are any.
    pub omitted: Option<String>,
}

impl<'a> ShownSummaries<'a> {
    pub fn new(report: ReportView<'a>, style: Style) -> Self {
        let mut summaries: Vec<_> = for_each_result(report).collect();
        if summaries.len() > listing::MAX_SUMMARIES && !style.is_verbose() {
            summaries.sort_by_key(|(_, summary)| Reverse(summary.verdict));
        }
        let omitted = listing::abridge(&mut summaries, listing::MAX_SUMMARIES, "subject", style);
        Self { summaries, omitted }
    }
}

/// Prints how many results have each verdict, and counts the run-level errors and findings.
///
/// ```text
/// 3 subjects: 1 incompatible, 2 compatible, 1 other error
/// 1 subject: 1 compatible; 1 breaking change outside of any subject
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
    end_with_rule(out, report.run_findings());
}

/// Counts the run-level findings, if there are any: `1 breaking change outside of any subject`.
pub fn describe_run_findings(report: ReportView<'_>) -> Option<VerdictSentence> {
    let findings = report.run_findings();
    let passing = PassingCounts::new(findings.iter());
    let counts = match describe_problems(findings.iter(), iter::empty(), 0) {
        Some(problems) => problems + &passing.describe(),
        None => words::list_counts(&passing.with_nouns())?,
    };
    Some(VerdictSentence {
        verdict: Verdict::of(findings, &Diagnostics::default()),
        start: counts,
        rest: " outside of any subject".to_owned(),
    })
}

/// Returns the summary of each result, and then that of the run-level findings.
pub fn all(report: ReportView<'_>) -> impl Iterator<Item = VerdictSentence> {
    for_each_result(report)
        .map(|(_, summary)| summary)
        .chain(describe_run_findings(report))
}

/// Whether a summary may say in which order programs can be upgraded.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum UpgradeAdvice {
    Shown,
    Withheld,
}

/// Returns each result of a report with its summary.
pub fn for_each_result(
    report: ReportView<'_>,
) -> impl Iterator<Item = (ResultView<'_>, VerdictSentence)> {
    // A program uses several schemas. So "upgrade in any order" for one schema would mislead if
    // there is an error or a warning anywhere in the report.
    let advice = match report {
        ReportView::Check(check) if !check.needs_attention() => UpgradeAdvice::Shown,
        _ => UpgradeAdvice::Withheld,
    };
    report
        .results()
        .map(move |result| (result, describe(result, advice)))
}

/// Sums up one result: its verdict, its scope, and the counts of passing findings. The
/// sentence has no period.
///
/// ```text
/// orders: compatible: shop.Order (order.proto compared with main, FULL, wire profile), 1 warning
/// ```
pub fn describe(result: ResultView<'_>, advice: UpgradeAdvice) -> VerdictSentence {
    let subject = result.subject();
    let start = match &subject.name {
        Some(name) => format!("{name}: {}", describe_result(result)),
        None => describe_result(result),
    };

    let scope = describe_scope(result);
    let excluded_files = subject.size.unwrap_or_default().excluded;
    let excluded = words::trailing_counts(&[(excluded_files, "excluded file")]);
    let passing = PassingCounts::from_result(result).describe();
    let fixable = match count_fixable(result) {
        0 => String::new(),
        number => format!(", {number} fixable with `--fix`"),
    };
    let summary = match subject.summary {
        None => String::new(),
        Some(Summary::Order(..)) if advice == UpgradeAdvice::Withheld => String::new(),
        Some(summary) => format!("; {}", describe_summary(summary)),
    };

    VerdictSentence {
        verdict: result.verdict(),
        start,
        rest: format!(" ({scope}){excluded}{passing}{fixable}{summary}"),
    }
}

/// Returns the result of a whole run in a few words: `2 breaking changes, 1 warning`.
pub fn headline(report: ReportView<'_>) -> String {
    let entries = entry::distinct_findings(report);
    let findings = entries.iter().filter_map(Entry::finding);
    let rejections = report.results().flat_map(ResultView::rejections);
    let errors = entry::errors(report).count();

    let problems = describe_problems(findings.clone(), rejections, errors);
    let result = problems.as_deref().unwrap_or("compatible");

    // Harmless changes are not worth a place in the headline.
    let noteworthy = findings.filter(|finding| finding.level >= Level::Warning);
    let passing = PassingCounts::new(noteworthy).describe();
    format!("{result}{passing}")
}

/// Says what fails the check of a result, or else what is compatible: `1 breaking change in
/// shop.Order`, `compatible: 2 files, 5 messages`.
fn describe_result(result: ResultView<'_>) -> String {
    let subject = result.subject();
    let problems = describe_problems(
        subject.findings.iter(),
        result.rejections(),
        subject.diagnostics.errors().count(),
    );
    match (problems, &subject.root) {
        (Some(problems), Some(root)) => format!("{problems} in {root}"),
        (Some(problems), None) => problems,
        (None, Some(root)) => format!("compatible: {root}"),
        (None, None) => match describe_size(subject.size.unwrap_or_default()) {
            Some(size) => format!("compatible: {size}"),
            None => "compatible".to_owned(),
        },
    }
}

/// Counts what fails the check: `2 breaking changes, 1 error`. Returns `None` if nothing does.
fn describe_problems<'a>(
    findings: impl Iterator<Item = &'a Finding>,
    rejections: impl Iterator<Item = &'a Rejection>,
    errors: usize,
) -> Option<String> {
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

    words::list_counts(&[
        (breaks, "breaking change"),
        (undecided, "undecided finding"),
        (rejected, "refusal"),
        (errors, "error"),
    ])
}

/// How many findings of each sort there are that do not fail the check.
#[derive(Default)]
pub struct PassingCounts {
    accepted_breaks: usize,
    warnings: usize,
    accepted_warnings: usize,
    harmless: usize,
}

impl PassingCounts {
    /// Counts those of the findings that pass.
    pub fn new<'a>(findings: impl Iterator<Item = &'a Finding>) -> Self {
        let mut counts = Self::default();
        for finding in findings {
            match (Severity::from_finding(finding), finding.level) {
                (Severity::Accepted, Level::Error) => counts.accepted_breaks += 1,
                (Severity::Warning, Level::Warning) => counts.warnings += 1,
                (Severity::Accepted, Level::Warning) => counts.accepted_warnings += 1,
                (Severity::Info, Level::Info) => counts.harmless += 1,
                _ => {}
            }
        }
        counts
    }

    /// Counts the passing findings of a result, and the harmless changes that it does not list.
    fn from_result(result: ResultView<'_>) -> Self {
        let mut counts = Self::new(result.subject().findings.iter());
        counts.harmless += result.as_check().map_or(0, |check| check.unlisted);
        counts
    }

    /// Returns the counts as the continuation of a list: `, 1 accepted break, 2 warnings`.
    pub fn describe(&self) -> String {
        words::trailing_counts(&self.with_nouns())
    }

    fn with_nouns(&self) -> [(usize, &'static str); 4] {
        [
            (self.accepted_breaks, "accepted break"),
            (self.warnings, "warning"),
            (self.accepted_warnings, "accepted warning"),
            (self.harmless, "harmless change"),
        ]
    }
}

/// Counts the findings that are gone after `--fix`.
fn count_fixable(result: ResultView<'_>) -> usize {
    result
        .subject()
        .findings
        .iter()
        .filter_map(|finding| finding.fix.as_ref())
        .filter(|fix| fix.is_complete && entry::is_checked_out(&fix.location.file))
        .count()
}

/// Says how much of a schema has changed, or else how large it is: `2 files, 5 messages`. Returns
/// `None` if there is nothing to count.
fn describe_size(size: SchemaSize) -> Option<String> {
    match size.changed {
        Some(0) => Some("no changed schema files".to_owned()),
        Some(changed) => Some(words::count(changed, "changed file")),
        None => words::list_counts(&[
            (size.files, "file"),
            (size.messages, "message"),
            (size.services, "service"),
        ]),
    }
}

/// Says what was compared, and how: `proto compared with main, FULL, standard profile`.
pub fn describe_scope(result: ResultView<'_>) -> String {
    let subject = result.subject();
    let versions = describe_versions(result);
    let strategy = if subject.is_strategy_of_registry {
        format!("{} from the registry", subject.strategy)
    } else {
        subject.strategy.to_string()
    };
    format!("{versions}, {strategy}, {} profile", subject.profile)
}

/// Says which versions were compared: `proto compared with main` or, in an audit, `4 versions`.
fn describe_versions(result: ResultView<'_>) -> String {
    if let Some(matrix) = result.matrix() {
        return words::count(matrix.versions.len(), "version");
    }

    let proposed = &result.subject().proposed.origin;
    let Some(existing) = describe_existing_versions(result) else {
        return proposed.to_string();
    };
    match proposed {
        Origin::Path(path) if path == "." => format!("compared with {existing}"),
        _ => format!("{proposed} compared with {existing}"),
    }
}

/// Names the existing versions that were compared: `main`, `3 versions of pulsar:shop/prod/orders`.
/// Returns `None` if there were none.
fn describe_existing_versions(result: ResultView<'_>) -> Option<String> {
    if let ResultView::Check(check) = result
        && let Some(commit) = &check.compared_with
    {
        return Some(commit.clone());
    }

    let versions: HashSet<_> = result
        .subject()
        .comparisons
        .iter()
        .map(|comparison| &comparison.existing)
        .collect();
    let any_version = versions.iter().next()?;
    let name = match versions.len() {
        1 => any_version.name(),
        number => words::count(number, "version"),
    };

    match &any_version.origin {
        Origin::Registry(subject) => Some(format!("{name} of {subject}")),
        _ => Some(name),
    }
}

/// Says what a compatible verdict means.
pub fn describe_summary(summary: Summary) -> &'static str {
    match summary {
        Summary::BrokerRejects => "the broker still rejects it",
        Summary::RegistryRejects => "the registry still rejects it",
        Summary::ConsumerRejected => "only for producers: consumers are refused",
        Summary::RegistryAcceptsAll => {
            "nothing was compared, because the registry accepts everything: set `--strategy`"
        }
        Summary::NothingCompared => "there was nothing to compare",
        Summary::Unchanged => "no declaration has changed",
        Summary::Order(direction, calls) => describe_upgrade_order(direction, calls),
    }
}

/// Says in which order programs can be upgraded. `direction` is the only direction in which the
/// versions are known to be compatible, or `None` if they are in both.
fn describe_upgrade_order(direction: Option<Direction>, calls: Calls) -> &'static str {
    match direction {
        None => match calls {
            Calls::None | Calls::Known => "upgrade in any order",
            Calls::New => "upgrade in any order, but servers first for new methods",
        },
        Some(Direction::Backward) => match calls {
            Calls::None => "upgrade readers first",
            Calls::Known | Calls::New => "upgrade servers first, and other readers first",
        },
        Some(Direction::Forward) => match calls {
            Calls::None => "upgrade writers first",
            Calls::Known => "upgrade clients first, and other writers first",
            Calls::New => "upgrade writers first, but servers before clients call new methods",
        },
    }
}
