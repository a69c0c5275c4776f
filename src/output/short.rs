//! One line per finding, for editors and `grep`.

use crate::output::parts::entry::{self, Entry};
use crate::output::parts::printer::Printer;
use crate::output::parts::view::ReportView;

/// Prints one line per input error and finding, filtered by verbosity.
pub(super) fn print(out: &mut Printer, report: ReportView<'_>) {
    let entries = entry::errors(report).chain(entry::distinct_findings(report));
    for entry in entries {
        if entry.severity.is_shown(out.style.verbosity) {
            print_line(out, &entry);
        }
    }
}

pub(super) fn print_notes(out: &mut Printer, report: ReportView<'_>) {
    for note in entry::notes(&report.all_notes()) {
        print_line(out, &note);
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

/// Like [`print_line`], but without the position.
pub(super) fn print_without_position(out: &mut Printer, entry: &Entry<'_>) {
    out.paint(entry.severity.color(), entry.heading())
        .put(": ")
        .put(entry.sentence());

    // Include the help text for input errors, because they have no rule page to look up.
    if let (None, Some(help)) = (entry.finding(), entry.help) {
        out.put("; ").put(help);
    }
    out.end_line();
}
