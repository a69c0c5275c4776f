//! Annotations for GitHub Actions: a workflow command for each entry, then a line for each outcome.

use itertools::Itertools;

use super::entry::{self, Entry, Kind};
use super::printer::{Printer, escape};
use super::summary::Summary;
use crate::model::{Level, Report};
use crate::source::RepoPaths;
use crate::wording::cut_utf16;

/// The longest message that GitHub takes, in UTF-16 units.
const MAX_MESSAGE: usize = 4_096;

/// Prints the most serious entries first, since GitHub shows only some of them.
pub(super) fn print(out: &mut Printer, report: &Report, paths: &RepoPaths) {
    let findings = entry::distinct_findings(report)
        .into_iter()
        .filter(|entry| entry.kind != Kind::Info);
    for entry in entry::errors(report)
        .chain(findings)
        .chain(entry::notices(report))
    {
        print_annotation(out, &entry, paths);
    }

    // The last line of a failed step should not say "compatible".
    for (_, summary) in Summary::all(report).sorted_by_cached_key(|(outcome, _)| outcome.verdict())
    {
        // The runner would read a command in the middle of a line, too.
        out.put("protoward: ")
            .line(summary.to_string().replace("##[", "# #["));
    }
}

fn command(level: Level) -> &'static str {
    match level {
        Level::Error => "error",
        Level::Warning => "warning",
        Level::Info | Level::Off => "notice",
    }
}

fn print_annotation(out: &mut Printer, entry: &Entry<'_>, paths: &RepoPaths) {
    out.put(format!("::{} ", command(entry.kind.level())));
    if let Some(path) = entry.path(paths) {
        out.put(format!("file={},", property(&path)));
    }
    if let Some(at) = entry.range() {
        out.put(format!("line={},endLine={},", at.line, at.end_line));
        // GitHub rejects columns if the lines differ. Its end column is the last one that is marked.
        if at.line == at.end_line {
            let end = at.end_column.saturating_sub(1).max(at.column);
            out.put(format!("col={},endColumn={end},", at.column));
        }
    }
    let message = cut_utf16(&entry.lines().join("\n"), MAX_MESSAGE);
    out.line(format!(
        "title=protoward {}::{}",
        entry.id(),
        data(&message)
    ));
}

/// Encodes the message of a command.
fn data(text: &str) -> String {
    text.replace('%', "%25").replace('\n', "%0A")
}

/// Encodes the value of a command's property.
fn property(text: &str) -> String {
    data(&escape(text)).replace(':', "%3A").replace(',', "%2C")
}
