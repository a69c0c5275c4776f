//! Renders an audit as a self-contained HTML page.
//!
//! This module collects the data, and `page.html` lays it out. The template escapes all input, and
//! its script only rearranges elements. Because the template is compiled into this module, some
//! imports and constants are used only by the template.

use std::fmt;

use askama::Template;
use askama::filters::{Escaper, Html};
use foldhash::HashMap;
use itertools::Itertools;

use crate::model::{AuditReport, AuditResult, CellCause, Level, Matrix, WriterReader};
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

/// The maximum number of recent versions in the grid. Larger grids slow browsers down.
pub const MAX_HTML_VERSIONS: usize = 150;
/// A history with more versions than this gets a grid with small cells.
const DENSE_GRID_VERSIONS: usize = 16;
/// A history with more versions than this gets even smaller cells and the full window width.
const DENSER_GRID_VERSIONS: usize = 45;
/// A cell with more incompatibilities than this gets a stronger color.
const SOME_INCOMPATIBILITIES: usize = 2;
/// A cell with more incompatibilities than this gets the strongest color.
const MANY_INCOMPATIBILITIES: usize = 9;
/// The maximum number of packages in the table of breaks.
const MAX_PACKAGES: usize = 50;
/// The maximum number of versions per row in the table of breaks.
const MAX_PACKAGE_VERSIONS: usize = 6;
/// The maximum number of sources named in the title.
const MAX_NAMED_SOURCES: usize = 2;

/// Renders the conclusion of an audit and a section per result. With multiple schemas, topics or
/// subjects, only those with problems get a section.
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

/// Returns the repository's directory name if any version comes from git, since `git:v*` alone does
/// not identify the project.
fn repository_name(report: &AuditReport, paths: &RepoPaths) -> Option<String> {
    let mut versions = report.histories.iter().flat_map(|result| &result.versions);
    if !versions.any(|version| version.origin.is_in_git()) {
        return None;
    }
    let name = paths.top.as_ref()?.file_name()?;
    Some(name.to_string_lossy().into_owned())
}

/// Lists the audited sources: `git:v*`, `v1.proto, v2.proto and 7 other inputs`.
fn describe_sources(report: &AuditReport) -> String {
    // Results for different roots repeat the same sources.
    let lists = report.histories.iter().map(|result| &result.sources);
    let sources: Vec<&String> = lists.dedup().flatten().collect();

    let first = sources.iter().copied().take(MAX_NAMED_SOURCES).cloned();
    words::abridged_list(first, sources.len(), "input")
}

/// Escapes every value in the template: markup, and also control and bidirectional characters.
#[derive(Clone, Copy)]
struct VisibleHtml;

impl Escaper for VisibleHtml {
    fn write_escaped_str<W: fmt::Write>(&self, output: W, text: &str) -> fmt::Result {
        Html.write_escaped_str(output, &escape(text))
    }
}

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

/// The page section for one result.
struct HtmlSection<'a> {
    result: &'a AuditResult,
    /// The compatibility grid. `None` if there is no history, in which case the section only lists
    /// findings.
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

/// The compatibility grid. Selecting a cell shows why the reader cannot read the writer's data.
struct HtmlGrid<'a> {
    history: AuditedHistory<'a>,
    /// The index of the oldest version in the grid.
    first_shown: usize,
    /// The initially selected cell: the latest break, if it is within the grid.
    opening_cell: Option<WriterReader<usize>>,
    /// The index of the initially expanded timeline step: the latest version with an error, or the
    /// latest version if there are no errors.
    opening_step: usize,
    /// The deduplicated incompatibilities of all cells. Neighboring cells share most of them, so
    /// cells refer to this list by index.
    incompatibilities: Vec<&'a CellCause>,
    incompatibility_indices: HashMap<&'a CellCause, usize>,
}

struct HtmlCell {
    sign: GridSign,
    /// Whether the cell is selected when the page loads.
    is_opening: bool,
    /// Indices into [`HtmlGrid::incompatibilities`].
    incompatibilities: Vec<usize>,
}

fn distinct_incompatibilities(matrix: &Matrix) -> Vec<&CellCause> {
    // The cells come from a hash map, so sort them for deterministic output.
    let cells = matrix.incompatibilities.iter();
    cells
        .sorted_unstable_by_key(|(pair, _)| (pair.writer, pair.reader))
        .flat_map(|(_, incompatibilities)| incompatibilities)
        .unique()
        .collect()
}

fn latest_step_with_error(history: &AuditedHistory<'_>) -> Option<usize> {
    history.steps.iter().rposition(|step| {
        let mut findings = step.entries.iter().filter_map(Entry::finding);
        findings.any(|finding| finding.level == Level::Error)
    })
}

impl<'a> HtmlGrid<'a> {
    /// Lays out the latest versions of a history and selects the latest break.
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
            .map(move |(reader, &cell)| HtmlCell {
                sign: GridSign::from_cell(cell),
                is_opening: self.opening_cell == Some(WriterReader { writer, reader }),
                incompatibilities: self.incompatibilities_between(writer, reader),
            })
    }

    /// Returns a cell's incompatibilities as indices into [`Self::incompatibilities`].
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
