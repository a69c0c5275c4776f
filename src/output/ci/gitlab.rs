//! GitLab's code quality report, an array of issues. Merge requests display the new issues.

use serde::Serialize;

use super::tracking::{self, TrackedEntry};
use crate::output::parts::document::{self, array, object};
use crate::output::parts::entry::{Entry, Severity};
use crate::output::parts::printer::escape;
use crate::output::parts::view::ReportView;
use crate::vfs::RepoPaths;

/// Renders a report as JSON, with an issue for each entry except compatible changes.
pub fn render(report: ReportView<'_>, paths: &RepoPaths) -> String {
    let notes = report.all_notes();
    let entries = tracking::tracked_entries(report, &notes);
    let issues = array(&entries, |tracked| issue(tracked, paths));
    document::to_string(&issues)
}

fn issue(tracked: &TrackedEntry<'_>, paths: &RepoPaths) -> impl Serialize {
    let TrackedEntry { entry, fingerprint } = tracked;

    let message = escape(entry.message);
    let description = match entry.accepted_reason() {
        Some(reason) => format!("{message} ({})", escape(&reason)),
        None => message.into_owned(),
    };
    let (first_line, last_line) = match entry.annotated_range() {
        Some(range) => (range.line, range.end_line),
        // Attach file-level issues to the first line.
        None => (1, 1),
    };

    object! {
        description: description,
        check_name: entry.id(),
        fingerprint: fingerprint,
        severity: severity_name(entry.severity),
        location: object! {
            path: issue_path(entry, paths),
            lines: object! { begin: first_line, end: last_line },
        },
    }
}

/// Returns the path of an issue. GitLab ignores issues without a path, so this falls back to the
/// input name and then to `.`.
fn issue_path(entry: &Entry<'_>, paths: &RepoPaths) -> String {
    if let Some(path) = entry.nearest_path(paths) {
        return path;
    }
    match entry.input {
        Some(input) => input.to_string(),
        None => ".".to_owned(),
    }
}

fn severity_name(severity: Severity) -> &'static str {
    match severity {
        Severity::Invalid => "blocker",
        Severity::Error | Severity::Undecided => "critical",
        Severity::Warning => "minor",
        Severity::Accepted | Severity::Allowed | Severity::Info | Severity::Note => "info",
    }
}
