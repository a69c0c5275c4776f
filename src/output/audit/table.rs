//! Prints text tables, sizing each column to its widest cell.

use itertools::Itertools;

use crate::output::parts::printer::{Color, HANGING_INDENT, Printer};
use crate::output::parts::words;

/// The separator between columns.
const GAP: &str = "  ";

pub(super) struct TableLayout<'a> {
    titles: &'a [String],
    /// The width of each column, in characters.
    widths: Vec<usize>,
}

impl<'a> TableLayout<'a> {
    /// Sizes the columns to fit the titles and all rows.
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
            .wrap(HANGING_INDENT);
    }
}
