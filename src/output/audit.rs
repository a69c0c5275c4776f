//! Text for `audit`: what each version changed, the errors in full, who can read whom, and the
//! strategies that the history satisfies.

use super::entry::{self, Entry};
use super::history::{AuditedHistory, GridSign, VerdictSentence};
use super::printer::{BOLD, Color, GREEN, HANGING_INDENT, MAGENTA, Printer, RED, YELLOW};
use super::{admission, diagnostic, short, summary, text, words};
use crate::model::{Level, Outcome, Report, Verdict};

/// Prints the result of an audit. With `--quiet`, that is only what fails it.
pub(super) fn print(out: &mut Printer, report: &Report) {
    let findings = entry::distinct_findings(report);
    if out.style.is_quiet() {
        text::print_findings(out, &findings);
        print_refusals(out, report);
        return;
    }

    let histories: Vec<Option<AuditedHistory<'_>>> =
        report.outcomes.iter().map(AuditedHistory::new).collect();
    for history in histories.iter().flatten() {
        print_timeline(out, history);
    }

    print_findings(out, &findings);

    for (outcome, history) in report.outcomes.iter().zip(&histories) {
        if let Some(history) = history {
            print_grid(out, history);
        }
        print_conclusions(out, outcome, history.as_ref());
    }

    text::print_notices(out, report);
    summary::print(out, report);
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

/// Prints a line for each version, and below it a line for each of its changes.
///
/// ```text
/// v1.proto  first version
/// v2.proto  no new breaks, 1 harmless change
///   info[ADDED]: field `shop.Parcel.grams` was added
/// ```
fn print_timeline(out: &mut Printer, history: &AuditedHistory<'_>) {
    if let Some(root) = &history.outcome.root {
        out.paint(BOLD, root).end_line();
    }

    let name_width = longest_name_width(history);
    for step in &history.steps {
        out.paint(BOLD, format!("{}  ", words::pad(&step.name, name_width)));
        print_sentence(out, &step.result);

        for entry in &step.entries {
            out.put("  ");
            short::print_without_position(out, entry);
        }
    }
    out.end_line();
}

/// Prints the findings that follow the timelines.
///
/// A timeline has given each of its findings one line, so only errors are repeated in full, and
/// with `--verbose` also warnings. Findings that are in no timeline are printed as in a check.
fn print_findings(out: &mut Printer, findings: &[Entry<'_>]) {
    let (in_timeline, outside_timeline): (Vec<Entry<'_>>, Vec<Entry<'_>>) =
        findings.iter().partition(|entry| entry.is_in_timeline());

    let lowest_level = if out.style.is_verbose() {
        Level::Warning
    } else {
        Level::Error
    };
    let serious = in_timeline
        .iter()
        .filter(|entry| entry.severity.level() >= lowest_level);
    for entry in serious.take(50) {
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
fn print_grid(out: &mut Printer, history: &AuditedHistory<'_>) {
    if let Some(root) = &history.outcome.root {
        out.paint(BOLD, root).put(": ");
    }
    out.put("rows are writers, columns are readers")
        .end_paragraph();

    let layout = GridLayout::new(history, out.style.width);
    print_grid_head(out, history, &layout);
    print_grid_rows(out, history, &layout);
    out.end_line();

    print_legend(out, &history.legend(layout.first_shown));
    if layout.first_shown > 0 {
        let older = words::count(layout.first_shown, "older version");
        let note = format!("{older} did not fit; `--format json` has all");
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

    /// Fits as many of the latest versions into the terminal as possible, but at least one.
    fn new(history: &AuditedHistory<'_>, terminal_width: Option<usize>) -> Self {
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
            first_shown: history.steps.len().saturating_sub(max_columns),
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
        out.paint(BOLD, line.trim_end()).end_line();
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
        out.paint(BOLD, format!("{:number_width$}", writer.number))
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
        GridSign::Reads => GREEN,
        GridSign::Policy => YELLOW,
        GridSign::Breaks | GridSign::Invalid => RED,
        GridSign::Undecided => MAGENTA,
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
