//! Markdown for reviewers and release notes, as GitHub and GitLab render it.
//!
//! It always fits into a comment. Whatever may quote the input goes through [`prose`] or [`code`],
//! so that it cannot add markup or mention anyone.

use itertools::Itertools;

use super::text;
use crate::model::{Cell, Level, Origin, Report, Verdict};
use crate::output::audit::admission;
use crate::output::audit::answer::{self, AuditAnswer};
use crate::output::audit::excerpt::{self, AuditExcerpt, AuditRoom, TimelineRow};
use crate::output::audit::history::{AuditedHistory, GridSign, TimelineStep, VerdictSentence};
use crate::output::audit::overview::OverviewTable;
use crate::output::parts::entry::{self, Entry, Severity};
use crate::output::parts::listing::{self, ReportSection};
use crate::output::parts::printer::{Style, escape};
use crate::output::parts::summary::{self, ShownSummaries};
use crate::output::parts::words::{self, Detail};
use crate::source::RepoPaths;
use crate::wording;

/// GitHub takes 65,536 characters. The rest is left to whoever posts the comment.
const MAX_BYTES: usize = 60_000;
/// What is shown of an audit. A wider grid is hard to read.
const AUDIT_ROOM: AuditRoom = AuditRoom {
    outcomes: 5,
    versions: 50,
    changes: 200,
    grid_versions: 25,
    packages: 25,
    package_versions: 6,
};
/// Two spaces at the end of a line keep it from being joined with the next one.
const LINE_BREAK: &str = "  ";

/// Renders the result of a check or an audit.
pub(super) fn render(report: &Report, style: Style, paths: &RepoPaths) -> String {
    let icon = verdict_icon(report.verdict());
    let headline = summary::headline(report);
    let mut comment = MarkdownComment::new(format!("### {icon} protoward: {headline}\n"));

    let mut entries: Vec<Entry<'_>> = entry::errors(report).collect();
    if !report.is_overview {
        // The findings of an audit are listed in its timeline instead.
        let findings = entry::distinct_findings(report).into_iter();
        entries.extend(findings.filter(|entry| !entry.is_in_timeline()));
    }
    let sections = listing::sections(entries, listing::ROOM_FOR_FINDINGS, style);

    if report.is_overview {
        add_overview(&mut comment, report);
        add_finding_tables(&mut comment, &sections, paths);
    } else {
        add_answer(&mut comment, report, style);
        add_summaries(&mut comment, report, style);
        add_finding_tables(&mut comment, &sections, paths);
        add_audit(&mut comment, report, style);
    }

    add_notices_and_hints(&mut comment, report, style);
    add_harmless_changes(&mut comment, &sections);
    comment.finish()
}

/// A text that is built block by block, and leaves out items to stay within [`MAX_BYTES`].
struct MarkdownComment {
    text: String,
    /// How many items had no room.
    left_out: usize,
}

impl MarkdownComment {
    fn new(headline: String) -> Self {
        Self {
            text: headline,
            left_out: 0,
        }
    }

    /// Like [`Self::add_block_with_footer`], for a block that consists only of its items.
    fn add_lines(&mut self, items: impl IntoIterator<Item = String>) {
        self.add_block("", items);
    }

    /// Like [`Self::add_block_with_footer`], for a block that ends with its last item.
    fn add_block(&mut self, header: &str, items: impl IntoIterator<Item = String>) {
        self.add_block_with_footer(header, items, "");
    }

    /// Adds a header, a line for each item, and a footer.
    ///
    /// From the first item that does not fit, the items are only counted as left out. If no item
    /// is added, neither are the header and the footer.
    fn add_block_with_footer(
        &mut self,
        header: &str,
        items: impl IntoIterator<Item = String>,
        footer: &str,
    ) {
        // A third of the free room is left to the blocks that follow.
        let free = MAX_BYTES.saturating_sub(self.text.len() + header.len() + footer.len());
        let room = free * 2 / 3;

        let mut items = items.into_iter().peekable();
        let mut lines = String::new();
        while let Some(item) = items.next_if(|item| lines.len() + item.len() < room) {
            lines += &item;
            lines += "\n";
        }
        self.left_out += items.count();

        if !lines.is_empty() {
            self.text.extend(["\n", header, &lines, footer]);
        }
    }

    /// Returns the text, with a note at its end if items were left out.
    fn finish(self) -> String {
        if self.left_out == 0 {
            return self.text;
        }
        let left_out = words::count(self.left_out, "more item");
        let note = format!("\n{left_out} did not fit; `--format json` has all.\n");
        self.text + &note
    }
}

/// Adds the summary and the table of an audit of many topics or subjects.
fn add_overview(comment: &mut MarkdownComment, report: &Report) {
    let table = OverviewTable::new(report);
    comment.add_lines([prose(&table.summary)]);

    let rows = table
        .rows
        .iter()
        .map(|row| table_row(row.cells.iter().map(|cell| prose(cell))));
    comment.add_block(&table_head(&table.head), rows);
}

/// Adds a line that sums up each outcome that has room.
fn add_summaries(comment: &mut MarkdownComment, report: &Report, style: Style) {
    // The answer of an audit has named the schemas that matter.
    if report.is_audit() && report.outcomes.len() > 1 {
        comment.add_lines([prose(&answer::describe_scope(report))]);
        return;
    }

    let ShownSummaries { summaries, rest } = ShownSummaries::new(report, style);
    let sentences = summaries.iter().map(|(_, summary)| summary.to_string());
    comment.add_lines(
        sentences
            .chain(rest)
            .map(|sentence| prose(&sentence) + LINE_BREAK),
    );
}

/// Adds a table of the errors and warnings, and another one of the accepted findings.
fn add_finding_tables(
    comment: &mut MarkdownComment,
    sections: &[ReportSection<'_>],
    paths: &RepoPaths,
) {
    let head = table_head(&["where", "what happens"]);

    let problem_rows = sections
        .iter()
        .filter(|section| section.first().severity.level() >= Level::Warning)
        .flat_map(|section| section_rows(section, paths));
    comment.add_block(&head, problem_rows);

    let accepted_rows = sections
        .iter()
        .filter(|section| section.first().severity == Severity::Accepted)
        .flat_map(|section| section_rows(section, paths));
    comment.add_block(&format!("#### Accepted\n\n{head}"), accepted_rows);
}

/// Returns a row for each entry of a rule that is shown, and one that counts the others.
fn section_rows(section: &ReportSection<'_>, paths: &RepoPaths) -> Vec<String> {
    let first = section.first();
    let severity = format!(
        "{}{}",
        severity_prefix(first.severity),
        first.severity.word()
    );
    let rule = code(&first.id());

    // The full names of declarations are too long for a table with more columns.
    let row = |entry: &Entry<'_>, what_happens: String| {
        let place = format!("{severity}<br>{}", file_reference(entry, paths));
        table_row([place, what_happens])
    };

    let mut rows = Vec::new();
    for entry in section.in_full() {
        let mut lines = vec![format!("{} ({rule})", prose(entry.message))];
        for Detail { keyword, text } in entry.details() {
            lines.push(format!("**{keyword}:** {}", prose(&text)));
        }
        rows.push(row(entry, lines.join("<br>")));
    }
    for entry in section.in_short() {
        rows.push(row(entry, format!("{} ({rule})", prose(&entry.sentence()))));
    }
    if let Some(rest) = section.describe_rest() {
        rows.push(table_row([severity, format!("{rule}: {}", prose(&rest))]));
    }
    rows
}

/// Returns the name of an entry's file, without directories, and the line if it is known. It is a
/// link if the code host can show that line.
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

/// Adds since which version everything is compatible, and a table of the packages with breaks. For
/// a check, it adds nothing.
fn add_answer(comment: &mut MarkdownComment, report: &Report, style: Style) {
    let Some(answer) = AuditAnswer::new(report) else {
        return;
    };

    comment.add_lines(answer.sentences().iter().map(|sentence| {
        format!(
            "**{}**{}{LINE_BREAK}",
            prose(&sentence.start),
            prose(&sentence.rest)
        )
    }));

    let room = AUDIT_ROOM.in_style(style);
    let rows = answer.rows(room.packages, room.package_versions);
    let lines = rows
        .iter()
        .map(|row| table_row(row.iter().map(|cell| prose(cell))));
    comment.add_block(&table_head(&answer.head()), lines);
    comment.add_lines(answer.describe_omitted(room.packages));
}

/// Adds the sections that only an audit has. For a check, it adds nothing.
fn add_audit(comment: &mut MarkdownComment, report: &Report, style: Style) {
    if !report.is_audit() {
        return;
    }

    let excerpt = AuditExcerpt::in_style(report, AUDIT_ROOM.outcomes, style);
    let room = AUDIT_ROOM.in_style(style).shared_by(excerpt.shown.len());
    for outcome in &excerpt.shown {
        if let Some(history) = AuditedHistory::new(outcome) {
            add_timeline(comment, &history, room);
            add_grid(comment, &history, room);

            let strategies = history.describe_strategies();
            comment.add_block("#### Strategies\n\n", strategies.iter().map(sentence_item));
        }

        let admission = admission::describe(outcome);
        comment.add_block("#### Pulsar\n\n", admission.iter().map(sentence_item));
    }

    comment.add_lines(
        excerpt
            .describe_others()
            .into_iter()
            .map(|line| line + LINE_BREAK),
    );
    let warnings = excerpt.other_warnings().take(room.changes);
    comment.add_lines(warnings.map(|warning| change_item(&warning)));
}

/// Adds a list of the versions with their changes.
fn add_timeline(comment: &mut MarkdownComment, history: &AuditedHistory<'_>, room: AuditRoom) {
    let header = match &history.outcome.root {
        Some(name) => format!("#### Timeline of {}\n\n", code(name)),
        None => "#### Timeline\n\n".to_owned(),
    };

    let rows = excerpt::timeline(history, room);
    comment.add_block(&header, rows.iter().flat_map(timeline_lines));
}

/// Returns the lines of one row of the timeline.
///
/// ```text
/// - ❌ **v3.proto**: 4 changes break v2.proto
///   - ❌&nbsp;`shop.Order.id` changed from int64 to string
///   - and 3 more
/// ```
fn timeline_lines(row: &TimelineRow<'_>) -> Vec<String> {
    let icon = verdict_icon(row.result.verdict);
    let name = prose(&row.name);
    let result = prose(&row.result.to_string());
    let mut lines = vec![format!("- {icon} **{name}**: {result}")];

    for entry in &row.entries {
        lines.push(format!("  {}", change_item(entry)));
    }
    if row.omitted > 0 {
        lines.push(format!("  - and {} more", row.omitted));
    }
    lines
}

/// Returns a finding as an item of a list, after the icon of its severity.
fn change_item(entry: &Entry<'_>) -> String {
    let icon = severity_prefix(entry.severity);
    format!("- {icon}{}", prose(&entry.sentence()))
}

/// Adds a table that shows which of the latest versions can read which others, and its legend.
fn add_grid(comment: &mut MarkdownComment, history: &AuditedHistory<'_>, room: AuditRoom) {
    let first_shown = history.steps.len().saturating_sub(room.grid_versions);

    let mut titles = vec!["writer ↓ reader →".to_owned()];
    for reader in &history.steps[first_shown..] {
        titles.push(reader.number.to_string());
    }
    let header = format!("#### Who can read whom\n\n{}", table_head(&titles));

    let rows = history
        .steps
        .iter()
        .zip(&history.matrix.cells)
        .skip(first_shown)
        .map(|(writer, cells)| grid_row(writer, &cells[first_shown..]));

    let mut legend = Vec::new();
    for sign in history.legend(first_shown) {
        legend.push(format!("{} {}", sign_icon(sign), sign.meaning()));
    }
    if first_shown > 0 {
        legend.push(words::count(first_shown, "older version") + " not shown");
    }
    let footer = format!("\n{}\n", legend.join(" · "));

    comment.add_block_with_footer(&header, rows, &footer);
}

/// Returns the row of a writer in the grid: `| **2** v2.proto | ✅ | ✅ | ❌ |`.
fn grid_row(writer: &TimelineStep<'_>, cells: &[Cell]) -> String {
    let mut row = vec![format!("**{}** {}", writer.number, prose(&writer.name))];
    for cell in cells {
        row.push(sign_icon(GridSign::from_cell(cell)).to_owned());
    }
    table_row(row)
}

/// Returns a sentence as an item of a list, after the icon of its verdict.
fn sentence_item(sentence: &VerdictSentence) -> String {
    let icon = verdict_icon(sentence.verdict);
    format!("- {icon} {}", prose(&sentence.to_string()))
}

/// Adds a block quote with the notices and, for a check, the ways to make it pass.
fn add_notices_and_hints(comment: &mut MarkdownComment, report: &Report, style: Style) {
    let hints = if report.is_audit() {
        Vec::new()
    } else {
        text::hints(report)
    };

    let lines = text::notices(report, style)
        .into_iter()
        .chain(hints)
        .map(|text| format!("> {}{LINE_BREAK}", prose(&text)));
    comment.add_lines(lines);
}

/// Adds a collapsed list of the harmless changes.
fn add_harmless_changes(comment: &mut MarkdownComment, sections: &[ReportSection<'_>]) {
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
        if let Some(rest) = section.describe_rest() {
            items.push(format!(
                "- {}: {}",
                code(&section.first().id()),
                prose(&rest)
            ));
        }
    }

    let count = words::count(total, "harmless change");
    let header = format!("<details><summary>{count}</summary>\n\n");
    comment.add_block_with_footer(&header, items, "\n</details>\n");
}

fn verdict_icon(verdict: Verdict) -> &'static str {
    match verdict {
        Verdict::Compatible => "✅",
        Verdict::Undecided => "❓",
        Verdict::Invalid | Verdict::Incompatible => "❌",
    }
}

/// Returns the icon of a severity with a non-breaking space after it, or nothing if it has none.
fn severity_prefix(severity: Severity) -> &'static str {
    match severity {
        Severity::Invalid | Severity::Error => "❌&nbsp;",
        Severity::Undecided => "❓&nbsp;",
        Severity::Warning => "⚠️&nbsp;",
        Severity::Accepted => "☑️&nbsp;",
        Severity::Info | Severity::Notice => "",
    }
}

fn sign_icon(sign: GridSign) -> &'static str {
    match sign {
        GridSign::Reads => "✅",
        GridSign::Policy => "⚠️",
        GridSign::Calls => "📵",
        GridSign::Breaks => "❌",
        GridSign::Undecided => "❓",
        GridSign::Invalid => "➖",
    }
}

/// Returns the first two lines of a table: the titles, and the rule below them.
fn table_head(titles: &[impl ToString]) -> String {
    let row = table_row(titles.iter().map(ToString::to_string));
    let rule = "|---".repeat(titles.len());
    format!("{row}\n{rule}|\n")
}

/// Returns a row of a table, without a newline. The cells must be Markdown already.
fn table_row(cells: impl IntoIterator<Item = String>) -> String {
    format!("| {} |", cells.into_iter().join(" | "))
}

/// Converts a sentence that may quote the input to Markdown, and shortens it if it is very long.
/// Only its backticks keep their meaning.
fn prose(sentence: &str) -> String {
    let sentence = wording::shorten(sentence.to_owned());

    let mut markdown = String::new();
    for span in words::split_at_backticks(&sentence) {
        if span.is_code {
            markdown += &code(span.text);
        } else {
            markdown += &escape_markup(span.text);
        }
    }
    markdown
}

/// Converts any text to inline code, and shortens it if it is very long.
fn code(text: &str) -> String {
    let text = wording::shorten(text.to_owned());

    // Markdown has no escapes between backticks. Also, a URL just before the opening backtick can
    // take it for a part of the address, and the text is then read as markup. So backticks are only
    // used for a text that has no dangerous characters.
    let is_safe = !text.is_empty() && !text.contains(['`', '|', '<', '\\', '[', '@', '$']);
    if is_safe {
        format!("`{}`", escape(&text))
    } else {
        format!("<code>{}</code>", escape_markup(&text))
    }
}

/// Escapes a text, so that none of it is read as Markdown, as HTML or as a mention of a user.
fn escape_markup(text: &str) -> String {
    let mut escaped = String::new();
    for c in escape(text).chars() {
        match c {
            '<' | '>' | '&' | '|' | '`' => {
                let entity = format!("&#{};", u32::from(c));
                escaped.push_str(&entity);
            }
            // After a letter or digit, as in `order_id`, an underscore cannot start emphasis.
            '_' if escaped.ends_with(char::is_alphanumeric) => escaped.push(c),
            '\\' | '*' | '_' | '[' | ']' | '~' | '$' | '#' => {
                escaped.push('\\');
                escaped.push(c);
            }
            // A zero-width space keeps a name from notifying someone.
            '@' => escaped.push_str("@&#8203;"),
            _ => escaped.push(c),
        }
    }
    escaped
}
