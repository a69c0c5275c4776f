//! Compares one version with all later versions, and attributes each change to the version that
//! introduced it.

use std::mem;

use foldhash::HashSet;

use super::super::compare::compare;
use super::super::context::CheckContext;
use super::matrix::MatrixRow;
use crate::check::compare::summarize;
use crate::check::violation_key::ViolationKey;
use crate::lang::ComparisonResult;
use crate::model::{Comparison, Direction, OldNew, Strategy};
use crate::registry::CheckRequest;

pub struct AuditRow {
    /// The results selected by the strategy, with only newly introduced violations.
    pub results: Vec<ComparisonResult>,
    /// Summaries of the compared results, including violations introduced by earlier versions.
    pub comparisons: Vec<Comparison>,
    /// `None` if the audit has no matrix.
    pub matrix_row: Option<MatrixRow>,
}

impl AuditRow {
    /// Compares version `existing` with all later versions, filling in `matrix_row` if given.
    pub fn new(context: &CheckContext<'_>, existing: usize, matrix_row: Option<MatrixRow>) -> Self {
        let mut row = Self {
            results: Vec::new(),
            comparisons: Vec::new(),
            matrix_row,
        };

        // Changes already present in the previous version.
        let mut known = HashSet::default();
        for proposed in existing + 1..context.version_count() {
            let indices = OldNew {
                old: existing,
                new: proposed,
            };
            let results = selected_results(context, indices);
            if let Some(matrix_row) = &mut row.matrix_row {
                add_to_matrix(matrix_row, context, indices, &results);
            }

            // Keep `known` unchanged across an unreadable version, so that its changes are not
            // reported again afterwards.
            let made_earlier = if context.are_readable(indices) {
                mem::replace(&mut known, keys(context, &results))
            } else {
                HashSet::default()
            };
            for result in results {
                row.add(context, result, &made_earlier);
            }
        }
        row
    }

    /// Adds a result, dropping the violations introduced by earlier versions.
    fn add(
        &mut self,
        context: &CheckContext<'_>,
        mut result: ComparisonResult,
        made_earlier: &HashSet<ViolationKey>,
    ) {
        self.comparisons.extend(summarize(context, &result));

        let mut violations = mem::take(&mut result.violations);
        violations.retain(|violation| {
            !made_earlier.contains(&ViolationKey::new(context, &result, violation))
        });
        violations.shrink_to_fit();

        // There can be hundreds of thousands of results, and most contain nothing new.
        if !violations.is_empty() || result.is_incomplete || result.is_latest() {
            self.results.push(ComparisonResult {
                violations,
                ..result
            });
        }
    }
}

fn keys(context: &CheckContext<'_>, results: &[ComparisonResult]) -> HashSet<ViolationKey> {
    let mut keys = HashSet::default();
    for result in results {
        for violation in &result.violations {
            keys.insert(ViolationKey::new(context, result, violation));
        }
    }
    keys
}

/// Adds two versions to the matrix, reusing the strategy's `selected` results if possible.
fn add_to_matrix(
    row: &mut MatrixRow,
    context: &CheckContext<'_>,
    indices: OldNew<usize>,
    selected: &[ComparisonResult],
) {
    if !context.are_readable(indices) {
        row.add_unread();
        return;
    }
    if is_selected(context, indices) && context.options.strategy.directions() == Direction::BOTH {
        row.add(context, indices, selected);
        return;
    }

    let request = CheckRequest {
        strategy: Strategy::Full,
        is_about_edits: false,
        ..context.request(indices.new).only_against(indices.old)
    };
    row.add(context, indices, &answer(context, &request));
}

/// Compares two versions if the strategy selects them.
fn selected_results(context: &CheckContext<'_>, indices: OldNew<usize>) -> Vec<ComparisonResult> {
    if !is_selected(context, indices) {
        return Vec::new();
    }
    answer(
        context,
        &context.request(indices.new).only_against(indices.old),
    )
}

fn answer(context: &CheckContext<'_>, request: &CheckRequest) -> Vec<ComparisonResult> {
    compare(context, request).results
}

/// Whether the strategy compares two versions.
fn is_selected(context: &CheckContext<'_>, indices: OldNew<usize>) -> bool {
    indices.old + 1 == indices.new || context.options.strategy.is_transitive()
}
