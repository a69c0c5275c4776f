//! Prints an audit's compatibility grid as text, with a row per writer and a column per reader.

use super::excerpt::AuditRoom;
use super::history::{AuditedHistory, GridSign};
use crate::output::parts::printer::{Color, HANGING_INDENT, Printer, UNBREAKABLE};
use crate::output::parts::words;
use crate::output::text;

/// Prints the compatibility grid, omitting the oldest versions if they do not fit.
///
/// ```text
/// rows are writers, columns are readers
///
///             1 2 3
/// 1 v1.proto  . . X
/// 2 v2.proto  . . X
/// 3 v3.proto  . . .
///
/// . compatible   X cannot parse
/// ```
pub(super) fn print(out: &mut Printer, history: &AuditedHistory<'_>, room: AuditRoom) {
    if let Some(root) = &history.result.subject.root {
        out.paint(Color::Bold, root).put(": ");
    }
    out.put("rows are writers, columns are readers")
        .wrap(HANGING_INDENT);
    out.end_line();

    let layout = GridLayout::new(history, room, out.style.width);
    print_head(out, history, &layout);
    print_rows(out, history, &layout);
    out.end_line();

    print_legend(out, &history.legend(layout.first_shown));
    if layout.first_shown > 0 {
        let older = words::count(layout.first_shown, "older version");
        let note = format!("{older} did not fit; `--format html` shows more");
        text::print_aside(out, "note", &note);
    }
    if let Some(note) = history.describe_skipped_pairs() {
        text::print_aside(out, "note", note);
    }
    out.end_line();
}

/// Grid dimensions. All widths are in characters.
struct GridLayout {
    number_width: usize,
    name_width: usize,
    /// The width of a row label: the number and the name, each followed by a space.
    label_width: usize,
    /// The index of the oldest version that fits.
    first_shown: usize,
}

impl GridLayout {
    /// A cell is a space and a symbol.
    const CELL_WIDTH: usize = 2;

    /// Fits as many recent versions as `room` and the terminal width allow, with a minimum of one.
    fn new(history: &AuditedHistory<'_>, room: AuditRoom, terminal_width: Option<usize>) -> Self {
        let mut number_width = 0;
        let mut name_width = 0;
        for step in &history.steps {
            number_width = number_width.max(step.number.to_string().len());
            name_width = name_width.max(history.label(step).chars().count());
        }
        let label_width = number_width + " ".len() + name_width + " ".len();

        let max_columns = match terminal_width {
            Some(width) => (width.saturating_sub(label_width) / Self::CELL_WIDTH).max(1),
            None => usize::MAX,
        };
        let columns = max_columns.min(room.grid_versions);

        Self {
            number_width,
            name_width,
            label_width,
            first_shown: history.steps.len().saturating_sub(columns),
        }
    }
}

/// Prints the number of each reader above its column. Digits are stacked vertically to keep
/// the columns narrow. For versions 8 to 11:
///
/// ```text
///     1 1
/// 8 9 0 1
/// ```
fn print_head(out: &mut Printer, history: &AuditedHistory<'_>, layout: &GridLayout) {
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
fn print_rows(out: &mut Printer, history: &AuditedHistory<'_>, layout: &GridLayout) {
    let GridLayout {
        number_width,
        name_width,
        first_shown,
        ..
    } = *layout;

    let rows = history.steps.iter().zip(&history.matrix.cells);
    for (writer, cells) in rows.skip(first_shown) {
        out.paint(Color::Bold, format!("{:number_width$}", writer.number))
            .put(format!(
                " {} ",
                words::pad(history.label(writer), name_width)
            ));
        for &cell in &cells[first_shown..] {
            let sign = GridSign::from_cell(cell);
            out.put(" ").paint(sign_color(sign), sign.symbol());
        }
        out.end_line();
    }
}

/// Prints the meaning of each sign. Lines break only between two signs.
fn print_legend(out: &mut Printer, signs: &[GridSign]) {
    for (index, &sign) in signs.iter().enumerate() {
        if index > 0 {
            out.put("   ");
        }
        out.paint(sign_color(sign), sign.symbol())
            .put(UNBREAKABLE)
            .put(sign.meaning().replace(' ', UNBREAKABLE));
    }
    out.wrap(0);
}

fn sign_color(sign: GridSign) -> Color {
    match sign {
        GridSign::Compatible => Color::Green,
        GridSign::Policy => Color::Yellow,
        GridSign::Calls
        | GridSign::Rejected
        | GridSign::Loses
        | GridSign::Breaks
        | GridSign::Invalid => Color::Red,
        GridSign::Undecided => Color::Magenta,
    }
}
