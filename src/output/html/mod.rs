//! An audit as one HTML page that loads nothing else.
//!
//! This file collects the data, and `page.html` lays it out. The template escapes all that it is
//! given, and its script only moves elements. The template is compiled as a part of this module, so
//! some imports and constants here are only used there.

use askama::Template;
use foldhash::HashMap;
use itertools::Itertools;

use super::entry::{self, Entry};
use super::history::{AuditedHistory, GridSign};
use super::overview::OverviewTable;
use super::printer::escape;
use super::summary::{self, Summary, UpgradeAdvice};
use super::{admission, words};
use crate::model::{Obstacle, Outcome, Report, WriterReader};

/// How many of the latest versions the grid has. Browsers get slow with more.
pub const MAX_HTML_VERSIONS: usize = 150;
/// A history with more versions than this gets a grid with small cells.
const DENSE_GRID_VERSIONS: usize = 16;
/// A history with more versions than this gets even smaller cells, and the whole window.
const DENSER_GRID_VERSIONS: usize = 45;
/// A cell with more obstacles than this gets a stronger color.
const SOME_OBSTACLES: usize = 2;
/// A cell with more obstacles than this gets the strongest color.
const MANY_OBSTACLES: usize = 9;
/// A version with more changes than this is collapsed in the timeline.
const MAX_EXPANDED_CHANGES: usize = 12;

/// Renders the result of an audit, with a section for each outcome. An overview of many topics or
/// subjects only has sections for those that have a problem.
pub(super) fn render(report: &Report) -> String {
    let table = if report.is_overview {
        Some(OverviewTable::new(report))
    } else {
        None
    };
    let outcomes: Vec<&Outcome> = match &table {
        Some(table) => table.rows.iter().map(|row| row.outcome).collect(),
        None => report.outcomes.iter().collect(),
    };

    let page = HtmlPage {
        report,
        errors_and_notices: entry::errors(report)
            .chain(entry::notices(report))
            .collect(),
        table,
        sections: outcomes.into_iter().map(HtmlSection::new).collect(),
    };
    page.to_string() + "\n"
}

/// The data of the template.
#[derive(Template)]
#[template(path = "page.html", config = "src/output/html/askama.toml")]
struct HtmlPage<'a> {
    report: &'a Report,
    errors_and_notices: Vec<Entry<'a>>,
    /// The overview, if there are many topics or subjects. Its rows link to the sections.
    table: Option<OverviewTable<'a>>,
    sections: Vec<HtmlSection<'a>>,
}

/// The part of the page that is about one outcome.
struct HtmlSection<'a> {
    outcome: &'a Outcome,
    /// `None` if there is no history to show. The section then only lists the findings.
    grid: Option<HtmlGrid<'a>>,
}

impl<'a> HtmlSection<'a> {
    fn new(outcome: &'a Outcome) -> Self {
        Self {
            outcome,
            grid: AuditedHistory::new(outcome).map(HtmlGrid::new),
        }
    }
}

/// The grid of who can read whom. Selecting a cell shows its obstacles: the reasons why its reader
/// cannot read its writer.
struct HtmlGrid<'a> {
    history: AuditedHistory<'a>,
    /// The index of the oldest version in the grid.
    first_shown: usize,
    /// The obstacles of all cells. Most cells share them with their neighbors, so the page lists
    /// each one once, and the cells refer to it by its index.
    obstacles: Vec<&'a Obstacle>,
    obstacle_indices: HashMap<&'a Obstacle, usize>,
}

/// What the grid says about one writer and one reader.
struct HtmlCell {
    sign: GridSign,
    /// Its obstacles, as indices into [`HtmlGrid::obstacles`].
    obstacles: Vec<usize>,
}

impl<'a> HtmlGrid<'a> {
    fn new(history: AuditedHistory<'a>) -> Self {
        // The cells come from a hash map, so sort them to get the same page in each run.
        let obstacles: Vec<&Obstacle> = history
            .matrix
            .obstacles
            .iter()
            .sorted_unstable_by_key(|(pair, _)| (pair.writer, pair.reader))
            .flat_map(|(_, obstacles)| obstacles)
            .unique()
            .collect();
        let obstacle_indices = obstacles
            .iter()
            .enumerate()
            .map(|(index, obstacle)| (*obstacle, index))
            .collect();

        Self {
            first_shown: history.steps.len().saturating_sub(MAX_HTML_VERSIONS),
            history,
            obstacles,
            obstacle_indices,
        }
    }

    /// Returns the cells in the row of the version at index `writer`.
    fn row(&self, writer: usize) -> impl Iterator<Item = HtmlCell> {
        self.history.matrix.cells[writer]
            .iter()
            .enumerate()
            .skip(self.first_shown)
            .map(move |(reader, cell)| HtmlCell {
                sign: GridSign::from_cell(cell),
                obstacles: self.obstacles_between(writer, reader),
            })
    }

    /// Returns why a reader cannot read a writer, as indices into [`Self::obstacles`].
    fn obstacles_between(&self, writer: usize, reader: usize) -> Vec<usize> {
        let pair = WriterReader { writer, reader };
        let Some(obstacles) = self.history.matrix.obstacles.get(&pair) else {
            return Vec::new();
        };
        obstacles
            .iter()
            .map(|obstacle| self.obstacle_indices[obstacle])
            .collect()
    }
}
