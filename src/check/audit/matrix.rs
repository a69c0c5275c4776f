//! Builds the compatibility matrix, which has both directions, whatever the strategy.
//!
//! The number of pairs is quadratic, but a report only shows the latest versions, and two conclusions:
//! since when the history is compatible, and which strategies it satisfies. So the matrix starts with the
//! pairs of adjacent versions. It is then filled from the newest version backward, each against all later
//! ones, until no older pair can change the report. A history without conflicts needs all pairs,
//! and a small one gets them anyway.
//!
//! A cell only shows the worst that happens. So once two versions refuse each other's data, the cells of later versions need
//! no comparison for as long as the cause stays. An example is a `string` field that became a message.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::{Mutex, OnceLock, PoisonError};

use foldhash::HashMap;
use itertools::Itertools;

use super::runs::{MANY_RUNS, can_share, hold_for, pair_count};
use crate::check::compare::compare;
use crate::check::context::CheckContext;
use crate::check::progress::Progress;
use crate::lang::{AnyViolation, ComparisonResult, Focus};
use crate::model::{
    Cell, CellCause, Direction, Impact, Matrix, OldNew, RuleClass, Strategy, Verdict, WriterReader,
};
use crate::parallel::{self, lock};
use crate::registry::CheckRequest;

/// Maximum number of declarations in all pairs of versions, beyond which an audit has no matrix.
///
/// This counts all pairs, because it is not known in advance how many are needed. It is a loose bound:
/// comparing all pairs of 409 real releases stays below it, and takes minutes of CPU time.
const MAX_WORK: usize = 200_000_000;
/// Minimum cost of comparing two versions, in declarations.
const MIN_WORK_PER_PAIR: usize = 100;

/// The number of later runs that one task compares a run with. Each task starts with a real comparison.
const RUNS_PER_TASK: usize = 128;

/// Minimum number of tasks to run in parallel.
const MANY_TASKS: usize = 2;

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
    work_for_all_pairs(context, 0..context.version_count()) <= MAX_WORK
}

/// Estimates the cost of comparing the versions at `indices` with each other, in declarations.
fn work_for_all_pairs(context: &CheckContext<'_>, indices: impl Iterator<Item = usize>) -> usize {
    let mut work: usize = 0;
    for (earlier, index) in indices.enumerate() {
        let declarations = context
            .versions()
            .engines()
            .all()
            .map(|engine| engine.declaration_count(index))
            .sum::<usize>();
        work = work.saturating_add(declarations.max(MIN_WORK_PER_PAIR).saturating_mul(earlier));
    }
    work
}

/// Results that [give the cells of several pairs](can_share).
struct SharedCells {
    results: Vec<ComparisonResult>,
    /// Whether the registry is known to reject none of those pairs. It accepts the changes that a footprint ignores.
    is_accepted: bool,
}

/// A matrix that several threads fill in.
pub struct MatrixBuilder<'a> {
    context: &'a CheckContext<'a>,
    /// The runs of identical versions, oldest first.
    runs: &'a [Range<usize>],
    /// The index of the oldest run that the reports show.
    first_shown_run: usize,
    /// The results of [`undecided_after`], by version.
    undecided: BTreeMap<usize, Cell>,
    /// For each version, whether it [is accepted](Self::is_accepted) after the one before it.
    accepted_steps: Vec<OnceLock<bool>>,
    matrix: Mutex<Matrix>,
    /// For each direction that has a conflict so far, the newest version that conflicts with a later one.
    latest_conflicts: Mutex<HashMap<Direction, usize>>,
}

impl<'a> MatrixBuilder<'a> {
    /// Starts a matrix in which no two versions have been compared.
    pub fn new(context: &'a CheckContext<'a>, runs: &'a [Range<usize>]) -> Self {
        let count = context.version_count();
        let mut cells = vec![vec![None; count]; count];
        for (index, row) in cells.iter_mut().enumerate() {
            let is_usable = context.is_usable(index);
            row[index] = Some(if is_usable { COMPATIBLE } else { NOT_LOADED });
        }

        let work = work_for_all_pairs(context, runs.iter().map(|run| run.start));
        let is_large = work > context.subject.max_work_for_all_pairs;
        // The audit of a topic needs all pairs anyway, to tell which consumers the broker rejects.
        let shown_versions = match context.subject.shown_versions {
            Some(shown) if is_large && context.versions().topic().is_none() => shown,
            _ => count,
        };
        Self {
            context,
            runs,
            first_shown_run: runs.partition_point(|run| count - run.end >= shown_versions),
            undecided: (0..count)
                .filter_map(|index| Some((index, undecided_after(context, index)?)))
                .collect(),
            accepted_steps: vec![OnceLock::new(); count],
            matrix: Mutex::new(Matrix {
                versions: context.options.versions.clone(),
                cells,
                incompatibilities: HashMap::default(),
            }),
            latest_conflicts: Mutex::default(),
        }
    }

    /// Adds a pair that the strategy has compared, with these `results`.
    ///
    /// A strategy with one direction leaves the other one open. Adjacent versions are then compared
    /// in both directions here, and distant ones in [`Self::finish`], if they are needed.
    pub fn add_selected(&self, indices: OldNew<usize>, results: &[ComparisonResult]) {
        if self.context.options.strategy.directions() == Direction::BOTH {
            self.add(indices, results);
        } else if indices.old + 1 == indices.new {
            self.add(indices, &compare_both_ways(self.context, indices));
        }
    }

    /// Returns the number of pairs that [`Self::finish`] compares at least.
    pub fn min_remaining_pairs(&self) -> usize {
        self.distant_pairs_since(self.first_shown_run)
    }

    /// Compares the distant versions that the reports need. The strategy's pairs must have been added.
    pub fn finish(self, progress: &Progress) -> Matrix {
        if !self.is_filled_by_strategy() {
            let shown = (self.first_shown_run..self.runs.len()).collect();
            parallel::map(shown, MANY_RUNS, |run| self.add_run(run, progress));

            // This is an upper bound, because the next conflict may settle the conclusions.
            progress.extend(self.distant_pairs_since(0) - self.min_remaining_pairs());
            for run in (0..self.first_shown_run).rev() {
                if self.is_conclusive(self.runs[run].end) {
                    break;
                }
                self.add_run(run, progress);
            }
        }
        self.matrix
            .into_inner()
            .unwrap_or_else(PoisonError::into_inner)
    }

    /// Whether the strategy itself compares all pairs in both directions.
    fn is_filled_by_strategy(&self) -> bool {
        self.context.options.strategy == Strategy::FullTransitive
    }

    /// Whether the conclusions are certain, once all pairs of the versions from index `first` on are known.
    fn is_conclusive(&self, first: usize) -> bool {
        let conflicts = lock(&self.latest_conflicts);
        // One conflict in each direction rules out all transitive strategies. The other strategies only
        // depend on adjacent versions.
        if conflicts.len() < Direction::BOTH.len() {
            return false;
        }

        // The history is compatible since its latest conflict. If that is older than `first`, a pair
        // that is still unknown could have a later one.
        let directions = self.context.options.strategy.directions();
        let latest = directions
            .iter()
            .map(|direction| conflicts[direction])
            .max();
        latest.is_none_or(|latest| latest >= first)
    }

    /// Compares the versions of the run at `index` with all later ones that are not adjacent.
    fn add_run(&self, index: usize, progress: &Progress) {
        let tasks = self.runs[index..].chunks(RUNS_PER_TASK).collect();
        parallel::map(tasks, MANY_TASKS, |later_runs: &[Range<usize>]| {
            let mut shared: Option<SharedCells> = None;
            for later in later_runs {
                shared = shared.and_then(|shared| self.carry_over(shared, index, later.start));
                let pairs = self.runs[index].clone().cartesian_product(later.clone());
                for (old, new) in pairs.filter(|(old, new)| old + 1 < *new) {
                    shared = self.add_distant(OldNew { old, new }, shared);
                    progress.advance();
                }
            }
        });
    }

    /// Adds a pair with the `shared` results, or else compares it. Returns what later pairs can share.
    fn add_distant(
        &self,
        indices: OldNew<usize>,
        shared: Option<SharedCells>,
    ) -> Option<SharedCells> {
        let Some(shared) = shared else {
            let results = compare_both_ways(self.context, indices);
            self.add(indices, &results);
            return can_share(self.context, indices, &results).then(|| SharedCells {
                is_accepted: results.iter().any(|result| result.footprint.is_some())
                    && self.is_accepted(indices),
                results,
            });
        };
        if shared.is_accepted {
            self.add_with_rejections(indices, &shared.results, &[]);
        } else {
            self.add(indices, &shared.results);
        }
        Some(shared)
    }

    /// Whether the registry would accept the new version after the old one, even if it did not have it yet.
    fn is_accepted(&self, indices: OldNew<usize>) -> bool {
        let context = self.context;
        let rejections = context
            .registry
            .rejections(context.versions(), &request_for_cells(context, indices));
        rejections.iter().all(ComparisonResult::is_unchanged)
    }

    /// Returns as much of the `shared` results of `old_run` as the cells of version `next` need, if they hold for it.
    fn carry_over(&self, shared: SharedCells, old_run: usize, next: usize) -> Option<SharedCells> {
        if self.is_explained(self.runs[old_run].end - 1) {
            return None;
        }
        if hold_for(self.context, &shared.results, next) {
            let accepts_step = || self.is_accepted([next - 1, next].into());
            return Some(SharedCells {
                is_accepted: shared.is_accepted
                    && *self.accepted_steps[next].get_or_init(accepts_step),
                ..shared
            });
        }
        Some(SharedCells {
            results: self.lasting_refusals(shared.results, next)?,
            is_accepted: false,
        })
    }

    /// Reduces `results` to the violations that recur in `later_version`. Returns `None` unless
    /// those give both cells the worst verdict and impact, which no other violation could then change.
    ///
    /// Such a cell may name another of its rules than a comparison would. Reports only show the rule of a version's first conflict.
    fn lasting_refusals(
        &self,
        mut results: Vec<ComparisonResult>,
        later_version: usize,
    ) -> Option<Vec<ComparisonResult>> {
        for result in &mut results {
            result.footprint = None;
            result.violations.retain(|violation| {
                violation.impact == Some(Impact::Refused)
                    && violation.rule.class == RuleClass::Break
                    && violation.node.recurs_in(later_version)
            });
        }
        let is_settled = |direction| worst_cell(self.context, &results, direction).reader_fails();
        Direction::BOTH
            .into_iter()
            .all(is_settled)
            .then_some(results)
    }

    /// Whether the pairs of version `old` with later ones list all of their incompatibilities.
    fn is_explained(&self, old: usize) -> bool {
        self.context.version_count() - old <= self.context.subject.explained_versions
    }

    /// Fills in the two cells of a pair. `results` must cover both directions.
    fn add(&self, indices: OldNew<usize>, results: &[ComparisonResult]) {
        let context = self.context;
        if !context.are_usable(indices) {
            for direction in Direction::BOTH {
                self.set_cell(indices, direction, NOT_LOADED);
            }
            return;
        }
        let rejections = context
            .registry
            .rejections_between(context.versions(), indices);
        self.add_with_rejections(indices, results, &rejections);
    }

    fn add_with_rejections(
        &self,
        indices: OldNew<usize>,
        results: &[ComparisonResult],
        rejections: &[ComparisonResult],
    ) {
        let context = self.context;
        // Two versions are not known to be compatible if a change between them, such as a submodule
        // update, could not be checked.
        let undecided = self.undecided.range(indices.old..indices.new).next();
        let undecided = undecided.map(|(_, cell)| cell);

        for direction in Direction::BOTH {
            let mut cell = combined_cell(context, results, rejections, direction);
            if cell.verdict == Verdict::Compatible {
                cell = undecided.copied().unwrap_or(cell);
            }
            self.set_cell(indices, direction, cell);
            if self.is_explained(indices.old) {
                let pair = WriterReader::from_versions(indices, direction);
                let causes =
                    incompatibilities(context, results.iter().chain(rejections), direction);
                lock(&self.matrix).incompatibilities.insert(pair, causes);
            }
        }
    }

    fn set_cell(&self, indices: OldNew<usize>, direction: Direction, cell: Cell) {
        let WriterReader { writer, reader } = WriterReader::from_versions(indices, direction);
        lock(&self.matrix).cells[writer][reader] = Some(cell);
        if cell.verdict != Verdict::Compatible {
            let mut conflicts = lock(&self.latest_conflicts);
            let latest = conflicts.entry(direction).or_default();
            *latest = indices.old.max(*latest);
        }
    }

    /// Counts the pairs that are left to [`Self::finish`], from the run at `index` on.
    fn distant_pairs_since(&self, index: usize) -> usize {
        if self.is_filled_by_strategy() {
            return 0;
        }
        let versions: usize = self.runs[index..].iter().map(Range::len).sum();
        pair_count(versions) - versions.saturating_sub(1)
    }
}

/// Compares two versions for the matrix alone. Returns no results if one of them is not usable.
fn compare_both_ways(context: &CheckContext<'_>, indices: OldNew<usize>) -> Vec<ComparisonResult> {
    if !context.are_usable(indices) {
        return Vec::new();
    }
    compare(context, &request_for_cells(context, indices)).results
}

fn request_for_cells(context: &CheckContext<'_>, indices: OldNew<usize>) -> CheckRequest {
    CheckRequest {
        strategy: Strategy::Full,
        applies_edit_rules: false,
        focus: Focus::Violations,
        ..context.request(indices.new).only_against(indices.old)
    }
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

/// Returns the first few incompatibilities in `direction`, each with the worst impact of its violations. A
/// widened response has two: none for new readers, and a misread value for old clients.
///
/// They are not sorted by impact, because removed methods would then push a cell's real cause off the list.
fn incompatibilities<'a>(
    context: &CheckContext<'_>,
    results: impl Iterator<Item = &'a ComparisonResult>,
    direction: Direction,
) -> Vec<CellCause> {
    let violations = results
        .flat_map(|result| result.incompatibilities(context.levels(), direction))
        .collect_vec();
    let key = |violation: &'a AnyViolation| (&violation.dedup_key, &violation.element);
    let impacts = violations
        .iter()
        .map(|&violation| (key(violation), violation.impact));
    // An unknown impact is worse than none.
    let worst_impacts = impacts
        .into_grouping_map()
        .max_by_key(|_, &impact| (impact != Some(Impact::None), impact));

    violations
        .into_iter()
        .unique_by(|&violation| key(violation))
        .take(CellCause::MAX_PER_CELL)
        .map(|violation| CellCause {
            rule: violation.rule.id,
            element: violation.element.clone(),
            change: violation.changes.first().cloned(),
            impact: worst_impacts[&key(violation)],
        })
        .collect()
}
