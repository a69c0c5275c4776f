//! The lines that Pulsar's broker logs when it rejects a schema.
//!
//! The result has only those lines. What else people need to know goes to standard error.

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

/// Prints what the broker's lines leave out: the findings that the broker would not log, the
/// notices and, if there are several topics, a summary of each.
pub(super) fn print_details(out: &mut Printer, report: ReportView<'_>) {
    let mut unlogged = entry::distinct_findings(report);
    unlogged.retain(|entry| {
        entry
            .finding()
            .is_some_and(|finding| finding.newest().broker_line.is_none())
    });
    text::print_findings(out, &unlogged);
    text::print_notes(out, report);

    // The broker's lines do not name their topics.
    if report.results().len() > 1 {
        summary::print(out, report);
    }
}
