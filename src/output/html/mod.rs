//! An audit as one HTML page that loads nothing else.
//!
//! This file collects the data, and `page.html` lays it out. The template escapes all that it is
//! given, and its script only moves elements. The template is compiled as a part of this module, so
//! some imports and constants here are only used there.

use askama::Template;
use foldhash::HashMap;
use itertools::Itertools;

use crate::model::{AuditReport, AuditResult, Incompatibility, Level, Matrix, WriterReader};
use crate::output::audit::answer::{self, AuditAnswer};
use crate::output::audit::excerpt::AuditExcerpt;
use crate::output::audit::history::{AuditedHistory, GridSign};
use crate::output::audit::overview::OverviewTable;
use crate::output::audit::rejected_clients;
use crate::output::parts::entry::{self, Entry};
use crate::output::parts::printer::escape;
use crate::output::parts::summary::{self, UpgradeAdvice};
use crate::output::parts::view::{AuditLayout, ReportView, ResultView};
use crate::output::parts::{scope, words};
use crate::vfs::RepoPaths;

/// How many of the latest versions the grid has. Browsers get slow with more.
pub const MAX_HTML_VERSIONS: usize = 150;
/// A history with more versions than this gets a grid with small cells.
const DENSE_GRID_VERSIONS: usize = 16;
/// A history with more versions than this gets even smaller cells, and the whole window.
const DENSER_GRID_VERSIONS: usize = 45;
/// A cell with more incompatibilities than this gets a stronger color.
const SOME_INCOMPATIBILITIES: usize = 2;
/// A cell with more incompatibilities than this gets the strongest color.
const MANY_INCOMPATIBILITIES: usize = 9;
/// How many packages the table of breaks has.
const MAX_PACKAGES: usize = 50;
/// How many versions a row of that table names.
const MAX_PACKAGE_VERSIONS: usize = 6;
/// How many of the audited sources the title names.
const MAX_NAMED_SOURCES: usize = 2;

/// Renders the result of an audit: its answer, and a section for each result. Of many schemas,
/// topics or subjects, only those with a problem have a section.
pub(super) fn render(report: &AuditReport, layout: AuditLayout, paths: &RepoPaths) -> String {
    let view = ReportView::Audit(report, layout);
    let notes = view.all_notes();

    let table = view.is_overview().then(|| OverviewTable::new(report));
    let excerpt = match &table {
        Some(table) => AuditExcerpt::showing(table.rows.iter().map(|row| row.result)),
        None => AuditExcerpt::new(report, usize::MAX),
    };
    let shown = excerpt.shown.iter().copied();
    let sections = shown.map(HtmlSection::new).collect();

    let page = HtmlPage {
        report,
        headline: summary::headline(view),
        repository: repository_name(report, paths),
        sources: describe_sources(report),
        answer: match layout {
            AuditLayout::Detailed => AuditAnswer::new(report),
            AuditLayout::Overview => None,
        },
        errors_and_notes: entry::errors(view).chain(entry::notes(&notes)).collect(),
        table,
        sections,
        excerpt,
    };
    page.to_string() + "\n"
}

/// Returns the name of the repository's directory if versions are from git, because `git:v*` alone
/// tells a colleague nothing.
fn repository_name(report: &AuditReport, paths: &RepoPaths) -> Option<String> {
    let mut versions = report.histories.iter().flat_map(|result| &result.versions);
    if !versions.any(|version| version.origin.is_in_git()) {
        return None;
    }
    let name = paths.top.as_ref()?.file_name()?;
    Some(name.to_string_lossy().into_owned())
}

/// Names what the user asked to audit: `git:v*`, `v1.proto, v2.proto and 7 other inputs`.
fn describe_sources(report: &AuditReport) -> String {
    // The results of several roots repeat the same sources.
    let lists = report.histories.iter().map(|result| &result.sources);
    let sources: Vec<&String> = lists.dedup().flatten().collect();

    let first = sources.iter().copied().take(MAX_NAMED_SOURCES).cloned();
    words::abridged_list(first, sources.len(), "input")
}

/// The data of the template.
#[derive(Template)]
#[template(path = "page.html", config = "src/output/html/askama.toml")]
struct HtmlPage<'a> {
    report: &'a AuditReport,
    headline: String,
    repository: Option<String>,
    sources: String,
    answer: Option<AuditAnswer<'a>>,
    errors_and_notes: Vec<Entry<'a>>,
    /// The overview, if there are many topics or subjects. Its rows link to the sections.
    table: Option<OverviewTable<'a>>,
    sections: Vec<HtmlSection<'a>>,
    excerpt: AuditExcerpt<'a>,
}

/// The part of the page that is about one result.
struct HtmlSection<'a> {
    result: &'a AuditResult,
    /// `None` if there is no history to show. The section then only lists the findings.
    grid: Option<HtmlGrid<'a>>,
}

impl<'a> HtmlSection<'a> {
    fn new(result: &'a AuditResult) -> Self {
        Self {
            result,
            grid: AuditedHistory::new(result).map(HtmlGrid::new),
        }
    }
}

/// The grid of who can read whom. Selecting a cell shows its incompatibilities: the reasons why its
/// reader cannot read its writer.
struct HtmlGrid<'a> {
    history: AuditedHistory<'a>,
    /// The index of the oldest version in the grid.
    first_shown: usize,
    /// The cell that is selected at first: that of the latest break, if there is one in the grid.
    opening_cell: Option<WriterReader<usize>>,
    /// The index of the version that is expanded in the timeline: the latest one with an error, or
    /// else the latest one of all.
    opening_step: usize,
    /// The incompatibilities of all cells. Most cells share them with their neighbors, so the page
    /// lists each one once, and the cells refer to it by its index.
    incompatibilities: Vec<&'a Incompatibility>,
    incompatibility_indices: HashMap<&'a Incompatibility, usize>,
}

/// What the grid says about one writer and one reader.
struct HtmlCell {
    sign: GridSign,
    /// Whether it is selected when the page opens.
    is_opening: bool,
    /// Its incompatibilities, as indices into [`HtmlGrid::incompatibilities`].
    incompatibilities: Vec<usize>,
}

/// Returns the incompatibilities of all cells, each once.
fn distinct_incompatibilities(matrix: &Matrix) -> Vec<&Incompatibility> {
    // The cells come from a hash map, so sort them to get the same page in each run.
    let cells = matrix.incompatibilities.iter();
    cells
        .sorted_unstable_by_key(|(pair, _)| (pair.writer, pair.reader))
        .flat_map(|(_, incompatibilities)| incompatibilities)
        .unique()
        .collect()
}

/// Returns the index of the latest version that has introduced an error.
fn latest_step_with_error(history: &AuditedHistory<'_>) -> Option<usize> {
    history.steps.iter().rposition(|step| {
        let mut findings = step.entries.iter().filter_map(Entry::finding);
        findings.any(|finding| finding.level == Level::Error)
    })
}

impl<'a> HtmlGrid<'a> {
    /// Lays out the latest versions of a history, and opens on its latest break.
    fn new(history: AuditedHistory<'a>) -> Self {
        let incompatibilities = distinct_incompatibilities(history.matrix);
        let incompatibility_indices = incompatibilities
            .iter()
            .enumerate()
            .map(|(index, incompatibility)| (*incompatibility, index))
            .collect();

        let first_shown = history.steps.len().saturating_sub(MAX_HTML_VERSIONS);
        let opening_cell = history
            .matrix
            .latest_conflict(history.result.subject.strategy)
            .filter(|pair| pair.writer.min(pair.reader) >= first_shown);
        let opening_step = latest_step_with_error(&history).unwrap_or(history.steps.len() - 1);

        Self {
            history,
            first_shown,
            opening_cell,
            opening_step,
            incompatibilities,
            incompatibility_indices,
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
                is_opening: self.opening_cell == Some(WriterReader { writer, reader }),
                incompatibilities: self.incompatibilities_between(writer, reader),
            })
    }

    /// Returns why a reader cannot read a writer, as indices into [`Self::incompatibilities`].
    fn incompatibilities_between(&self, writer: usize, reader: usize) -> Vec<usize> {
        let pair = WriterReader { writer, reader };
        let Some(incompatibilities) = self.history.matrix.incompatibilities.get(&pair) else {
            return Vec::new();
        };
        incompatibilities
            .iter()
            .map(|incompatibility| self.incompatibility_indices[incompatibility])
            .collect()
    }
}
