//! Sums up the result of each outcome, and of a whole run, in one sentence.

use std::cmp::Reverse;

use foldhash::HashSet;

use super::entry::{self, Entry, Severity};
use super::printer::{Color, Printer, Style};
use super::verdict::VerdictSentence;
use super::{listing, words};
use crate::model::{
    Calls, Direction, Finding, Level, Origin, Outcome, Rejection, Remark, Report, SchemaSize,
    Verdict,
};

/// Prints a line for each outcome that has room. A line with the totals follows if there are
/// several outcomes, or if there is one outcome and an error that does not belong to it.
///
/// ```text
/// orders: 1 breaking change (…). Details: protoward explain TYPE_CHANGED
/// payments: compatible: 2 files, 5 messages (…), 1 warning
/// 2 subjects: 1 incompatible, 1 compatible
/// ```
pub fn print(out: &mut Printer, report: &Report) {
    let ShownSummaries { summaries, omitted } = ShownSummaries::new(report, out.style);
    for (outcome, summary) in summaries {
        summary.paint(out);
        if let Some(rule) = rule_to_explain(outcome) {
            out.put(". Details: protoward explain ").put(rule);
        }
        out.end_line();
    }
    if let Some(omitted) = omitted {
        out.line(omitted);
    }

    let needs_total = match report.outcomes.len() {
        0 => false,
        1 => !report.errors.is_empty(),
        _ => true,
    };
    if needs_total {
        print_total(out, report);
    }
}

/// Returns the id of the rule with the most serious finding that fails the check. Of several such
/// rules, it returns the first in the alphabet.
fn rule_to_explain(outcome: &Outcome) -> Option<&'static str> {
    let worst = outcome
        .findings
        .iter()
        .filter(|finding| finding.fails())
        .min_by_key(|finding| (Severity::from_finding(finding), finding.rule.id))?;
    Some(worst.rule.id)
}

/// The summaries that a report for people has room for.
pub struct ShownSummaries<'a> {
    /// Those of all outcomes or, if there are many, of those with the worst verdicts.
    pub summaries: Vec<(&'a Outcome, VerdictSentence)>,
    /// A sentence that counts the others, if there are any.
    pub omitted: Option<String>,
}

impl<'a> ShownSummaries<'a> {
    pub fn new(report: &'a Report, style: Style) -> Self {
        let mut summaries: Vec<_> = for_each_outcome(report).collect();
        if summaries.len() > listing::MAX_SUMMARIES && !style.is_verbose() {
            summaries.sort_by_key(|(_, summary)| Reverse(summary.verdict));
        }
        let omitted = listing::abridge(&mut summaries, listing::MAX_SUMMARIES, "subject", style);
        Self { summaries, omitted }
    }
}

/// Prints how many outcomes have each verdict, and how many errors belong to no outcome.
///
/// ```text
/// 3 subjects: 1 incompatible, 2 compatible, 1 other error
/// ```
fn print_total(out: &mut Printer, report: &Report) {
    let worst_first = [
        Verdict::Incompatible,
        Verdict::Invalid,
        Verdict::Undecided,
        Verdict::Compatible,
    ];

    let mut totals = Vec::new();
    for verdict in worst_first {
        let number = report
            .outcomes
            .iter()
            .filter(|outcome| outcome.verdict() == verdict)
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

    let other_errors = words::trailing_counts(&[(report.errors.len(), "other error")]);
    out.paint(Color::Bold, words::count(report.outcomes.len(), "subject"))
        .put(": ")
        .put(words::commas(totals))
        .line(other_errors);
}

/// Whether a summary may say in which order programs can be upgraded.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum UpgradeAdvice {
    Shown,
    Withheld,
}

/// Returns each outcome of a report with its summary.
pub fn for_each_outcome(report: &Report) -> impl Iterator<Item = (&Outcome, VerdictSentence)> {
    // A program uses several schemas. So "upgrade in any order" for one schema would mislead if
    // there is an error or a warning anywhere in the report.
    let advice = if report.needs_attention() {
        UpgradeAdvice::Withheld
    } else {
        UpgradeAdvice::Shown
    };
    report
        .outcomes
        .iter()
        .map(move |outcome| (outcome, describe(outcome, advice)))
}

/// Sums up one outcome: its result, what was compared, and what else is worth knowing. The
/// sentence has no period.
///
/// ```text
/// orders: compatible: shop.Order (order.proto compared with main, FULL, wire profile), 1 warning
/// ```
pub fn describe(outcome: &Outcome, advice: UpgradeAdvice) -> VerdictSentence {
    let result = match &outcome.name {
        Some(name) => format!("{name}: {}", describe_result(outcome)),
        None => describe_result(outcome),
    };

    let scope = describe_scope(outcome);
    let excluded_files = outcome.size.unwrap_or_default().excluded;
    let excluded = words::trailing_counts(&[(excluded_files, "excluded file")]);
    let passing = PassingCounts::from_outcome(outcome).describe();
    let fixable = match count_fixable(outcome) {
        0 => String::new(),
        number => format!(", {number} fixable with `--fix`"),
    };
    let remark = match outcome.remark {
        None => String::new(),
        Some(Remark::Order(..)) if advice == UpgradeAdvice::Withheld => String::new(),
        Some(remark) => format!("; {}", describe_remark(remark)),
    };

    VerdictSentence {
        verdict: outcome.verdict(),
        start: result,
        rest: format!(" ({scope}){excluded}{passing}{fixable}{remark}"),
    }
}

/// Returns the result of a whole run in a few words: `2 breaking changes, 1 warning`.
pub fn headline(report: &Report) -> String {
    let entries = entry::distinct_findings(report);
    let findings = entries.iter().filter_map(Entry::finding);
    let rejections = report.outcomes.iter().flat_map(Outcome::rejections);
    let errors = entry::errors(report).count();

    let problems = describe_problems(findings.clone(), rejections, errors);
    let result = problems.as_deref().unwrap_or("compatible");

    // Harmless changes are not worth a place in the headline.
    let noteworthy = findings.filter(|finding| finding.level >= Level::Warning);
    let passing = PassingCounts::new(noteworthy).describe();
    format!("{result}{passing}")
}

/// Says what fails the check of an outcome, or else what is compatible: `1 breaking change in
/// shop.Order`, `compatible: 2 files, 5 messages`.
fn describe_result(outcome: &Outcome) -> String {
    let problems = describe_problems(
        outcome.findings.iter(),
        outcome.rejections(),
        outcome.errors.len(),
    );
    match (problems, &outcome.root) {
        (Some(problems), Some(root)) => format!("{problems} in {root}"),
        (Some(problems), None) => problems,
        (None, Some(root)) => format!("compatible: {root}"),
        (None, None) => match describe_size(outcome.size.unwrap_or_default()) {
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
    let refusals = rejections
        .filter(|rejection| rejection.verdict != Verdict::Compatible)
        .count();

    words::list_counts(&[
        (breaks, "breaking change"),
        (undecided, "undecided finding"),
        (refusals, "refusal"),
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

    /// Counts the passing findings of an outcome, and the harmless changes that it does not list.
    fn from_outcome(outcome: &Outcome) -> Self {
        let mut counts = Self::new(outcome.findings.iter());
        counts.harmless += outcome.unlisted;
        counts
    }

    /// Returns the counts as the continuation of a list: `, 1 accepted break, 2 warnings`.
    pub fn describe(&self) -> String {
        words::trailing_counts(&[
            (self.accepted_breaks, "accepted break"),
            (self.warnings, "warning"),
            (self.accepted_warnings, "accepted warning"),
            (self.harmless, "harmless change"),
        ])
    }
}

/// Counts the findings that are gone after `--fix`.
fn count_fixable(outcome: &Outcome) -> usize {
    outcome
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
        Some(0) => Some("no changed `.proto` files".to_owned()),
        Some(changed) => Some(words::count(changed, "changed file")),
        None => words::list_counts(&[
            (size.files, "file"),
            (size.messages, "message"),
            (size.services, "service"),
        ]),
    }
}

/// Says what was compared, and how: `proto compared with main, FULL, standard profile`.
pub fn describe_scope(outcome: &Outcome) -> String {
    let versions = describe_versions(outcome);
    let strategy = if outcome.is_strategy_of_registry {
        format!("{} from the registry", outcome.strategy)
    } else {
        outcome.strategy.to_string()
    };
    format!("{versions}, {strategy}, {} profile", outcome.profile)
}

/// Says which versions were compared: `proto compared with main` or, in an audit, `4 versions`.
fn describe_versions(outcome: &Outcome) -> String {
    if let Some(matrix) = &outcome.matrix {
        return words::count(matrix.versions.len(), "version");
    }

    let proposed = &outcome.proposed.origin;
    let Some(existing) = describe_existing_versions(outcome) else {
        return proposed.to_string();
    };
    match proposed {
        Origin::Path(path) if path == "." => format!("compared with {existing}"),
        _ => format!("{proposed} compared with {existing}"),
    }
}

/// Names the existing versions that were compared: `main`, `3 versions of pulsar:shop/prod/orders`.
/// Returns `None` if there were none.
fn describe_existing_versions(outcome: &Outcome) -> Option<String> {
    if let Some(commit) = &outcome.compared_with {
        return Some(commit.clone());
    }

    let versions: HashSet<_> = outcome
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
pub fn describe_remark(remark: Remark) -> &'static str {
    match remark {
        Remark::BrokerRejects => "the broker still rejects it",
        Remark::RegistryRejects => "the registry still rejects it",
        Remark::ConsumerRefused => "only for producers: consumers are refused",
        Remark::RegistryAcceptsAll => {
            "nothing was compared, because the registry accepts everything: set `--strategy`"
        }
        Remark::NothingCompared => "there was nothing to compare",
        Remark::Unchanged => "no declaration has changed",
        Remark::Order(direction, calls) => describe_upgrade_order(direction, calls),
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
