//! One line for each finding, for editors and `grep`.

use super::entry::{self, Entry, Severity};
use super::printer::{Printer, Verbosity};
use crate::model::{Level, Report};

/// Prints a line for each input error, and for each finding that the verbosity asks for.
pub(super) fn print(out: &mut Printer, report: &Report) {
    let entries = entry::errors(report).chain(entry::distinct_findings(report));
    for entry in entries {
        let is_shown = match out.style.verbosity {
            Verbosity::Quiet => entry.severity.level() == Level::Error,
            Verbosity::Normal => entry.severity != Severity::Info,
            Verbosity::Verbose => true,
        };
        if is_shown {
            print_line(out, &entry);
        }
    }
}

/// Prints a line for each notice.
pub(super) fn print_notices(out: &mut Printer, report: &Report) {
    for notice in entry::notices(report) {
        print_line(out, &notice);
    }
}

/// Prints an entry on one line, after its position or input if it has one.
///
/// ```text
/// order.proto:7:3: error[TYPE_CHANGED]: `shop.Order.id` changed from string to int64
/// broken.proto:6:1: error: expected `;`, found `}`; add `;` after `1`
/// ```
pub(super) fn print_line(out: &mut Printer, entry: &Entry<'_>) {
    if let Some(position) = entry.position_or_input() {
        out.put(position).put(": ");
    }
    print_without_position(out, entry);
}

/// Prints what [`print_line`] prints after the position.
pub(super) fn print_without_position(out: &mut Printer, entry: &Entry<'_>) {
    let word = entry.severity.word();
    let color = entry.severity.color();

    if let Some(finding) = entry.finding() {
        out.paint(color, format!("{word}[{}]", finding.rule.id))
            .put(": ")
            .line(entry.sentence());
        return;
    }

    out.paint(color, word).put(": ").put(entry.message);
    // Unlike a rule, an error has no page that says what to do.
    if let Some(help) = entry.help {
        out.put("; ").put(help);
    }
    out.end_line();
}
