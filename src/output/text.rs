//! Text for people: the findings, how to go on, and a summary.
//!
//! Input errors are not part of it. They go to standard error instead.

use std::collections::BTreeMap;

use super::entry::{self, Entry, Severity};
use super::printer::{CYAN, HANGING_INDENT, Printer};
use super::{diagnostic, impact, short, summary};
use crate::model::{Comparison, Level, Profile, Report};
use crate::wording;

/// How many findings in a row are shown in full. The others take one line each, so that a large
/// change stays readable.
pub(super) const MAX_IN_FULL: usize = 50;
/// If a rule has more warnings than this, they take one line together.
const MAX_WARNINGS_PER_RULE: usize = 5;

/// Prints the result of a check. With `--quiet`, that is only the findings that fail it.
pub(super) fn print(out: &mut Printer, report: &Report) {
    print_findings(out, &entry::distinct_findings(report));
    if out.style.is_quiet() {
        return;
    }

    print_notices(out, report);
    for hint in hints(report) {
        print_aside(out, "help", &hint);
        out.end_line();
    }
    summary::print(out, report);
}

/// Prints the accepted findings, those that fail the check, the warnings and the harmless changes,
/// as far as the verbosity asks for them.
pub(super) fn print_findings(out: &mut Printer, findings: &[Entry<'_>]) {
    let failing = findings
        .iter()
        .filter(|entry| entry.severity.level() == Level::Error);
    if out.style.is_quiet() {
        print_in_full(out, failing);
        return;
    }

    print_in_short(out, with_severity(findings, Severity::Accepted));
    print_in_full(out, failing);
    print_warnings(out, findings);
    if out.style.is_verbose() {
        print_in_short(out, with_severity(findings, Severity::Info));
    }
}

fn with_severity<'a>(
    entries: &'a [Entry<'a>],
    severity: Severity,
) -> impl Iterator<Item = &'a Entry<'a>> {
    entries
        .iter()
        .filter(move |entry| entry.severity == severity)
}

/// Prints the warnings among the findings, rule by rule. Without `--verbose`, a rule with many
/// warnings takes only one line.
fn print_warnings(out: &mut Printer, findings: &[Entry<'_>]) {
    let mut warnings_by_rule: BTreeMap<String, Vec<&Entry<'_>>> = BTreeMap::new();
    for warning in with_severity(findings, Severity::Warning) {
        warnings_by_rule
            .entry(warning.id())
            .or_default()
            .push(warning);
    }

    for (rule, warnings) in warnings_by_rule {
        if warnings.len() <= MAX_WARNINGS_PER_RULE || out.style.is_verbose() {
            print_in_full(out, warnings.into_iter());
        } else {
            print_collapsed_warnings(out, &rule, &warnings);
        }
    }
}

/// Prints all warnings of one rule as a single sentence, followed by an empty line.
///
/// ```text
/// warning[NOT_RESERVED]: 12 warnings, on `shop.Order.a`, … and 4 more (`-v` shows them)
/// ```
fn print_collapsed_warnings(out: &mut Printer, rule: &str, warnings: &[&Entry<'_>]) {
    let number = warnings.len();
    let findings = warnings.iter().filter_map(|warning| warning.finding());
    let elements = wording::list(findings.map(|finding| &finding.element));

    let heading = format!("{}[{rule}]", Severity::Warning.word());
    let message = format!("{number} warnings, on {elements} (`-v` shows them)");
    out.paint(Severity::Warning.color(), heading)
        .put(": ")
        .put(message)
        .wrap(HANGING_INDENT);
    out.end_line();
}

/// Prints the first [`MAX_IN_FULL`] entries in full, and one line for each entry after those.
fn print_in_full<'a>(out: &mut Printer, mut entries: impl Iterator<Item = &'a Entry<'a>>) {
    for entry in entries.by_ref().take(MAX_IN_FULL) {
        diagnostic::print(out, entry);
    }
    print_in_short(out, entries);
}

/// Prints a line for each entry, followed by an empty line. Prints nothing if there is no entry.
fn print_in_short<'a>(out: &mut Printer, entries: impl Iterator<Item = &'a Entry<'a>>) {
    let mut entries = entries.peekable();
    if entries.peek().is_none() {
        return;
    }

    for entry in entries {
        short::print_line(out, entry);
    }
    out.end_line();
}

/// Prints each notice of the run after `note: `.
pub(super) fn print_notices(out: &mut Printer, report: &Report) {
    for notice in entry::notices(report) {
        print_aside(out, "note", notice.message);
    }
}

/// Prints `keyword: text`. If that needs several lines, they all start where the text does.
pub(super) fn print_aside(out: &mut Printer, keyword: &str, text: &str) {
    let indent = keyword.len() + ": ".len();
    out.paint(CYAN, keyword).put(": ").put(text).wrap(indent);
}

/// Returns the ways to make the check pass without changing the schema, a sentence for each.
pub(super) fn hints(report: &Report) -> Vec<String> {
    let mut hints = Vec::new();

    let wire_profile_helps = report
        .outcomes
        .iter()
        .filter(|outcome| outcome.profile == Profile::Standard)
        .flat_map(|outcome| &outcome.findings)
        .any(impact::is_policy);
    if wire_profile_helps {
        hints.push("`--profile wire` passes changes that affect no value".to_owned());
    }

    // `protoward accept` is no way out for a Pulsar topic, whose broker still rejects the change.
    let accepting_helps = report
        .outcomes
        .iter()
        .filter(|outcome| outcome.broker.is_none())
        .flat_map(|outcome| &outcome.findings)
        .any(|finding| Severity::from_finding(finding) == Severity::Error);
    if accepting_helps {
        let has_fix = report
            .findings()
            .any(|finding| finding.fails() && finding.fix.is_some());
        let fix_option = if has_fix { " --fix" } else { "" };
        hints.push(format!(
            "if a change is intended, run `protoward accept{fix_option} --reason TEXT` \
             with the same arguments"
        ));
    }

    hints
}

/// Prints what was read, and the result of each comparison.
pub(super) fn print_log(out: &mut Printer, report: &Report) {
    for line in &report.log {
        out.line(line);
    }

    for outcome in &report.outcomes {
        // The comparisons of an audit are in its grid instead.
        if outcome.matrix.is_some() {
            continue;
        }
        for comparison in &outcome.comparisons {
            print_comparison(out, comparison);
        }
    }
}

/// Prints the result of one comparison.
///
/// ```text
/// compared with v1.proto, BACKWARD: compatible
/// compared with version 3 (key), FORWARD: identical, nothing to compare
/// ```
fn print_comparison(out: &mut Printer, comparison: &Comparison) {
    out.put("compared with ").put(comparison.existing.name());
    if let Some(component) = comparison.component {
        out.put(format!(" ({component})"));
    }
    out.put(format!(", {}: ", comparison.direction));

    if comparison.identical {
        out.line("identical, nothing to compare");
        return;
    }

    out.put(comparison.verdict.name());
    if let Some(work) = comparison.work {
        out.put(format!(", work {} of {}", work.total, work.limit));
    }
    out.end_line();
}
