//! The result of each outcome in one sentence.

use std::fmt;

use foldhash::HashSet;
use itertools::Itertools;

use super::entry::{self, Kind};
use super::printer::{BOLD, Color, GREEN, MAGENTA, Printer, RED};
use super::words;
use crate::model::{
    Calls, Direction, Finding, Level, Origin, Outcome, Rejection, Remark, Report, SchemaSize,
    Verdict,
};

/// Prints a line for each outcome, and one for all of them if that says more.
pub(super) fn print(out: &mut Printer, report: &Report) {
    for (outcome, Summary { result, rest }) in Summary::all(report) {
        out.paint(color(outcome.verdict()), result).put(rest);
        let failing = outcome.findings.iter().filter(|finding| finding.fails());
        if let Some(finding) = failing.min_by_key(|it| (Kind::of(it), it.rule.id)) {
            out.put(". Details: protoward explain ")
                .put(finding.rule.id);
        }
        out.end_line();
    }
    if report.outcomes.len() > 1 || (!report.outcomes.is_empty() && !report.errors.is_empty()) {
        print_total(out, report);
    }
}

fn print_total(out: &mut Printer, report: &Report) {
    let verdicts = [
        Verdict::Incompatible,
        Verdict::Invalid,
        Verdict::Undecided,
        Verdict::Compatible,
    ];
    let totals = verdicts.into_iter().filter_map(|verdict| {
        let number = report
            .outcomes
            .iter()
            .filter(|outcome| outcome.verdict() == verdict)
            .count();
        let name = if verdict == Verdict::Invalid {
            "with errors"
        } else {
            verdict.name()
        };
        (number > 0).then(|| format!("{number} {name}"))
    });
    out.paint(BOLD, words::count(report.outcomes.len(), "subject"))
        .put(": ")
        .put(words::commas(totals));
    out.line(words::more([(report.errors.len(), "other error")]));
}

pub(super) fn color(verdict: Verdict) -> Color {
    match verdict {
        Verdict::Compatible => GREEN,
        Verdict::Undecided => MAGENTA,
        Verdict::Invalid | Verdict::Incompatible => RED,
    }
}

/// A sentence without a period, in two parts.
pub(super) struct Summary {
    /// `orders: compatible: shop.Order`.
    result: String,
    /// ` (order.proto compared with main, FULL, standard profile), 1 warning`.
    rest: String,
}

impl Summary {
    /// Each outcome with its summary.
    pub(super) fn all(report: &Report) -> impl Iterator<Item = (&Outcome, Self)> {
        let needs_attention = report.needs_attention();
        report
            .outcomes
            .iter()
            .map(move |outcome| (outcome, Self::of(outcome, needs_attention)))
    }

    pub(super) fn of(outcome: &Outcome, needs_attention: bool) -> Self {
        let name = outcome
            .name
            .as_ref()
            .map(|name| format!("{name}: "))
            .unwrap_or_default();
        let problems = problems(
            outcome.findings.iter(),
            outcome.rejections(),
            outcome.errors.len(),
        );
        let files = outcome.size.unwrap_or_default();
        let result = match &outcome.root {
            Some(root) if problems.is_empty() => format!("{name}compatible: {root}"),
            Some(root) => format!("{name}{} in {root}", problems.join(", ")),
            None if problems.is_empty() => format!("{name}compatible{}", size(&files)),
            None => format!("{name}{}", problems.join(", ")),
        };

        let excluded = words::more([(files.excluded, "excluded file")]);
        let passing = passing(outcome.findings.iter(), outcome.unlisted);
        let fixes = outcome.findings.iter().filter_map(|it| it.fix.as_ref());
        let fixable = fixes
            .filter(|it| it.is_complete && entry::is_checked_out(&it.location.file))
            .count();
        let fixable = if fixable == 0 {
            String::new()
        } else {
            format!(", {fixable} fixable with `--fix`")
        };
        let is_true = |it: &Remark| !(needs_attention && matches!(it, Remark::Order(..)));
        let remark = outcome
            .remark
            .filter(is_true)
            .map_or(String::new(), |it| format!("; {}", remark(it)));
        Self {
            result,
            rest: format!(" ({}){excluded}{passing}{fixable}{remark}", scope(outcome)),
        }
    }
}

impl fmt::Display for Summary {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", self.result, self.rest)
    }
}

/// The result of a whole run in a few words: `2 breaking changes, 1 warning`.
pub(super) fn headline(report: &Report) -> String {
    let entries = entry::distinct_findings(report);
    let findings = || entries.iter().filter_map(entry::Entry::finding);
    let rejections = report.outcomes.iter().flat_map(Outcome::rejections);
    let problems = problems(findings(), rejections, entry::errors(report).count());
    let result = if problems.is_empty() {
        "compatible".to_owned()
    } else {
        problems.join(", ")
    };
    result + &passing(findings().filter(|it| it.level >= Level::Warning), 0)
}

/// Counts what fails the check.
fn problems<'a>(
    findings: impl Iterator<Item = &'a Finding>,
    rejections: impl Iterator<Item = &'a Rejection>,
    errors: usize,
) -> Vec<String> {
    let kinds = findings.map(Kind::of).counts();
    let number = |kind| kinds.get(&kind).copied().unwrap_or(0);
    words::counts([
        (number(Kind::Error), "breaking change"),
        (number(Kind::Undecided), "undecided finding"),
        (
            rejections
                .filter(|it| it.verdict != Verdict::Compatible)
                .count(),
            "refusal",
        ),
        (errors, "error"),
    ])
}

/// Counts the findings that do not fail the check: `, 1 accepted break, 2 warnings`.
pub(super) fn passing<'a>(findings: impl Iterator<Item = &'a Finding>, unlisted: usize) -> String {
    let nouns = [
        (Kind::Accepted, Level::Error, "accepted break"),
        (Kind::Warning, Level::Warning, "warning"),
        (Kind::Accepted, Level::Warning, "accepted warning"),
        (Kind::Info, Level::Info, "harmless change"),
    ];
    let unlisted = std::iter::repeat_n((Kind::Info, Level::Info), unlisted);
    let classes: Vec<_> = findings
        .map(|finding| (Kind::of(finding), finding.level))
        .chain(unlisted)
        .collect();
    let number = |class| classes.iter().filter(|it| **it == class).count();
    words::more(nouns.map(|(kind, level, noun)| (number((kind, level)), noun)))
}

/// `: 2 files, 5 messages`, or nothing.
fn size(
    &SchemaSize {
        files,
        messages,
        services,
        unread,
        ..
    }: &SchemaSize,
) -> String {
    let declared = [(messages, "message"), (services, "service")]
        .into_iter()
        .filter(|_| unread == 0);
    let counts = words::counts([(files, "file")].into_iter().chain(declared));
    if counts.is_empty() {
        String::new()
    } else {
        format!(": {}", counts.join(", "))
    }
}

/// What was compared, and how: `proto compared with main, FULL, standard profile`.
pub(super) fn scope(outcome: &Outcome) -> String {
    let what = match &outcome.matrix {
        Some(matrix) => words::count(matrix.versions.len(), "version"),
        None => match (&outcome.proposed.origin, existing(outcome)) {
            (Origin::Path(path), Some(existing)) if path == "." => {
                format!("compared with {existing}")
            }
            (proposed, Some(existing)) => format!("{proposed} compared with {existing}"),
            (proposed, None) => proposed.to_string(),
        },
    };
    let source = if outcome.is_strategy_of_registry {
        " from the registry"
    } else {
        ""
    };
    format!(
        "{what}, {}{source}, {} profile",
        outcome.strategy, outcome.profile
    )
}

/// The existing versions that were compared: `main`, `3 versions`.
fn existing(outcome: &Outcome) -> Option<String> {
    outcome.compared_with.clone().or_else(|| {
        let versions: HashSet<_> = outcome.comparisons.iter().map(|it| &it.existing).collect();
        let any = versions.iter().next()?;
        let name = if versions.len() == 1 {
            any.name()
        } else {
            words::count(versions.len(), "version")
        };
        let Origin::Registry(registry) = &any.origin else {
            return Some(name);
        };
        Some(format!("{name} of {registry}"))
    })
}

pub(super) fn remark(remark: Remark) -> &'static str {
    match remark {
        Remark::BrokerRejects => "the broker still rejects it",
        Remark::RegistryRejects => "the registry still rejects it",
        Remark::RegistryAcceptsAll => {
            "nothing was compared, because the registry accepts everything: set `--strategy`"
        }
        Remark::NothingCompared => "there was nothing to compare",
        Remark::Unchanged => "no declaration has changed",
        Remark::Order(None, Calls::New) => {
            "upgrade in any order, but servers first for new methods"
        }
        Remark::Order(None, _) => "upgrade in any order",
        Remark::Order(Some(Direction::Backward), Calls::None) => "upgrade readers first",
        Remark::Order(Some(Direction::Backward), _) => {
            "upgrade servers first, and other readers first"
        }
        Remark::Order(Some(Direction::Forward), Calls::None) => "upgrade writers first",
        Remark::Order(Some(Direction::Forward), Calls::Known) => {
            "upgrade clients first, and other writers first"
        }
        Remark::Order(Some(Direction::Forward), Calls::New) => {
            "upgrade writers first, but servers before clients call new methods"
        }
    }
}
