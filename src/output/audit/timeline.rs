//! Text for `audit`: what each version changed, the latest errors in full, who can read whom, and
//! the answer.
//!
//! The answer is at the end, because that is what a terminal shows first. Without `--verbose`, all
//! that precedes it has a limit, however long the history is.

use std::cmp::Reverse;

use super::admission;
use super::answer::{self, AuditAnswer};
use super::excerpt::{self, AuditExcerpt, AuditRoom};
use super::history::{AuditedHistory, GridSign, VerdictSentence};
use super::overview;
use crate::model::{Level, Outcome, Report, Verdict};
use crate::output::parts::diagnostic;
use crate::output::parts::entry::{self, Entry};
use crate::output::parts::listing::SEE_VERBOSE;
use crate::output::parts::printer::{Color, HANGING_INDENT, Printer};
use crate::output::parts::summary;
use crate::output::parts::words;
use crate::output::short;
use crate::output::text;

/// What is printed without `--verbose`.
const ROOM: AuditRoom = AuditRoom {
    outcomes: 5,
    versions: 25,
    changes: 40,
    grid_versions: 40,
    packages: 10,
    package_versions: 6,
};
/// How many errors of the timelines are repeated in full without `--verbose`.
const MAX_IN_FULL: usize = 3;
/// How many warnings about schemas without breaks are listed.
const MAX_OTHER_WARNINGS: usize = 5;

/// Prints the result of an audit. With `--quiet`, that is only what fails it.
pub fn print(out: &mut Printer, report: &Report) {
    let findings = entry::distinct_findings(report);
    if out.style.is_quiet() {
        text::print_findings(out, &findings);
        print_refusals(out, report);
        return;
    }

    let excerpt = AuditExcerpt::in_style(report, ROOM.outcomes, out.style);
    let room = ROOM.in_style(out.style).shared_by(excerpt.shown.len());

    let histories: Vec<Option<AuditedHistory<'_>>> = excerpt
        .shown
        .iter()
        .copied()
        .map(AuditedHistory::new)
        .collect();
    for history in histories.iter().flatten() {
        print_timeline(out, history, room);
    }

    print_findings(out, &findings);

    for (outcome, history) in excerpt.shown.iter().zip(&histories) {
        if let Some(history) = history {
            print_grid(out, history, room);
        }
        print_conclusions(out, outcome, history.as_ref());
    }
    print_other_outcomes(out, &excerpt);

    if let Some(answer) = AuditAnswer::new(report) {
        print_answer(out, &answer, room);
    }
    text::print_notices(out, report);
    print_summary(out, report);
}

/// Counts the outcomes that are not shown, and lists their first warnings.
fn print_other_outcomes(out: &mut Printer, excerpt: &AuditExcerpt<'_>) {
    let sentences = excerpt.describe_others();
    if sentences.is_empty() {
        return;
    }

    for sentence in sentences {
        out.put(format!("{sentence} {SEE_VERBOSE}"))
            .wrap(HANGING_INDENT);
    }
    for warning in excerpt.other_warnings().take(MAX_OTHER_WARNINGS) {
        out.put("  ");
        short::print_line(out, &warning);
    }
    out.end_line();
}

/// Prints which packages have the breaks, and since which version everything is compatible.
///
/// ```text
/// package    breaks  in versions
/// shop.beta  3       v7, v5
/// shop       1       v2
///
/// compatible since v7: the last 3 of 9 versions
/// after v2, all breaks are in 1 package: `shop.beta`
/// ```
fn print_answer(out: &mut Printer, answer: &AuditAnswer<'_>, room: AuditRoom) {
    if !answer.parts.is_empty() {
        let head = answer.head();
        let rows = answer.rows(room.packages, room.package_versions);
        let widths = overview::column_widths(&head, &rows);

        overview::print_row(out, &head, &widths, Color::Bold, Color::Bold);
        for row in &rows {
            overview::print_row(out, row, &widths, Color::Plain, Color::Plain);
        }
        if let Some(others) = answer.describe_omitted(room.packages) {
            out.paint(Color::Dim, format!("{others} {SEE_VERBOSE}"))
                .end_line();
        }
        out.end_line();
    }

    for sentence in answer.sentences() {
        print_sentence(out, &sentence);
    }
    out.end_line();
}

/// Prints the totals. Many schemas share one line, because the answer names those with breaks.
fn print_summary(out: &mut Printer, report: &Report) {
    if report.outcomes.len() <= 1 || out.style.is_verbose() {
        summary::print(out, report);
        return;
    }
    out.paint(
        summary::verdict_color(report.verdict()),
        summary::headline(report),
    )
    .line(format!(" ({})", answer::describe_scope(report)));
}

/// Prints the consumers and new versions that Pulsar's broker refuses. Prints nothing for a topic
/// of which it accepts everything.
fn print_refusals(out: &mut Printer, report: &Report) {
    for sentence in report.outcomes.iter().flat_map(admission::describe) {
        if sentence.verdict != Verdict::Compatible {
            print_sentence(out, &sentence);
        }
    }
}

/// Prints a line for each version, and below it a line for each of its changes, as far as there is
/// room.
///
/// ```text
/// v1.proto  first version
/// v2.proto  no new breaks, 1 harmless change
///   info[ADDED]: field `shop.Parcel.grams` was added
/// ```
fn print_timeline(out: &mut Printer, history: &AuditedHistory<'_>, room: AuditRoom) {
    if let Some(root) = &history.outcome.root {
        out.paint(Color::Bold, root).end_line();
    }

    let rows = excerpt::timeline(history, room);
    let name_widths = rows.iter().map(|row| row.name.chars().count());
    let name_width = name_widths.max().unwrap_or(0);

    let mut listed = 0;
    for row in &rows {
        out.paint(
            Color::Bold,
            format!("{}  ", words::pad(&row.name, name_width)),
        );
        print_sentence(out, &row.result);

        for entry in &row.entries {
            out.put("  ");
            short::print_without_position(out, entry);
        }
        if row.omitted > 0 {
            out.paint(Color::Dim, format!("  and {} more", row.omitted))
                .end_line();
        }
        listed += row.entries.len();
    }

    let total = history.outcome.findings.len();
    if listed < total && !out.style.is_verbose() {
        let note = format!("{listed} of {total} changes are listed; `-v` shows all");
        text::print_aside(out, "note", &note);
    }
    out.end_line();
}

/// Prints the findings that follow the timelines.
///
/// A timeline gives a finding one line, so only the latest errors are repeated in full, and with
/// `--verbose` all errors and warnings. Findings that are in no timeline are printed as in a check.
fn print_findings(out: &mut Printer, findings: &[Entry<'_>]) {
    let (mut in_timeline, outside_timeline): (Vec<Entry<'_>>, Vec<Entry<'_>>) =
        findings.iter().partition(|entry| entry.is_in_timeline());

    if out.style.is_verbose() {
        in_timeline.retain(|entry| entry.severity.level() >= Level::Warning);
    } else {
        in_timeline.retain(|entry| entry.severity.level() == Level::Error);
        in_timeline
            .sort_by_cached_key(|entry| (entry.severity, Reverse(answer::position_of(entry))));
        in_timeline.truncate(MAX_IN_FULL);
    }
    for entry in &in_timeline {
        diagnostic::print(out, entry);
    }

    text::print_findings(out, &outside_timeline);
}

/// Prints which strategies a history satisfies and whom the broker refuses, followed by an empty
/// line. Prints nothing if neither is known.
fn print_conclusions(out: &mut Printer, outcome: &Outcome, history: Option<&AuditedHistory<'_>>) {
    let mut sentences = match history {
        Some(history) => history.describe_strategies(),
        None => Vec::new(),
    };
    sentences.extend(admission::describe(outcome));
    if sentences.is_empty() {
        return;
    }

    for sentence in &sentences {
        print_sentence(out, sentence);
    }
    out.end_line();
}

/// Prints a sentence whose start has the color of its verdict, and ends the line.
fn print_sentence(out: &mut Printer, sentence: &VerdictSentence) {
    out.paint(summary::verdict_color(sentence.verdict), &sentence.start)
        .put(&sentence.rest)
        .wrap(HANGING_INDENT);
}

/// Prints who can read whom. The oldest versions are left out if they do not fit.
///
/// ```text
/// rows are writers, columns are readers
///
///             1 2 3
/// 1 v1.proto  . . X
/// 2 v2.proto  . . X
/// 3 v3.proto  . . .
///
/// . can read   X cannot read
/// ```
fn print_grid(out: &mut Printer, history: &AuditedHistory<'_>, room: AuditRoom) {
    if let Some(root) = &history.outcome.root {
        out.paint(Color::Bold, root).put(": ");
    }
    out.put("rows are writers, columns are readers")
        .end_paragraph();

    let layout = GridLayout::new(history, room, out.style.width);
    print_grid_head(out, history, &layout);
    print_grid_rows(out, history, &layout);
    out.end_line();

    print_legend(out, &history.legend(layout.first_shown));
    if layout.first_shown > 0 {
        let older = words::count(layout.first_shown, "older version");
        let note = format!("{older} did not fit; `--format html` has more");
        text::print_aside(out, "note", &note);
    }
    out.end_line();
}

/// The measures of a grid. All widths count characters.
struct GridLayout {
    /// The width of the longest version number.
    number_width: usize,
    /// The width of the longest version name.
    name_width: usize,
    /// The width of what precedes the cells of a row: a number and a name, each with a space.
    label_width: usize,
    /// The index of the oldest version that fits.
    first_shown: usize,
}

impl GridLayout {
    /// A cell is a space and a symbol.
    const CELL_WIDTH: usize = 2;

    /// Fits as many of the latest versions as possible into the room and the terminal, but at
    /// least one.
    fn new(history: &AuditedHistory<'_>, room: AuditRoom, terminal_width: Option<usize>) -> Self {
        let number_width = history
            .steps
            .iter()
            .map(|step| step.number.to_string().len())
            .max()
            .unwrap_or(0);
        let name_width = longest_name_width(history);
        let label_width = number_width + " ".len() + name_width + " ".len();

        let max_columns = match terminal_width {
            Some(width) => (width.saturating_sub(label_width) / Self::CELL_WIDTH).max(1),
            None => usize::MAX,
        };
        Self {
            number_width,
            name_width,
            label_width,
            first_shown: history
                .steps
                .len()
                .saturating_sub(max_columns.min(room.grid_versions)),
        }
    }
}

/// Prints the number of each reader above its column. The digits of a number run from top to
/// bottom, so that columns stay narrow. These are the versions 8 to 11:
///
/// ```text
///     1 1
/// 8 9 0 1
/// ```
fn print_grid_head(out: &mut Printer, history: &AuditedHistory<'_>, layout: &GridLayout) {
    let number_width = layout.number_width;
    let numbers: Vec<String> = history.steps[layout.first_shown..]
        .iter()
        .map(|step| format!("{:number_width$}", step.number))
        .collect();

    for digit in 0..number_width {
        let mut line = " ".repeat(layout.label_width);
        for number in &numbers {
            line += " ";
            line += &number[digit..=digit];
        }
        out.paint(Color::Bold, line.trim_end()).end_line();
    }
}

/// Prints a row for each writer: its number, its name, and a symbol for each reader.
fn print_grid_rows(out: &mut Printer, history: &AuditedHistory<'_>, layout: &GridLayout) {
    let GridLayout {
        number_width,
        name_width,
        first_shown,
        ..
    } = *layout;

    let rows = history.steps.iter().zip(&history.matrix.cells);
    for (writer, cells) in rows.skip(first_shown) {
        out.paint(Color::Bold, format!("{:number_width$}", writer.number))
            .put(format!(" {} ", words::pad(&writer.name, name_width)));
        for cell in &cells[first_shown..] {
            let sign = GridSign::from_cell(cell);
            out.put(" ").paint(sign_color(sign), sign.symbol());
        }
        out.end_line();
    }
}

/// Prints the symbols with their meanings, all on one line.
fn print_legend(out: &mut Printer, signs: &[GridSign]) {
    for (index, &sign) in signs.iter().enumerate() {
        if index > 0 {
            out.put("   ");
        }
        out.paint(sign_color(sign), sign.symbol())
            .put(" ")
            .put(sign.meaning());
    }
    out.end_line();
}

fn sign_color(sign: GridSign) -> Color {
    match sign {
        GridSign::Reads => Color::Green,
        GridSign::Policy => Color::Yellow,
        GridSign::Calls | GridSign::Breaks | GridSign::Invalid => Color::Red,
        GridSign::Undecided => Color::Magenta,
    }
}

/// Returns the number of characters in the longest name of a version.
fn longest_name_width(history: &AuditedHistory<'_>) -> usize {
    history
        .steps
        .iter()
        .map(|step| step.name.chars().count())
        .max()
        .unwrap_or(0)
}
