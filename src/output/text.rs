//! Text for people: the findings, how to go on, and a summary. Input errors go to standard error instead.

use std::collections::BTreeMap;

use itertools::Itertools;

use super::entry::{self, Entry, Kind};
use super::printer::{CYAN, Printer};
use super::{diagnostic, impact, short, summary};
use crate::model::{Comparison, Finding, Level, Outcome, Profile, Report};
use crate::wording;

/// How many findings in a row are shown in full. The others take one line each, so that a large change stays readable.
pub(super) const MAX_IN_FULL: usize = 50;
/// More warnings of one rule take one line together.
const MAX_WARNINGS: usize = 5;

pub(super) fn print(out: &mut Printer, report: &Report) {
    let findings = entry::distinct_findings(report);
    print_findings(out, &findings);
    if !out.style.is_quiet() {
        print_notices(out, report);
        for hint in hints(report) {
            print_aside(out, "help", &hint);
            out.end_line();
        }
        summary::print(out, report);
    }
}

pub(super) fn print_findings(out: &mut Printer, findings: &[Entry<'_>]) {
    let failing = findings
        .iter()
        .filter(|entry| entry.kind.level() == Level::Error);
    if out.style.is_quiet() {
        return print_entries(out, failing);
    }
    print_lines(
        out,
        findings.iter().filter(|entry| entry.kind == Kind::Accepted),
    );
    print_entries(out, failing);
    print_warnings(out, findings);
    if out.style.is_verbose() {
        print_lines(
            out,
            findings.iter().filter(|entry| entry.kind == Kind::Info),
        );
    }
}

fn print_warnings(out: &mut Printer, findings: &[Entry<'_>]) {
    let by_rule = findings
        .iter()
        .filter(|entry| entry.kind == Kind::Warning)
        .into_group_map_by(|it| it.id());
    for (rule, warnings) in BTreeMap::from_iter(by_rule) {
        if warnings.len() <= MAX_WARNINGS || out.style.is_verbose() {
            print_entries(out, warnings.into_iter());
            continue;
        }
        let elements = wording::list(
            warnings
                .iter()
                .filter_map(|entry| Some(&*entry.finding()?.element)),
        );
        let (word, color) = Kind::Warning.heading();
        out.paint(color, format!("{word}[{rule}]"));
        out.put(format!(
            ": {} warnings, on {elements} (`-v` shows them)",
            warnings.len()
        ))
        .wrap(2);
        out.end_line();
    }
}

fn print_entries<'a>(out: &mut Printer, mut entries: impl Iterator<Item = &'a Entry<'a>>) {
    entries
        .by_ref()
        .take(MAX_IN_FULL)
        .for_each(|entry| diagnostic::print(out, entry));
    print_lines(out, entries);
}

/// Prints a line for each entry and, if there are any, an empty one.
fn print_lines<'a>(out: &mut Printer, entries: impl Iterator<Item = &'a Entry<'a>>) {
    let mut entries = entries.peekable();
    if entries.peek().is_some() {
        entries.for_each(|entry| short::print_line(out, entry));
        out.end_line();
    }
}

pub(super) fn print_notices(out: &mut Printer, report: &Report) {
    entry::notices(report).for_each(|notice| print_aside(out, "note", notice.message));
}

/// Prints `word: text`.
pub(super) fn print_aside(out: &mut Printer, word: &str, text: &str) {
    out.paint(CYAN, word)
        .put(": ")
        .put(text)
        .wrap(word.len() + ": ".len());
}

/// The ways to make the check pass without changing the schema.
pub(super) fn hints(report: &Report) -> impl Iterator<Item = String> {
    let any = |of: fn(&Outcome) -> bool, is_it: fn(&Finding) -> bool| {
        report
            .outcomes
            .iter()
            .filter(|it| of(it))
            .flat_map(|it| &it.findings)
            .any(is_it)
    };
    let is_policy = any(|it| it.profile == Profile::Standard, impact::is_policy);
    // A broker rejects a change whether or not it is accepted here.
    let can_accept = any(|it| it.broker.is_none(), |it| Kind::of(it) == Kind::Error);
    let fix = if any(|_| true, |it| it.fails() && it.fix.is_some()) {
        " --fix"
    } else {
        ""
    };
    let accept = format!(
        "if a change is intended, run `protoward accept{fix} --reason TEXT` with the same arguments"
    );
    let policy = "`--profile wire` passes changes that affect no value".to_owned();
    is_policy
        .then_some(policy)
        .into_iter()
        .chain(can_accept.then_some(accept))
}

/// Prints what was read, and the result of each comparison. Those of an audit are in its grid instead.
pub(super) fn print_log(out: &mut Printer, report: &Report) {
    report.log.iter().for_each(|line| out.line(line));
    let checks = report
        .outcomes
        .iter()
        .filter(|outcome| outcome.matrix.is_none());
    checks
        .flat_map(|outcome| &outcome.comparisons)
        .for_each(|it| print_comparison(out, it));
}

fn print_comparison(out: &mut Printer, comparison: &Comparison) {
    let component = comparison
        .component
        .map(|it| format!(" ({it})"))
        .unwrap_or_default();
    let (existing, direction) = (comparison.existing.name(), comparison.direction);
    out.put(format!(
        "compared with {existing}{component}, {direction}: "
    ));
    let verdict = comparison.verdict.name();
    match comparison.work {
        _ if comparison.identical => out.line("identical, nothing to compare"),
        Some(work) => out.line(format!("{verdict}, work {} of {}", work.total, work.limit)),
        None => out.line(verdict),
    }
}
