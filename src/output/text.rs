//! Text for people: the findings, how to go on, and a summary. Input errors go to standard error instead.

use std::collections::BTreeMap;

use super::entry::{self, Entry, Kind};
use super::printer::{CYAN, Printer};
use super::{diagnostic, impact, short, summary};
use crate::model::{Level, Profile, Report};
use crate::wording;

/// How many findings in a row are shown in full. The others take one line each, so that a large change stays readable.
const MAX_IN_FULL: usize = 50;
/// More warnings of one rule take one line together.
const MAX_WARNINGS: usize = 5;

pub(super) fn print(out: &mut Printer, report: &Report) {
    let findings = entry::distinct_findings(report);
    print_findings(out, &findings);
    if !out.style.is_quiet() {
        print_notices(out, report);
        print_hints(out, report);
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
        print_harmless(out, findings);
    }
}

pub(super) fn print_harmless(out: &mut Printer, findings: &[Entry<'_>]) {
    print_lines(out, findings.iter().filter(|entry| entry.kind == Kind::Info));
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

/// Prints the ways to make the check pass without changing the schema.
fn print_hints(out: &mut Printer, report: &Report) {
    let standard = report.outcomes.iter().filter(|outcome| outcome.profile == Profile::Standard);
    if standard.flat_map(|outcome| &outcome.findings).any(impact::is_policy) {
        print_aside(out, "help", "`--profile wire` passes changes that affect no value");
        out.end();
    }
    // A broker rejects a change whether or not it is accepted here.
    let without_broker = report.outcomes.iter().filter(|outcome| outcome.broker.is_none());
    if without_broker.flat_map(|outcome| &outcome.findings).any(|it| Kind::of(it) == Kind::Error) {
        let hint = "if a change is intended, accept it in protoward.toml: `-v` prints the entry";
        print_aside(out, "help", hint);
        out.end();
    }
}
