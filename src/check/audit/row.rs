//! Compares one version with all later versions, and attributes each change to the version that
//! introduced it.

use std::mem;
use std::ops::Range;

use foldhash::HashSet;

use super::matrix::MatrixRow;
use crate::check::compare::{compare, comparisons_of};
use crate::check::context::CheckContext;
use crate::check::violation_key::{ViolationKey, keys_of};
use crate::lang::ComparisonResult;
use crate::model::{Comparison, Direction, OldNew, Strategy};
use crate::registry::CheckRequest;

/// The comparisons of one existing version with all later versions.
pub struct AuditRow {
    existing: usize,
    /// The violations of the latest usable version that this row has compared so far.
    known: HashSet<ViolationKey>,
    /// The results selected by the strategy, with only newly introduced violations.
    pub results: Vec<ComparisonResult>,
    /// The verdicts of the results, which also count the violations that earlier versions introduced.
    pub comparisons: Vec<Comparison>,
    /// `None` if the audit has no matrix.
    pub matrix_row: Option<MatrixRow>,
}

/// Results that hold for all pairs of versions from two runs.
///
/// The locations of their violations are in the one pair that was really compared. For other pairs, they
/// can therefore supply verdicts, but not findings.
#[derive(Default)]
pub struct SharedResults {
    /// The results in the strategy's directions.
    selected: Option<Vec<ComparisonResult>>,
    /// The results in both directions, if the selected ones are not enough for the matrix.
    for_matrix: Option<Vec<ComparisonResult>>,
}

impl AuditRow {
    /// Starts the row of version `existing`. It fills in `matrix_row`, if given.
    pub fn new(existing: usize, matrix_row: Option<MatrixRow>) -> Self {
        Self {
            existing,
            known: HashSet::default(),
            results: Vec::new(),
            comparisons: Vec::new(),
            matrix_row,
        }
    }

    /// Compares the row's version with the later ones in `run`. Runs must be passed oldest first.
    pub fn compare_with_run(
        &mut self,
        context: &CheckContext<'_>,
        run: Range<usize>,
        shared: &mut SharedResults,
    ) {
        for proposed in run.start.max(self.existing + 1)..run.end {
            let indices = OldNew {
                old: self.existing,
                new: proposed,
            };
            if proposed == self.existing + 1 {
                // More rules apply to adjacent versions, so their results do not hold for other pairs.
                self.compare_pair(context, indices, &mut SharedResults::default());
            } else {
                self.compare_pair(context, indices, shared);
            }
        }
    }

    fn compare_pair(
        &mut self,
        context: &CheckContext<'_>,
        indices: OldNew<usize>,
        shared: &mut SharedResults,
    ) {
        // A new violation is reported, so it needs a real comparison that locates it in this pair.
        let is_known = |results: &mut Vec<_>| keys_of(context, results).is_subset(&self.known);
        let results = match shared.selected.take_if(is_known) {
            Some(results) => relabel(results, indices),
            None => selected_results(context, indices),
        };
        if let Some(matrix_row) = &mut self.matrix_row {
            add_to_matrix(matrix_row, context, indices, &results, shared);
        }
        for result in &results {
            self.comparisons.extend(comparisons_of(context, result));
        }

        // Keep `known` unchanged across an unusable version, so that its changes are not
        // reported again afterwards.
        let made_earlier = if context.are_usable(indices) {
            mem::replace(&mut self.known, keys_of(context, &results))
        } else {
            HashSet::default()
        };
        if self.known.is_subset(&made_earlier) && can_share(context, indices, &results) {
            shared.selected = Some(results);
            return;
        }
        for result in results {
            self.add(context, result, &made_earlier);
        }
    }

    /// Adds a result, dropping the violations introduced by earlier versions.
    fn add(
        &mut self,
        context: &CheckContext<'_>,
        mut result: ComparisonResult,
        made_earlier: &HashSet<ViolationKey>,
    ) {
        let mut violations = mem::take(&mut result.violations);
        violations.retain(|violation| {
            !made_earlier.contains(&ViolationKey::new(context, &result, violation))
        });
        violations.shrink_to_fit();

        // There can be hundreds of thousands of results, and most contain nothing new. An incomplete
        // result is kept for its diagnostics, and that of adjacent versions for the advice, which uses its
        // `rollout` and `opposite`.
        if !violations.is_empty() || result.is_incomplete || result.is_latest() {
            self.results.push(ComparisonResult {
                violations,
                ..result
            });
        }
    }
}

/// Whether the results of one pair also hold for other pairs with the same schemas.
///
/// The results of adjacent versions do not, because more rules apply to them. Incomplete results are not
/// shared either, since each pair must report its own diagnostics.
fn can_share(
    context: &CheckContext<'_>,
    indices: OldNew<usize>,
    results: &[ComparisonResult],
) -> bool {
    // A violation about a whole version has the version's name as its element, which would be wrong for
    // any other pair.
    let names = [indices.old, indices.new].map(|index| context.version(index).origin.to_string());
    let mut violations = results.iter().flat_map(|result| &result.violations);

    context.are_usable(indices)
        && !results
            .iter()
            .any(|result| result.is_incomplete || result.is_latest())
        && !violations.any(|violation| names.contains(&violation.element))
}

/// Attributes shared results to another pair of versions.
fn relabel(mut results: Vec<ComparisonResult>, indices: OldNew<usize>) -> Vec<ComparisonResult> {
    for result in &mut results {
        result.existing = result.existing.and(Some(indices.old));
        result.proposed = indices.new;
    }
    results
}

/// Adds two versions to the matrix, reusing the strategy's `selected` results if possible.
fn add_to_matrix(
    row: &mut MatrixRow,
    context: &CheckContext<'_>,
    indices: OldNew<usize>,
    selected: &[ComparisonResult],
    shared: &mut SharedResults,
) {
    if !context.are_usable(indices) {
        row.add_not_loaded();
        return;
    }
    if is_selected(context, indices) && context.options.strategy.directions() == Direction::BOTH {
        row.add(context, indices, selected);
        return;
    }

    let request = CheckRequest {
        strategy: Strategy::Full,
        applies_edit_rules: false,
        ..context.request(indices.new).only_against(indices.old)
    };
    let results = shared.for_matrix.take();
    let results = results.unwrap_or_else(|| compare(context, &request).results);
    row.add(context, indices, &results);
    if can_share(context, indices, &results) {
        shared.for_matrix = Some(results);
    }
}

/// Compares two versions if the strategy selects them.
fn selected_results(context: &CheckContext<'_>, indices: OldNew<usize>) -> Vec<ComparisonResult> {
    if !is_selected(context, indices) {
        return Vec::new();
    }
    let request = context.request(indices.new).only_against(indices.old);
    compare(context, &request).results
}

/// Whether the strategy compares two versions.
fn is_selected(context: &CheckContext<'_>, indices: OldNew<usize>) -> bool {
    indices.old + 1 == indices.new || context.options.strategy.is_transitive()
}
