//! One line per finding, for editors and `grep`.

use crate::output::parts::printer::Printer;
use crate::output::parts::view::ReportView;
use crate::output::parts::{diagnostic, entry};

/// Prints one line per input error and finding, filtered by verbosity.
pub(super) fn print(out: &mut Printer, report: ReportView<'_>) {
    let entries = entry::errors(report).chain(entry::distinct_findings(report));
    for entry in entries {
        if entry.severity.is_shown(out.style.verbosity) {
            diagnostic::put_line(out, &entry).end_line();
        }
    }
}

pub(super) fn print_notes(out: &mut Printer, report: ReportView<'_>) {
    for note in entry::notes(&report.all_notes()) {
        diagnostic::put_line(out, &note).end_line();
    }
}
