//! Compares one version with the later versions that the strategy selects, and attributes each change to
//! the version that introduced it.

use std::mem;
use std::ops::Range;

use foldhash::HashSet;

use super::matrix::MatrixBuilder;
use super::runs::{SharedResults, can_share};
use crate::check::compare::{compare, comparisons_of};
use crate::check::context::CheckContext;
use crate::check::progress::Progress;
use crate::check::violation_key::{ViolationKey, keys_of};
use crate::lang::{ComparisonResult, Focus};
use crate::model::{Comparison, OldNew};
use crate::registry::CheckRequest;

/// The strategy's comparisons of one existing version with later versions.
pub struct AuditRow<'a> {
    pub existing: usize,
    /// The later versions for which the engines gave a result, even if it had nothing new.
    pub compared: Vec<usize>,
    /// The violations of the latest usable version that this row has compared so far.
    known: HashSet<ViolationKey>,
    /// The results selected by the strategy, with only newly introduced violations.
    pub results: Vec<ComparisonResult>,
    /// The verdicts of the results, which also count the violations that earlier versions introduced.
    pub comparisons: Vec<Comparison>,
    /// `None` if the audit has no matrix.
    matrix: Option<&'a MatrixBuilder<'a>>,
    progress: &'a Progress,
}

impl<'a> AuditRow<'a> {
    /// Starts the row of version `existing`. It adds its pairs to `matrix`, if given.
    pub fn new(
        existing: usize,
        matrix: Option<&'a MatrixBuilder<'a>>,
        progress: &'a Progress,
    ) -> Self {
        Self {
            existing,
            compared: Vec::new(),
            known: HashSet::default(),
            results: Vec::new(),
            comparisons: Vec::new(),
            matrix,
            progress,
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
                self.compare_pair(context, indices, &mut None);
            } else if context.options.strategy.is_transitive() {
                self.compare_pair(context, indices, shared);
            } else {
                return;
            }
            self.progress.advance();
        }
    }

    fn compare_pair(
        &mut self,
        context: &CheckContext<'_>,
        indices: OldNew<usize>,
        shared: &mut SharedResults,
    ) {
        // A new violation is reported, so it needs a real comparison that locates it in this pair.
        let results = match shared.take_if(|results| !self.has_news(context, results)) {
            Some(results) => relabel(results, indices),
            None => self.compare(context, indices),
        };
        if !results.is_empty() {
            self.compared.push(indices.new);
        }
        if let Some(matrix) = self.matrix {
            matrix.add_selected(indices, &results);
        }
        for result in &results {
            self.comparisons.extend(comparisons_of(context, result));
        }

        // Keep `known` unchanged across an unusable version, so that its changes are not
        // reported again afterwards.
        let made_earlier = if context.are_usable(indices) {
            mem::replace(&mut self.known, keys_of(context.levels(), &results))
        } else {
            HashSet::default()
        };
        if self.known.is_subset(&made_earlier) && can_share(context, indices, &results) {
            *shared = Some(results);
            return;
        }
        for result in results {
            self.add(context, result, &made_earlier);
        }
    }

    /// Compares two versions as far as the report needs. Most distant pairs only repeat known violations, and so only
    /// supply their verdicts.
    fn compare(&self, context: &CheckContext<'_>, indices: OldNew<usize>) -> Vec<ComparisonResult> {
        let request = context.request(indices.new).only_against(indices.old);
        if indices.old + 1 < indices.new {
            let for_verdicts = CheckRequest {
                focus: Focus::Violations,
                ..request.clone()
            };
            let results = compare(context, &for_verdicts).results;
            let is_whole = !results.iter().any(|result| result.skips_changes);
            if is_whole || !self.has_news(context, &results) {
                return results;
            }
        }
        compare(context, &request).results
    }

    /// Whether the report shows more of `results` than their verdicts.
    fn has_news(&self, context: &CheckContext<'_>, results: &[ComparisonResult]) -> bool {
        results.iter().any(|result| result.is_incomplete)
            || !keys_of(context.levels(), results).is_subset(&self.known)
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
            !made_earlier.contains(&ViolationKey::new(context.levels(), &result, violation))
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

/// Attributes shared results to another pair of versions.
fn relabel(mut results: Vec<ComparisonResult>, indices: OldNew<usize>) -> Vec<ComparisonResult> {
    for result in &mut results {
        result.existing = result.existing.and(Some(indices.old));
        result.proposed = indices.new;
    }
    results
}
