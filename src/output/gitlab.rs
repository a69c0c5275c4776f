//! GitLab's code quality report: an array of issues. A merge request shows the new ones.

use serde::Serialize;

use super::document::{self, array, object};
use super::entry::{self, Entry, Kind};
use super::printer::escape;
use crate::model::Report;
use crate::source::RepoPaths;

pub(super) fn render(report: &Report, paths: &RepoPaths) -> String {
    let entries = entry::with_fingerprints(report);
    document::to_string(&array(&entries, |(entry, fingerprint)| {
        issue(entry, fingerprint, paths)
    }))
}

fn issue(entry: &Entry<'_>, fingerprint: &str, paths: &RepoPaths) -> impl Serialize {
    let accepted = entry
        .accepted()
        .map(|reason| format!(" (accepted: {reason})"))
        .unwrap_or_default();
    // GitLab ignores issues without a path.
    let path = entry
        .path(paths)
        .or_else(|| Some(entry.input?.to_string()))
        .unwrap_or_else(|| ".".to_owned());
    let (begin, end) = entry.range().map_or((1, 1), |at| (at.line, at.end_line));
    object! {
        description: format!("{}{}", escape(entry.message), escape(&accepted)),
        check_name: entry.id(),
        fingerprint: fingerprint,
        severity: severity(entry.kind),
        location: object! { path: path, lines: object! { begin: begin, end: end } },
    }
}

fn severity(kind: Kind) -> &'static str {
    match kind {
        Kind::Invalid => "blocker",
        Kind::Error | Kind::Undecided => "critical",
        Kind::Warning => "minor",
        Kind::Accepted | Kind::Info | Kind::Notice => "info",
    }
}
