//! Compares the versions of a history for an audit.
//!
//! Each version is checked as if it were proposed after its predecessors. A change remains visible
//! in all later versions, but is only reported for the version that introduced it.
//!
//! `row` compares the pairs that the strategy selects, which yield the findings. `matrix` adds the pairs
//! that only the compatibility matrix needs. Both save work on the `runs` of identical versions.
//! `rejections` deduplicates the registry's rejections, and `conclusions` derives the closing advice.

mod conclusions;
mod runs;
mod matrix;
mod row;
mod rejections;

use std::cmp::Reverse;
use std::ops::Range;

pub use conclusions::{accept_command, rejected_clients};
use matrix::MatrixBuilder;
pub use rejections::ReportedRejections;
use row::{AuditRow, DistantResults};
use runs::{MANY_RUNS, hold_for, pair_count, split_into_runs};

use super::context::CheckContext;
use super::progress::Progress;
use crate::lang::ComparisonResult;
use crate::model::{Comparison, Matrix};
use crate::parallel;

/// The comparisons of all versions.
#[derive(Default)]
pub struct Audit {
    /// For each version, the results selected by the strategy, with only the violations that the
    /// version introduced.
    pub results_by_version: Vec<Vec<ComparisonResult>>,
    /// For each version, the earlier ones that it was compared with.
    pub compared_by_version: Vec<Vec<usize>>,
    /// The verdicts of those results, which also count the violations that earlier versions introduced.
    pub comparisons: Vec<Comparison>,
    /// The compatibility matrix, or `None` if the history is too large.
    pub matrix: Option<Matrix>,
}

impl Audit {
    /// Compares the versions of a history, and counts the pairs in `progress`.
    pub fn new(context: &CheckContext<'_>, progress: &Progress) -> Self {
        let runs = split_into_runs(context);
        let matrix = matrix::is_affordable(context).then(|| MatrixBuilder::new(context, &runs));
        if let Some(matrix) = &matrix {
            progress.extend(matrix.min_remaining_pairs());
        }
        let rows = compare_selected_pairs(context, &runs, matrix.as_ref(), progress);

        let count = context.version_count();
        let mut results_by_version: Vec<Vec<_>> = (0..count).map(|_| Vec::new()).collect();
        let mut compared_by_version = vec![Vec::new(); count];
        let mut comparisons = Vec::new();
        for row in rows {
            for proposed in row.compared {
                compared_by_version[proposed].push(row.existing);
            }
            for result in row.results {
                results_by_version[result.proposed].push(result);
            }
            comparisons.extend(row.comparisons);
        }

        // Put the nearest version first, since it shows a change most clearly.
        for results in &mut results_by_version {
            results.sort_by_key(|result| Reverse(result.existing));
        }

        let matrix = matrix.map(|matrix| matrix.finish(progress));
        progress.reset();
        Self {
            results_by_version,
            compared_by_version,
            comparisons,
            matrix,
        }
    }
}

/// Compares the pairs that the strategy selects, and adds them to `matrix`. Returns a row for each version,
/// oldest first.
fn compare_selected_pairs<'a>(
    context: &CheckContext<'_>,
    runs: &[Range<usize>],
    matrix: Option<&'a MatrixBuilder<'a>>,
    progress: &'a Progress,
) -> Vec<AuditRow<'a>> {
    let count = context.version_count();
    // If only adjacent versions are compared, they are in the same run or in adjacent runs.
    let (reach, pairs) = if context.options.strategy.is_transitive() {
        (runs.len(), pair_count(count))
    } else {
        (2, count.saturating_sub(1))
    };
    progress.extend(pairs);

    let rows_by_run = parallel::map((0..runs.len()).collect(), MANY_RUNS, |index: usize| {
        let new_row = |existing| AuditRow::new(existing, matrix, progress);
        let mut rows: Vec<AuditRow<'_>> = runs[index].clone().map(new_row).collect();
        let mut shared: Option<DistantResults> = None;
        for run in runs[index..].iter().take(reach) {
            shared = shared.filter(|shared| hold_for(context, &shared.results, run.start));
            for row in &mut rows {
                row.compare_with_run(context, run.clone(), &mut shared);
            }
        }
        rows
    });
    rows_by_run.into_iter().flatten().collect()
}
