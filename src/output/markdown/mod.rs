//! Markdown output for code review and release notes on GitHub and GitLab.
//!
//! The output always fits in a comment. All untrusted text goes through [`prose`] or
//! [`markup::code`], so it cannot inject markup or mention users.

pub(super) mod markup;
mod comment;
mod findings;
mod audit;

use comment::MarkdownComment;
use markup::{LINE_BREAK, prose, verdict_icon};

use super::text;
use crate::output::audit::answer;
use crate::output::parts::entry::{self, Entry};
use crate::output::parts::listing::{self, WarningForm};
use crate::output::parts::printer::Style;
use crate::output::parts::summary::{self, ShownSummaries};
use crate::output::parts::view::{AuditLayout, ReportView};
use crate::vfs::RepoPaths;

pub(super) fn render(report: ReportView<'_>, style: Style, paths: &RepoPaths) -> String {
    let icon = verdict_icon(report.verdict());
    let headline = summary::headline(report);
    let mut comment = MarkdownComment::new(format!("### {icon} protoward: {headline}\n"));

    let entries = listed_entries(report);
    let sections = listing::sections(
        entries,
        listing::ROOM_FOR_FINDINGS,
        WarningForm::Full,
        style,
    );
    match report {
        ReportView::Check(_) => {
            add_summaries(&mut comment, report, style);
            findings::add_tables(&mut comment, &sections, paths);
        }
        ReportView::Audit(audit, AuditLayout::Detailed) => {
            audit::add_answer(&mut comment, audit, style);
            add_summaries(&mut comment, report, style);
            findings::add_tables(&mut comment, &sections, paths);
            audit::add_histories(&mut comment, audit, style);
        }
        ReportView::Audit(audit, AuditLayout::Overview) => {
            audit::add_overview(&mut comment, audit);
            findings::add_tables(&mut comment, &sections, paths);
        }
    }

    add_notes_and_hints(&mut comment, report, style);
    findings::add_compatible_changes(&mut comment, &sections);
    comment.finish()
}

/// Returns the input errors and any findings not already covered by an overview or timeline.
fn listed_entries(report: ReportView<'_>) -> Vec<Entry<'_>> {
    let mut entries: Vec<Entry<'_>> = entry::errors(report).collect();
    if !report.is_overview() {
        let findings = entry::distinct_findings(report).into_iter();
        entries.extend(findings.filter(|entry| !entry.is_in_timeline()));
    }
    entries
}

/// Adds a summary line for each result that fits.
fn add_summaries(comment: &mut MarkdownComment, report: ReportView<'_>, style: Style) {
    // Skip the per-schema summaries in an audit, whose conclusion already names the schemas with
    // breaks.
    if let ReportView::Audit(audit, _) = report
        && audit.histories.len() > 1
    {
        comment.add_lines([prose(&answer::describe_scope(audit))]);
        return;
    }

    let ShownSummaries { summaries, omitted } = ShownSummaries::new(report, style);
    let run_findings = summary::describe_run_findings(report);
    let sentences = summaries.iter().map(ToString::to_string);
    comment.add_lines(
        sentences
            .chain(omitted)
            .chain(run_findings.map(|summary| summary.to_string()))
            .map(|sentence| prose(&sentence) + LINE_BREAK),
    );
}

/// Adds a block quote with the notes and, for a check, hints on making it pass.
fn add_notes_and_hints(comment: &mut MarkdownComment, report: ReportView<'_>, style: Style) {
    let hints = match report {
        ReportView::Check(check) => text::hints(check),
        ReportView::Audit(..) => Vec::new(),
    };

    let lines = text::notes(report, style)
        .into_iter()
        .chain(hints)
        .map(|text| format!("> {}{LINE_BREAK}", prose(&text)));
    comment.add_lines(lines);
}
