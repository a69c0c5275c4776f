//! One line for each finding, for editors and `grep`: `money.proto:9:3: error[TYPE_CHANGED]: …`.

use super::entry::{self, Entry, Kind};
use super::printer::{Printer, Verbosity};
use super::words;
use crate::model::{Level, Report};

pub(super) fn print(out: &mut Printer, report: &Report) {
    let verbosity = out.style.verbosity;
    let is_shown = |kind: Kind| match verbosity {
        Verbosity::Quiet => kind.level() == Level::Error,
        Verbosity::Normal => kind != Kind::Info,
        Verbosity::Verbose => true,
    };
    let entries = entry::errors(report).chain(entry::distinct_findings(report));
    for entry in entries.filter(|entry| is_shown(entry.kind)) {
        print_line(out, &entry);
    }
}

pub(super) fn print_line(out: &mut Printer, entry: &Entry<'_>) {
    if let Some(place) = entry
        .location
        .map(words::position)
        .or_else(|| Some(entry.input?.to_string()))
    {
        out.put(place).put(": ");
    }
    print_without_place(out, entry);
}

pub(super) fn print_without_place(out: &mut Printer, entry: &Entry<'_>) {
    let (word, color) = entry.kind.heading();
    let Some(finding) = entry.finding() else {
        // Unlike a rule, an error has no page that says what to do.
        let help = entry
            .help
            .map(|help| format!("; {help}"))
            .unwrap_or_default();
        return out
            .paint(color, word)
            .put(": ")
            .put(entry.message)
            .line(help);
    };
    out.paint(color, format!("{word}[{}]", finding.rule.id))
        .put(": ")
        .put(entry.sentence());
    out.end_line();
}
