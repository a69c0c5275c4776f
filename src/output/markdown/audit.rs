//! Markdown sections specific to audits.

use super::comment::MarkdownComment;
use super::markup::{
    LINE_BREAK, code, prose, prose_row, severity_prefix, table_head, table_row, verdict_icon,
};
use crate::model::{AuditReport, Cell};
use crate::output::audit::answer::AuditAnswer;
use crate::output::audit::excerpt::{self, AuditExcerpt, AuditRoom, TimelineRow};
use crate::output::audit::history::{AuditedHistory, GridSign, TimelineStep};
use crate::output::audit::overview::OverviewTable;
use crate::output::audit::rejected_clients;
use crate::output::parts::entry::Entry;
use crate::output::parts::printer::Style;
use crate::output::parts::verdict::VerdictSentence;
use crate::output::parts::words;

/// The output limits for audits.
const ROOM: AuditRoom = AuditRoom {
    results: 5,
    versions: 50,
    changes: 200,
    lists_allowed: false,
    grid_versions: excerpt::MAX_GRID_VERSIONS,
    packages: 25,
    package_versions: 6,
};

/// Adds the summary and table for an audit of many topics or subjects.
pub(super) fn add_overview(comment: &mut MarkdownComment, report: &AuditReport) {
    let table = OverviewTable::new(report);
    comment.add_lines([prose(&table.summary())]);

    let rows = table.rows.iter().map(|row| prose_row(&row.cells));
    comment.add_block(&table_head(&table.head), rows);
}

/// Adds the audit's conclusion and a table of the packages with breaks.
pub(super) fn add_answer(comment: &mut MarkdownComment, report: &AuditReport, style: Style) {
    let Some(answer) = AuditAnswer::new(report) else {
        return;
    };

    let mut sentences = Vec::new();
    for VerdictSentence { start, rest, .. } in answer.sentences() {
        sentences.push(format!("**{}**{}{LINE_BREAK}", prose(&start), prose(&rest)));
    }
    comment.add_lines(sentences);

    let room = ROOM.unless_verbose(style);
    let rows = answer.rows(room.packages, room.package_versions);
    let lines = rows.iter().map(|row| prose_row(row));
    comment.add_block(&table_head(&answer.head()), lines);
    comment.add_lines(answer.describe_omitted(room.packages));
}

/// Adds the timeline, grid and conclusions of each result that fits, and summarizes the rest.
pub(super) fn add_histories(comment: &mut MarkdownComment, report: &AuditReport, style: Style) {
    let excerpt = AuditExcerpt::in_style(report, ROOM.results, style);
    let room = ROOM.unless_verbose(style).shared_by(excerpt.shown.len());
    for result in &excerpt.shown {
        if let Some(history) = AuditedHistory::new(result) {
            add_timeline(comment, &history, room);
            if history.needs_grid() {
                add_grid(comment, &history, room);
            }

            let strategies = history.describe_strategies();
            comment.add_block("#### Strategies\n\n", strategies.iter().map(sentence_item));
        }

        let rejected_clients = rejected_clients::describe(result);
        comment.add_block(
            "#### Pulsar\n\n",
            rejected_clients.iter().map(sentence_item),
        );
    }

    let others = excerpt.describe_others().into_iter();
    comment.add_lines(others.map(|line| line + LINE_BREAK));
    let warnings = excerpt.other_warnings().take(room.changes);
    comment.add_lines(warnings.map(|warning| change_item(&warning)));
}

/// Adds a list of the versions with their changes.
fn add_timeline(comment: &mut MarkdownComment, history: &AuditedHistory<'_>, room: AuditRoom) {
    let header = match &history.result.subject.root {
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
    let mut lines = vec![if row.result.is_neutral() {
        format!("- **{name}**: {result}")
    } else {
        format!("- {icon} **{name}**: {result}")
    }];

    for entry in &row.entries {
        lines.push(format!("  {}", change_item(entry)));
    }
    if row.omitted > 0 {
        lines.push(format!("  - and {} more", row.omitted));
    }
    lines
}

/// Formats a finding as a list item with a severity icon.
fn change_item(entry: &Entry<'_>) -> String {
    let icon = severity_prefix(entry.severity);
    format!(
        "- {icon}{}",
        prose(&(entry.sentence() + &entry.file_remark()))
    )
}

/// Adds the compatibility grid for the latest versions, with its legend.
fn add_grid(comment: &mut MarkdownComment, history: &AuditedHistory<'_>, room: AuditRoom) {
    let first_shown = history.steps.len().saturating_sub(room.grid_versions);

    let mut titles = vec!["writer ↓ reader →".to_owned()];
    for reader in &history.steps[first_shown..] {
        titles.push(reader.number.to_string());
    }
    let header = format!("#### Compatibility matrix\n\n{}", table_head(&titles));

    let rows = history
        .steps
        .iter()
        .zip(&history.matrix.cells)
        .skip(first_shown)
        .map(|(writer, cells)| grid_row(history, writer, &cells[first_shown..]));

    let footer = format!("\n{}\n", describe_signs(history, first_shown));
    comment.add_block_with_footer(&header, rows, &footer);
}

/// Returns a one-line legend for the grid from version `first_shown` onward.
fn describe_signs(history: &AuditedHistory<'_>, first_shown: usize) -> String {
    let mut items = Vec::new();
    for sign in history.legend(first_shown) {
        items.push(format!("{} {}", sign_icon(sign), sign.meaning()));
    }
    if first_shown > 0 {
        items.push(words::count(first_shown, "older version") + " not shown");
    }
    items.extend(history.describe_skipped_pairs().map(prose));
    items.join(" · ")
}

/// Returns the row of a writer in the grid: `| **2** v2.proto | ✅ | ✅ | ❌ |`.
fn grid_row(
    history: &AuditedHistory<'_>,
    writer: &TimelineStep<'_>,
    cells: &[Option<Cell>],
) -> String {
    let mut row = vec![format!(
        "**{}** {}",
        writer.number,
        prose(history.label(writer))
    )];
    for &cell in cells {
        row.push(sign_icon(GridSign::from_cell(cell)).to_owned());
    }
    table_row(row)
}

/// Formats a sentence as a list item with a verdict icon.
fn sentence_item(sentence: &VerdictSentence) -> String {
    let icon = verdict_icon(sentence.verdict);
    format!("- {icon} {}", prose(&sentence.to_string()))
}

fn sign_icon(sign: GridSign) -> &'static str {
    match sign {
        GridSign::Compatible => "✅",
        GridSign::Policy => "⚠️",
        GridSign::Calls => "📵",
        GridSign::Rejected => "🚫",
        GridSign::Loses => "🔻",
        GridSign::Breaks => "❌",
        GridSign::Undecided => "❓",
        GridSign::Invalid => "➖",
    }
}
