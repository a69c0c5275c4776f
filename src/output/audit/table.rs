//! Prints tables as text, in columns that are as wide as their longest cells.

use itertools::Itertools;

use crate::output::parts::printer::{Color, Printer};
use crate::output::parts::words;

/// What stands between two columns.
const GAP: &str = "  ";

/// The columns of a table.
pub(super) struct TableLayout<'a> {
    titles: &'a [String],
    /// The number of characters in the longest cell or title of each column.
    widths: Vec<usize>,
}

impl<'a> TableLayout<'a> {
    /// Makes the columns wide enough for their titles and for the cells of all rows.
    pub(super) fn new(
        titles: &'a [String],
        rows: impl IntoIterator<Item = &'a Vec<String>>,
    ) -> Self {
        let mut widths: Vec<usize> = titles.iter().map(|title| title.chars().count()).collect();
        for row in rows {
            for (width, cell) in widths.iter_mut().zip(row) {
                *width = cell.chars().count().max(*width);
            }
        }
        Self { titles, widths }
    }

    pub(super) fn print_head(&self, out: &mut Printer) {
        self.print_line(out, self.titles, Color::Bold, Color::Bold);
    }

    /// Prints a row. Only its first cell has a color.
    pub(super) fn print_row(&self, out: &mut Printer, cells: &[String], first_color: Color) {
        self.print_line(out, cells, first_color, Color::Plain);
    }

    fn print_line(
        &self,
        out: &mut Printer,
        cells: &[String],
        first_color: Color,
        other_color: Color,
    ) {
        let mut padded = cells
            .iter()
            .zip(&self.widths)
            .map(|(cell, width)| words::pad(cell, *width));
        let first = padded.next().unwrap_or_default();
        let others = padded.join(GAP);

        out.paint(first_color, first)
            .put(GAP)
            .paint(other_color, others.trim_end())
            .end_line();
    }
}
