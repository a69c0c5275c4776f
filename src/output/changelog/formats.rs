//! Prints a changelog as text, Markdown or JSON.

use itertools::Itertools;
use serde::Serialize;

use super::entries::{ChangelogLine, entries};
use super::item::Section;
use crate::model::{CheckReport, Choice, Level};
use crate::output::json;
use crate::output::markdown::markup::plain_prose;
use crate::output::parts::document::{self, array, object};
use crate::output::parts::printer::{Color, Printer, Style};
use crate::output::parts::view::ReportView;
use crate::output::parts::words::{pad, split_at_backticks};

const FORMAT_VERSION: u32 = 1;

/// The maximum width of the name column. Longer names overflow it.
const MAX_NAME_WIDTH: usize = 76;

/// The output formats of `diff`.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, strum::Display, strum::VariantArray, strum::EnumMessage,
)]
#[strum(serialize_all = "kebab-case")]
pub enum ChangelogFormat {
    Text,
    Markdown,
    Json,
}

impl Choice for ChangelogFormat {}

/// Renders a report as a changelog. Errors and notes are included only in JSON.
pub fn render(report: &CheckReport, format: ChangelogFormat, style: Style) -> String {
    let entries = entries(report, style.verbosity);
    match (format, &entries[..]) {
        (ChangelogFormat::Json, _) => render_json(report, &entries),
        (_, []) if report.all_errors().next().is_some() => String::new(),
        (ChangelogFormat::Text, []) => style.render(|out| out.line(empty_message(report))),
        (ChangelogFormat::Text, _) => style.render(|out| print_text(out, &entries)),
        (ChangelogFormat::Markdown, []) => plain_prose(&empty_message(report)) + "\n",
        (ChangelogFormat::Markdown, _) => style.render(|out| print_markdown(out, &entries)),
    }
}

fn baselines(report: &CheckReport) -> Vec<String> {
    let comparisons = report
        .subjects
        .iter()
        .flat_map(|result| &result.subject.comparisons);
    comparisons
        .map(|comparison| comparison.existing.name())
        .unique()
        .collect()
}

fn empty_message(report: &CheckReport) -> String {
    match &baselines(report)[..] {
        [] => "no earlier version to compare with".to_owned(),
        names => format!("no schema changes since {}", names.join(", ")),
    }
}

fn print_text(out: &mut Printer, entries: &[ChangelogLine<'_>]) {
    let widths = entries.iter().map(|entry| entry.name.chars().count());
    let limit = out
        .style
        .width
        .map_or(MAX_NAME_WIDTH, |columns| MAX_NAME_WIDTH.min(columns / 2));
    let width = widths.filter(|width| *width <= limit).max().unwrap_or(0);

    for (section, entries) in &entries.iter().chunk_by(|entry| entry.section) {
        out.paint(color(section), section.to_string()).end_line();
        for entry in entries {
            let details = split_at_backticks(&details(entry))
                .map(|span| span.text)
                .join("");
            out.put(format!("  {}  {details}", pad(&entry.name, width)).trim_end())
                .wrap(width + 4);
        }
    }
}

fn color(section: Section) -> Color {
    match section {
        Section::Breaking => Color::Red,
        Section::NotCompared => Color::Magenta,
        Section::Removed | Section::Deprecated => Color::Yellow,
        Section::Added => Color::Green,
        Section::Other => Color::Bold,
    }
}

fn print_markdown(out: &mut Printer, entries: &[ChangelogLine<'_>]) {
    let sections = entries.iter().chunk_by(|entry| entry.section);
    for (index, (section, entries)) in sections.into_iter().enumerate() {
        if index > 0 {
            out.end_line();
        }
        out.put(format!("### {section}")).end_paragraph();
        for entry in entries {
            let details = plain_prose(&details(entry));
            let separator = if details.is_empty() { "" } else { ": " };
            let name = plain_prose(&format!("- `{}`", entry.name));
            out.line(format!("{name}{separator}{details}"));
        }
    }
}

/// Returns the text after the name of an entry.
fn details(entry: &ChangelogLine<'_>) -> String {
    let description = &entry.description;
    match entry.accepted() {
        Some(reason) if entry.is_in_accept_file() => format!("{description} (accepted: {reason})"),
        Some(reason) => format!("{description} (allowed: {reason})"),
        None if entry.section == Section::Other && entry.level() == Level::Warning => {
            format!("{description} (warning)")
        }
        None => description.clone(),
    }
}

fn render_json(report: &CheckReport, entries: &[ChangelogLine<'_>]) -> String {
    document::to_string(&object! {
        format_version: FORMAT_VERSION,
        tool: json::tool(),
        baselines: baselines(report),
        entries: array(entries, entry_json),
        notes: ReportView::Check(report).all_notes(),
        input_errors: report.all_errors().map(json::error).collect_vec(),
    })
}

fn entry_json(entry: &ChangelogLine<'_>) -> impl Serialize {
    object! {
        section: entry.section,
        name: &entry.name,
        description: &entry.description,
        accepted: entry.accepted(),
        findings: array(&entry.items, |item| object! {
            rule: item.finding.rule.id,
            level: item.finding.level.to_string(),
            element: &item.finding.element,
            changes: array(&item.finding.changes, json::change),
            location: item.finding.location.as_ref().map(json::location),
        }),
    }
}
