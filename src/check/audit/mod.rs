//! Compares the versions of a history for an audit.
//!
//! Each version is checked as if it were proposed after its predecessors. A change remains visible
//! in all later versions, but is only reported for the version that introduced it.
//!
//! The number of pairs is quadratic, but most releases change no schema. So the history is split into
//! *runs* of identical versions, and the pairs from two runs share their comparisons.
//!
//! `row` compares one version with all later ones, and `matrix` turns the rows into the compatibility
//! matrix. `rejections` deduplicates the registry's rejections, and `conclusions` derives the closing advice.

mod conclusions;
mod matrix;
mod row;
mod rejections;

use std::cmp::Reverse;
use std::ops::Range;

pub use conclusions::{accept_command, rejected_clients};
use matrix::MatrixRow;
pub use rejections::ReportedRejections;
use row::{AuditRow, SharedResults};

use super::compare::repeats_previous;
use super::context::CheckContext;
use crate::lang::ComparisonResult;
use crate::model::{Comparison, Matrix};
use crate::parallel;

/// Minimum number of runs to compare in parallel.
const MANY_RUNS: usize = 3;

/// The comparisons of all versions.
#[derive(Default)]
pub struct Audit {
    /// For each version, the results selected by the strategy, with only the violations that the
    /// version introduced.
    pub results_by_version: Vec<Vec<ComparisonResult>>,
    /// The verdicts of those results, which also count the violations that earlier versions introduced.
    pub comparisons: Vec<Comparison>,
    /// The compatibility matrix, or `None` if the history is too large.
    pub matrix: Option<Matrix>,
}

impl Audit {
    /// Compares the versions of a history.
    pub fn new(context: &CheckContext<'_>) -> Self {
        let count = context.version_count();
        let has_matrix = matrix::is_affordable(context);

        let runs = runs(context);
        // If only adjacent versions are compared, they are in the same run or in adjacent runs.
        let needs_all_pairs = has_matrix || context.options.strategy.is_transitive();
        let reach = if needs_all_pairs { runs.len() } else { 2 };
        let rows = parallel::map((0..runs.len()).collect(), MANY_RUNS, |index: usize| {
            let new_row = |existing| AuditRow::new(existing, has_matrix.then(MatrixRow::default));
            let mut rows: Vec<AuditRow> = runs[index].clone().map(new_row).collect();
            for run in runs[index..].iter().take(reach) {
                let mut shared = SharedResults::default();
                for row in &mut rows {
                    row.compare_with_run(context, run.clone(), &mut shared);
                }
            }
            rows
        });

        let mut results_by_version: Vec<Vec<_>> = (0..count).map(|_| Vec::new()).collect();
        let mut comparisons = Vec::new();
        let mut matrix_rows = Vec::new();
        for row in rows.into_iter().flatten() {
            for result in row.results {
                results_by_version[result.proposed].push(result);
            }
            comparisons.extend(row.comparisons);
            matrix_rows.extend(row.matrix_row);
        }

        // Put the nearest version first, since it shows a change most clearly.
        for results in &mut results_by_version {
            results.sort_by_key(|result| Reverse(result.existing));
        }

        Self {
            results_by_version,
            comparisons,
            matrix: has_matrix.then(|| matrix::assemble(context, matrix_rows)),
        }
    }
}

/// Splits the history into runs of identical versions.
fn runs(context: &CheckContext<'_>) -> Vec<Range<usize>> {
    let mut runs: Vec<Range<usize>> = Vec::new();
    for index in 0..context.version_count() {
        match runs.last_mut() {
            Some(run) if repeats_previous(context, index) => run.end += 1,
            _ => runs.push(index..index + 1),
        }
    }
    runs
}
