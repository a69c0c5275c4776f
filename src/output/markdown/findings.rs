//! The tables of findings and input errors, and the list of compatible changes.

use super::comment::MarkdownComment;
use super::markup::{code, prose, severity_prefix, table_head, table_row};
use crate::model::Origin;
use crate::output::parts::entry::{Entry, Severity};
use crate::output::parts::listing::ReportSection;
use crate::output::parts::words::{self, Detail};
use crate::vfs::RepoPaths;

/// Adds one table for errors and warnings, one for accepted findings, and one for allowed ones.
pub(super) fn add_tables(
    comment: &mut MarkdownComment,
    sections: &[ReportSection<'_>],
    paths: &RepoPaths,
) {
    // Fully qualified names are too long to allow more than two columns.
    let head = table_head(&["where", "what happens"]);

    let problem_rows = sections
        .iter()
        .filter(|section| section.needs_action())
        .flat_map(|section| section_rows(section, paths));
    comment.add_block(&head, problem_rows);

    for (severity, title) in [
        (Severity::Accepted, "Accepted"),
        (Severity::Allowed, "Allowed"),
    ] {
        let rows = sections
            .iter()
            .filter(|section| section.first().severity == severity)
            .flat_map(|section| section_rows(section, paths));
        comment.add_block(&format!("#### {title}\n\n{head}"), rows);
    }
}

/// Returns a row for each shown entry, plus a row summarizing any omitted entries.
fn section_rows(section: &ReportSection<'_>, paths: &RepoPaths) -> Vec<String> {
    let mut rows = Vec::new();
    for entry in section.in_full() {
        let mut lines = vec![with_rule(entry.message, entry)];
        for Detail { keyword, text } in entry.details() {
            lines.push(format!("**{keyword}:** {}", prose(&text)));
        }
        rows.push(entry_row(entry, lines.join("<br>"), paths));
    }
    for entry in section.in_short() {
        rows.push(entry_row(entry, with_rule(&entry.sentence(), entry), paths));
    }
    if let Some(rest) = describe_rest(section) {
        rows.push(table_row([severity_label(section.first().severity), rest]));
    }
    rows
}

/// Returns the row for an entry. `what_happens` must already be Markdown.
fn entry_row(entry: &Entry<'_>, what_happens: String, paths: &RepoPaths) -> String {
    let severity = severity_label(entry.severity);
    let file = file_reference(entry, paths);
    table_row([format!("{severity}<br>{file}"), what_happens])
}

fn severity_label(severity: Severity) -> String {
    format!("{}{}", severity_prefix(severity), severity.word())
}

/// Converts a sentence about an entry to Markdown, and appends the entry's rule in parentheses.
fn with_rule(sentence: &str, entry: &Entry<'_>) -> String {
    format!("{} ({})", prose(sentence), code(&entry.id()))
}

/// Summarizes a section's omitted entries, if any, prefixed with the rule id.
fn describe_rest(section: &ReportSection<'_>) -> Option<String> {
    let rest = section.describe_rest()?;
    let rule = code(&section.first().id());
    Some(format!("{rule}: {}", prose(&rest)))
}

/// Returns an entry's file name and, if known, line number. Links to the line if the code host can
/// display it.
fn file_reference(entry: &Entry<'_>, paths: &RepoPaths) -> String {
    let file = entry.file().map(Origin::to_string).unwrap_or_default();
    let name = prose(file.rsplit('/').next().unwrap_or_default());

    if let Some(path) = entry.annotated_path(paths)
        && let Some(range) = entry.annotated_range()
    {
        let address = paths.address.as_deref().unwrap_or_default();
        let path = words::percent_encode_path(&path);
        let line = range.line;
        return format!("[{name}:{line}]({address}{path}#L{line})");
    }

    match entry.location {
        Some(location) => format!("{name}:{}", location.line),
        None => name,
    }
}

/// Adds a collapsed list of the compatible changes.
pub(super) fn add_compatible_changes(
    comment: &mut MarkdownComment,
    sections: &[ReportSection<'_>],
) {
    let mut total = 0;
    let mut items = Vec::new();
    for section in sections {
        if section.first().severity != Severity::Info {
            continue;
        }
        total += section.entry_count();
        for entry in section.in_short() {
            items.push(format!("- {}", prose(&entry.sentence())));
        }
        if let Some(rest) = describe_rest(section) {
            items.push(format!("- {rest}"));
        }
    }

    let count = words::count(total, "compatible change");
    let header = format!("<details><summary>{count}</summary>\n\n");
    comment.add_block_with_footer(&header, items, "\n</details>\n");
}
