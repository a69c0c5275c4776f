//! An audit as one page that loads nothing else. The template escapes all that it is given, and its script only moves elements.

use askama::Template;
use foldhash::HashMap;
use itertools::Itertools;

use super::entry::{self, Entry};
use super::history::{self, History, Sign};
use super::overview::Table;
use super::printer::escape;
use super::summary::{self, Summary};
use super::words;
use crate::model::{Obstacle, Outcome, Report};

/// How many of the latest versions the grid has. Browsers get slow with more.
pub const MAX_VERSIONS: usize = 150;

#[derive(Template)]
#[template(path = "page.html", config = "src/output/html/askama.toml")]
struct Page<'a> {
    report: &'a Report,
    /// If there are many topics or subjects. Only those in its rows have a section.
    table: Option<Table<'a>>,
    sections: Vec<(&'a Outcome, Option<Grid<'a>>)>,
    /// The errors and notices.
    remarks: Vec<Entry<'a>>,
}

struct Grid<'a> {
    history: History<'a>,
    /// The index of the first version in it.
    first: usize,
    /// The reasons for all cells, each with its id. Most cells share them with their neighbors.
    obstacles: Vec<&'a Obstacle>,
    ids: HashMap<&'a Obstacle, usize>,
}

pub(super) fn render(report: &Report) -> String {
    let table = report.is_overview.then(|| Table::of(report));
    let outcomes: Vec<&Outcome> = match &table {
        Some(table) => table.rows.iter().map(|(outcome, _)| *outcome).collect(),
        None => report.outcomes.iter().collect(),
    };
    let sections = outcomes
        .into_iter()
        .map(|it| (it, History::of(it).map(Grid::new)))
        .collect();
    let remarks = entry::errors(report)
        .chain(entry::notices(report))
        .collect();
    Page {
        report,
        table,
        sections,
        remarks,
    }
    .to_string()
        + "\n"
}

impl<'a> Grid<'a> {
    fn new(history: History<'a>) -> Self {
        let cells = history
            .matrix
            .obstacles
            .iter()
            .sorted_unstable_by_key(|(cell, _)| **cell);
        let obstacles = cells
            .flat_map(|(_, obstacles)| obstacles)
            .unique()
            .collect_vec();
        let ids = obstacles.iter().copied().zip(0..).collect();
        Self {
            first: history.steps.len().saturating_sub(MAX_VERSIONS),
            history,
            obstacles,
            ids,
        }
    }

    /// The cells of a writer, each with the indices of its obstacles.
    fn row(&self, writer: usize) -> impl Iterator<Item = (Sign, Vec<usize>)> {
        let matrix = self.history.matrix;
        matrix.cells[writer]
            .iter()
            .enumerate()
            .skip(self.first)
            .map(move |(reader, cell)| {
                let obstacles = matrix
                    .obstacles
                    .get(&[writer, reader])
                    .into_iter()
                    .flatten();
                (Sign::of(cell), obstacles.map(|it| self.ids[it]).collect())
            })
    }
}
