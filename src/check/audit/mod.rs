//! Compares the versions of a history for an audit.
//!
//! Each version is checked as if it were proposed after its predecessors. A change remains visible
//! in all later versions, but is only reported for the version that introduced it.

mod matrix;
mod row;
mod rejections;

use std::cmp::Reverse;

use matrix::MatrixRow;
pub use rejections::ReportedRejections;
use row::AuditRow;

use super::context::CheckContext;
use crate::lang::ComparisonResult;
use crate::model::{Comparison, Matrix};
use crate::parallel;

/// Minimum number of versions to compare in parallel.
const MANY_VERSIONS: usize = 3;

/// The comparisons of all versions.
pub struct Audit {
    /// For each version, the results selected by the strategy, with only the violations that the
    /// version introduced.
    pub rounds: Vec<Vec<ComparisonResult>>,
    /// Summaries of the results in `rounds`, including violations introduced by earlier versions.
    pub comparisons: Vec<Comparison>,
    /// The compatibility matrix, or `None` if the history is too large.
    pub matrix: Option<Matrix>,
}

impl Audit {
    /// Compares the versions of a history.
    pub fn new(context: &CheckContext<'_>) -> Self {
        let count = context.version_count();
        let has_matrix = matrix::is_affordable(context);

        let rows = parallel::map((0..count).collect(), MANY_VERSIONS, |existing| {
            let matrix_row = has_matrix.then(MatrixRow::default);
            AuditRow::new(context, existing, matrix_row)
        });

        let mut rounds: Vec<Vec<ComparisonResult>> = (0..count).map(|_| Vec::new()).collect();
        let mut comparisons = Vec::new();
        let mut matrix_rows = Vec::new();
        for row in rows {
            for result in row.results {
                rounds[result.proposed].push(result);
            }
            comparisons.extend(row.comparisons);
            matrix_rows.extend(row.matrix_row);
        }

        // Put the nearest version first, since it shows a change most clearly.
        for round in &mut rounds {
            round.sort_by_key(|result| Reverse(result.existing));
        }

        Self {
            rounds,
            comparisons,
            matrix: has_matrix.then(|| matrix::assemble(context, matrix_rows)),
        }
    }
}
