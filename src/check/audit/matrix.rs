//! Which versions can read which others, whatever the strategy asks.

use std::cmp::Ordering;
use std::sync::Arc;

use foldhash::HashMap;
use itertools::Itertools;

use super::super::timeline::Timeline;
use crate::lang::Pair;
use crate::model::{
    Cell, Direction, Impact, Levels, Matrix, Obstacle, OldNew, Verdict, WriterReader,
};

/// How many declarations are compared for the matrix at most. That takes some seconds.
const MAX_WORK: usize = 200_000_000;
/// How many declarations the comparison of two small versions counts as.
const MIN_WORK_PER_PAIR: usize = 100;

const READABLE: Cell = Cell {
    verdict: Verdict::Compatible,
    impact: Some(Impact::None),
    rule: None,
    is_about_calls: false,
};
const UNREAD: Cell = Cell {
    verdict: Verdict::Invalid,
    impact: None,
    rule: None,
    is_about_calls: false,
};

/// Whether a history is small enough to compare each version with each other one.
pub fn is_affordable(timeline: &Timeline<'_>) -> bool {
    let mut work: usize = 0;
    for index in 0..timeline.version_count() {
        let declarations = timeline
            .scope()
            .engines()
            .all()
            .map(|engine| engine.declaration_count(index))
            .sum::<usize>();
        // The index of a version is also the number of earlier ones.
        work = work.saturating_add(declarations.max(MIN_WORK_PER_PAIR).saturating_mul(index));
    }
    work <= MAX_WORK
}

/// Who can read whom, of one version and each later one.
#[derive(Default)]
pub struct MatrixRow {
    /// The cells for each later version, in their order.
    cells: Vec<BothWays>,
    /// The reasons for the verdicts, by the indices of the writer and the reader.
    obstacles: HashMap<WriterReader<usize>, Vec<Obstacle>>,
}

/// Whether two versions can read each other.
#[derive(Clone, Copy)]
struct BothWays {
    backward: Cell,
    forward: Cell,
}

impl MatrixRow {
    /// Adds the next later version. `pairs` must have compared it in both directions.
    pub fn add(&mut self, timeline: &Timeline<'_>, indices: OldNew<usize>, pairs: &[Pair]) {
        let refusals = timeline
            .registry
            .rejections_between(timeline.scope(), indices);
        self.cells.push(BothWays {
            backward: combined_cell(timeline, pairs, &refusals, Direction::Backward),
            forward: combined_cell(timeline, pairs, &refusals, Direction::Forward),
        });

        let is_explained =
            timeline.version_count() - indices.old <= timeline.subject.explained_versions;
        if !is_explained {
            return;
        }
        for direction in Direction::BOTH {
            let versions = WriterReader::from_versions(indices, direction);
            let all_pairs = pairs.iter().chain(&refusals);
            self.obstacles
                .insert(versions, obstacles(timeline, all_pairs, direction));
        }
    }

    /// Adds the next later version, if it or the version of this row could not be read.
    pub fn add_unread(&mut self) {
        self.cells.push(BothWays {
            backward: UNREAD,
            forward: UNREAD,
        });
    }
}

/// Joins the rows of all versions.
pub fn assemble(timeline: &Timeline<'_>, rows: Vec<MatrixRow>) -> Matrix {
    let indices = 0..rows.len();
    let gaps: Vec<Option<Cell>> = indices
        .clone()
        .map(|index| gap_after(timeline, index))
        .collect();

    let mut cells = Vec::with_capacity(rows.len());
    for writer in indices.clone() {
        let readers = indices.clone();
        let row =
            readers.map(|reader| cell(timeline, &rows, &gaps, WriterReader { writer, reader }));
        cells.push(row.collect());
    }

    Matrix {
        versions: indices
            .map(|index| Arc::clone(timeline.version(index)))
            .collect(),
        cells,
        obstacles: rows.into_iter().flat_map(|row| row.obstacles).collect(),
    }
}

/// Returns whether one version can read another. `gaps` has the [`gap_after`] each version.
fn cell(
    timeline: &Timeline<'_>,
    rows: &[MatrixRow],
    gaps: &[Option<Cell>],
    WriterReader { writer, reader }: WriterReader<usize>,
) -> Cell {
    let compared = match writer.cmp(&reader) {
        Ordering::Less => rows[writer].cells[reader - writer - 1].backward,
        Ordering::Greater => rows[reader].cells[writer - reader - 1].forward,
        Ordering::Equal if timeline.is_readable(writer) => READABLE,
        Ordering::Equal => UNREAD,
    };
    if compared.verdict != Verdict::Compatible {
        return compared;
    }

    // Two versions are not known to be compatible if something between them was not compared.
    let between = &gaps[writer.min(reader)..writer.max(reader)];
    between.iter().flatten().next().copied().unwrap_or(compared)
}

/// Returns an undecided cell if something cannot be compared between a version and the next one,
/// such as a submodule.
fn gap_after(timeline: &Timeline<'_>, index: usize) -> Option<Cell> {
    let version = timeline.version(index);
    let claim = timeline.history.claims.iter().find(|claim| {
        claim.levels == Levels::Undecided && claim.site.existing.as_ref() == Some(version)
    })?;
    Some(Cell {
        verdict: Verdict::Undecided,
        impact: None,
        rule: Some(claim.rule),
        is_about_calls: false,
    })
}

/// Returns the result for two versions, from our own `comparisons` and a registry's `refusals`.
fn combined_cell(
    timeline: &Timeline<'_>,
    comparisons: &[Pair],
    refusals: &[Pair],
    direction: Direction,
) -> Cell {
    let ours = worst_cell(timeline, comparisons, direction);
    let of_registry = worst_cell(timeline, refusals, direction);
    if of_registry.verdict <= ours.verdict {
        return ours;
    }

    // A refusal says nothing about values.
    Cell {
        impact: ours.impact,
        ..of_registry
    }
}

/// Returns the worst result of all pairs for two versions. A key and a value have one each.
fn worst_cell(timeline: &Timeline<'_>, pairs: &[Pair], direction: Direction) -> Cell {
    pairs
        .iter()
        .map(|pair| pair.cell(timeline.levels(), direction))
        .max_by_key(|cell| (cell.verdict, cell.impact))
        .unwrap_or(READABLE)
}

/// Returns the first reasons why the reader of one direction cannot read the writer.
fn obstacles<'a>(
    timeline: &Timeline<'_>,
    pairs: impl Iterator<Item = &'a Pair>,
    direction: Direction,
) -> Vec<Obstacle> {
    pairs
        .flat_map(|pair| pair.obstacles(timeline.levels(), direction))
        .unique_by(|claim| (&claim.concern, &claim.element))
        .take(Obstacle::MAX_PER_CELL)
        .map(|claim| Obstacle {
            rule: claim.rule.id,
            element: claim.element.clone(),
            change: claim.changes.first().cloned(),
            impact: claim.impact,
        })
        .collect()
}
