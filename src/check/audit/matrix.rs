//! Builds the compatibility matrix of all versions, independent of the strategy.

use std::cmp::Ordering;
use std::sync::Arc;

use foldhash::HashMap;
use itertools::Itertools;

use super::super::context::CheckContext;
use crate::lang::ComparisonResult;
use crate::model::{
    Cell, CellCause, Direction, Impact, Matrix, OldNew, RuleClass, Verdict, WriterReader,
};

/// Maximum number of declarations compared for the matrix, which takes a few seconds.
const MAX_WORK: usize = 200_000_000;
/// Minimum cost of comparing two versions, in declarations.
const MIN_WORK_PER_PAIR: usize = 100;

const COMPATIBLE: Cell = Cell {
    verdict: Verdict::Compatible,
    impact: Some(Impact::None),
    rule: None,
    is_about_calls: false,
};
/// The cell for a version that failed to load, or that lacks the root.
const NOT_LOADED: Cell = Cell {
    verdict: Verdict::Invalid,
    impact: None,
    rule: None,
    is_about_calls: false,
};

/// Whether the history is small enough to compare all pairs of versions.
pub fn is_affordable(context: &CheckContext<'_>) -> bool {
    let mut work: usize = 0;
    for index in 0..context.version_count() {
        let declarations = context
            .versions()
            .engines()
            .all()
            .map(|engine| engine.declaration_count(index))
            .sum::<usize>();
        // `index` is also the number of earlier versions.
        work = work.saturating_add(declarations.max(MIN_WORK_PER_PAIR).saturating_mul(index));
    }
    work <= MAX_WORK
}

/// The compatibility of one version with each later version.
#[derive(Default)]
pub struct MatrixRow {
    /// One entry per later version, oldest first.
    cells: Vec<BothWays>,
    /// The incompatibilities behind each cell's verdict, keyed by writer and reader index.
    incompatibilities: HashMap<WriterReader<usize>, Vec<CellCause>>,
}

/// Whether two versions can read each other.
#[derive(Clone, Copy)]
struct BothWays {
    backward: Cell,
    forward: Cell,
}

impl MatrixRow {
    /// Appends the cells for the next later version. `results` must cover both directions.
    pub fn add(
        &mut self,
        context: &CheckContext<'_>,
        indices: OldNew<usize>,
        results: &[ComparisonResult],
    ) {
        let rejections = context
            .registry
            .rejections_between(context.versions(), indices);
        self.cells.push(BothWays {
            backward: combined_cell(context, results, &rejections, Direction::Backward),
            forward: combined_cell(context, results, &rejections, Direction::Forward),
        });

        let is_explained =
            context.version_count() - indices.old <= context.subject.explained_versions;
        if !is_explained {
            return;
        }
        for direction in Direction::BOTH {
            let versions = WriterReader::from_versions(indices, direction);
            let all_results = results.iter().chain(&rejections);
            self.incompatibilities
                .insert(versions, incompatibilities(context, all_results, direction));
        }
    }

    /// Appends placeholder cells for two versions that cannot be compared because one is not
    /// [usable](CheckContext::is_usable).
    pub fn add_not_loaded(&mut self) {
        self.cells.push(BothWays {
            backward: NOT_LOADED,
            forward: NOT_LOADED,
        });
    }
}

/// Builds the square matrix, indexed by writer and then reader, from one row per version.
pub fn assemble(context: &CheckContext<'_>, rows: Vec<MatrixRow>) -> Matrix {
    let indices = 0..rows.len();
    let undecided: Vec<Option<Cell>> = indices
        .clone()
        .map(|index| undecided_after(context, index))
        .collect();

    let mut cells = Vec::with_capacity(rows.len());
    for writer in indices.clone() {
        let readers = indices.clone();
        let row =
            readers.map(|reader| cell(context, &rows, &undecided, WriterReader { writer, reader }));
        cells.push(row.collect());
    }

    Matrix {
        versions: indices
            .map(|index| Arc::clone(context.version(index)))
            .collect(),
        cells,
        incompatibilities: rows
            .into_iter()
            .flat_map(|row| row.incompatibilities)
            .collect(),
    }
}

/// Returns the cell for a writer and reader. `undecided` caches [`undecided_after`] for each
/// version.
fn cell(
    context: &CheckContext<'_>,
    rows: &[MatrixRow],
    undecided: &[Option<Cell>],
    WriterReader { writer, reader }: WriterReader<usize>,
) -> Cell {
    let compared = match writer.cmp(&reader) {
        Ordering::Less => rows[writer].cells[reader - writer - 1].backward,
        Ordering::Greater => rows[reader].cells[writer - reader - 1].forward,
        Ordering::Equal if context.is_usable(writer) => COMPATIBLE,
        Ordering::Equal => NOT_LOADED,
    };
    if compared.verdict != Verdict::Compatible {
        return compared;
    }

    // Two versions are not known to be compatible if a change between them, such as a submodule
    // update, could not be checked.
    let between = &undecided[writer.min(reader)..writer.max(reader)];
    between.iter().flatten().next().copied().unwrap_or(compared)
}

/// Returns an undecided cell if a change between version `index` and the next version cannot be
/// checked, such as a submodule update.
fn undecided_after(context: &CheckContext<'_>, index: usize) -> Option<Cell> {
    let version = context.version(index);
    let notes = &context.history.notes;
    let violation = notes.violations.iter().find(|violation| {
        violation.class == RuleClass::Undecided && violation.node.existing.as_ref() == Some(version)
    })?;
    Some(Cell {
        verdict: Verdict::Undecided,
        impact: None,
        rule: Some(violation.rule),
        is_about_calls: false,
    })
}

/// Combines our own `comparisons` of two versions with the registry's `rejections`.
fn combined_cell(
    context: &CheckContext<'_>,
    comparisons: &[ComparisonResult],
    rejections: &[ComparisonResult],
    direction: Direction,
) -> Cell {
    let ours = worst_cell(context, comparisons, direction);
    let of_registry = worst_cell(context, rejections, direction);
    if of_registry.verdict <= ours.verdict {
        return ours;
    }

    // A registry's rejection does not say how values are affected, so keep the impact from our own
    // comparison.
    Cell {
        impact: ours.impact,
        ..of_registry
    }
}

/// Returns the worst cell among `results`. A key/value schema has one result per component.
fn worst_cell(
    context: &CheckContext<'_>,
    results: &[ComparisonResult],
    direction: Direction,
) -> Cell {
    results
        .iter()
        .map(|result| result.cell(context.levels(), direction))
        .max_by_key(|cell| (cell.verdict, cell.impact))
        .unwrap_or(COMPATIBLE)
}

/// Returns the first few incompatibilities in `direction`.
fn incompatibilities<'a>(
    context: &CheckContext<'_>,
    results: impl Iterator<Item = &'a ComparisonResult>,
    direction: Direction,
) -> Vec<CellCause> {
    results
        .flat_map(|result| result.incompatibilities(context.levels(), direction))
        .unique_by(|violation| (&violation.dedup_key, &violation.element))
        .take(CellCause::MAX_PER_CELL)
        .map(|violation| CellCause {
            rule: violation.rule.id,
            element: violation.element.clone(),
            change: violation.changes.first().cloned(),
            impact: violation.impact,
        })
        .collect()
}
