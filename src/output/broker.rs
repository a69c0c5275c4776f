//! The lines that Pulsar's broker logs when it rejects a schema.
//!
//! The output contains only these lines. Everything else goes to standard error.

use super::text;
use crate::output::parts::printer::Printer;
use crate::output::parts::view::{ReportView, ResultView};
use crate::output::parts::{entry, summary};

/// Prints the line that the broker would log for each schema that it rejects.
pub(super) fn print(out: &mut Printer, report: ReportView<'_>) {
    for result in report.results().filter_map(ResultView::as_check) {
        if let Some(line) = &result.broker_line {
            out.line(line);
        }
    }
}

/// Prints the information missing from the broker's log: unlogged findings, notes and, for multiple
/// topics, a summary of each.
pub(super) fn print_details(out: &mut Printer, report: ReportView<'_>) {
    let mut unlogged = entry::distinct_findings(report);
    unlogged.retain(|entry| {
        entry
            .finding()
            .is_some_and(|finding| finding.newest().broker_line.is_none())
    });
    text::print_findings(out, &unlogged);
    text::print_notes(out, report);

    // The broker's log lines do not name their topics, so add a summary if there are several.
    if report.results().len() > 1 {
        summary::print(out, report);
    }
}
