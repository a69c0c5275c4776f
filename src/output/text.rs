//! Text for people: the findings, how to go on, and a summary. Input errors go to standard error instead.

use std::collections::BTreeMap;

use super::entry::{self, Entry, Kind};
use super::printer::{CYAN, Printer};
use super::{diagnostic, impact, short, summary};
use crate::model::{Finding, Level, Outcome, Profile, Report};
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
            print_aside(out, "help", hint);
            out.end();
        }
        summary::print(out, report);
    }
}

pub(super) fn print_findings(out: &mut Printer, findings: &[Entry<'_>]) {
    let failing = findings.iter().filter(|entry| entry.kind.level() == Level::Error);
    if out.style.is_quiet() {
        return print_entries(out, failing);
    }
    print_lines(out, findings.iter().filter(|entry| entry.kind == Kind::Accepted));
    print_entries(out, failing);
    print_warnings(out, findings);
    if out.style.is_verbose() {
        print_lines(out, findings.iter().filter(|entry| entry.kind == Kind::Info));
    }
}

fn print_warnings(out: &mut Printer, findings: &[Entry<'_>]) {
    let mut by_rule: BTreeMap<String, Vec<&Entry<'_>>> = BTreeMap::new();
    for entry in findings.iter().filter(|entry| entry.kind == Kind::Warning) {
        by_rule.entry(entry.id()).or_default().push(entry);
    }
    for (rule, warnings) in by_rule {
        if warnings.len() <= MAX_WARNINGS || out.style.is_verbose() {
            print_entries(out, warnings.into_iter());
            continue;
        }
        let elements = wording::list(warnings.iter().filter_map(|entry| Some(&*entry.finding()?.element)));
        let (word, color) = Kind::Warning.heading();
        out.paint(color, format!("{word}[{rule}]"));
        out.put(format!(": {} warnings, on {elements} (`-v` shows them)", warnings.len())).wrap(2);
        out.end();
    }
}

fn print_entries<'a>(out: &mut Printer, mut entries: impl Iterator<Item = &'a Entry<'a>>) {
    entries.by_ref().take(MAX_IN_FULL).for_each(|entry| diagnostic::print(out, entry));
    print_lines(out, entries);
}

/// Prints a line for each entry and, if there are any, an empty one.
fn print_lines<'a>(out: &mut Printer, entries: impl Iterator<Item = &'a Entry<'a>>) {
    let mut entries = entries.peekable();
    if entries.peek().is_some() {
        entries.for_each(|entry| short::print_line(out, entry));
        out.end();
    }
}

pub(super) fn print_notices(out: &mut Printer, report: &Report) {
    entry::notices(report).for_each(|notice| print_aside(out, "note", notice.message));
}

/// Prints `word: text`.
pub(super) fn print_aside(out: &mut Printer, word: &str, text: &str) {
    out.paint(CYAN, word).put(": ").put(text).wrap(word.len() + ": ".len());
}

/// The ways to make the check pass without changing the schema.
pub(super) fn hints(report: &Report) -> impl Iterator<Item = &'static str> {
    let any = |of: fn(&Outcome) -> bool, is_it: fn(&Finding) -> bool| {
        report.outcomes.iter().filter(|it| of(it)).flat_map(|it| &it.findings).any(is_it)
    };
    let is_policy = any(|it| it.profile == Profile::Standard, impact::is_policy);
    // A broker rejects a change whether or not it is accepted here.
    let can_accept = any(|it| it.broker.is_none(), |it| Kind::of(it) == Kind::Error);
    let accept = if any(|_| true, |it| it.fails() && it.fix.is_some()) {
        "if a change is intended, run `protoward accept --fix --reason TEXT` with the same arguments"
    } else {
        "if a change is intended, run `protoward accept --reason TEXT` with the same arguments"
    };
    let hints = [(is_policy, "`--profile wire` passes changes that affect no value"), (can_accept, accept)];
    hints.into_iter().filter_map(|(applies, hint)| applies.then_some(hint))
}
