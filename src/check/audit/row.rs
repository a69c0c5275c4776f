//! Compares one version with the later versions that the strategy selects, and attributes each change to
//! the version that introduced it.

use std::mem;
use std::ops::Range;
use std::sync::Arc;

use foldhash::HashSet;

use super::matrix::MatrixBuilder;
use super::runs::can_share;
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
    known: Arc<HashSet<ViolationKey>>,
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
            known: Arc::default(),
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
        shared: &mut Option<DistantResults>,
    ) {
        for proposed in run.start.max(self.existing + 1)..run.end {
            let indices = OldNew {
                old: self.existing,
                new: proposed,
            };
            if proposed == self.existing + 1 {
                // More rules apply to adjacent versions, so their results do not hold for other pairs.
                self.report(context, indices, compare_whole(context, indices));
            } else if context.options.strategy.is_transitive() {
                self.compare_distant(context, indices, shared);
            } else {
                return;
            }
            self.progress.advance();
        }
    }

    /// Compares two versions as far as the report needs. Most distant pairs only repeat known violations, and so only
    /// supply their verdicts.
    fn compare_distant(
        &mut self,
        context: &CheckContext<'_>,
        indices: OldNew<usize>,
        shared: &mut Option<DistantResults>,
    ) {
        let distant = shared
            .take()
            .unwrap_or_else(|| DistantResults::new(context, indices));
        *shared = self
            .add_distant(context, indices, distant)
            .filter(|distant| distant.can_share);
    }

    /// Adds a pair with the `distant` results, which can be those of another one. Returns them unless the row keeps them.
    fn add_distant(
        &mut self,
        context: &CheckContext<'_>,
        indices: OldNew<usize>,
        mut distant: DistantResults,
    ) -> Option<DistantResults> {
        let DistantResults {
            results,
            keys,
            compared,
            ..
        } = &mut distant;
        let is_known = Arc::ptr_eq(keys, &self.known) || keys.is_subset(&self.known);
        if is_known && !results.iter().any(|result| result.is_incomplete) {
            relabel(results, indices);
            self.record(context, indices, results, Arc::clone(keys));
            return Some(distant);
        }

        // A new violation is reported, so it needs a whole comparison that locates it in this pair.
        if *compared == indices && !results.iter().any(|result| result.skips_changes) {
            self.report(context, indices, distant.results);
            return None;
        }
        self.report(context, indices, compare_whole(context, indices));
        Some(distant)
    }

    /// Records the `results` of a pair, and keeps the violations that are new.
    fn report(
        &mut self,
        context: &CheckContext<'_>,
        indices: OldNew<usize>,
        results: Vec<ComparisonResult>,
    ) {
        let keys = Arc::new(keys_of(context.levels(), &results));
        let made_earlier = self.record(context, indices, &results, keys);
        for result in results {
            self.add(context, result, &made_earlier);
        }
    }

    /// Records the verdicts of a pair, and the `keys` of its violations. Returns those of the pair before it.
    fn record(
        &mut self,
        context: &CheckContext<'_>,
        indices: OldNew<usize>,
        results: &[ComparisonResult],
        keys: Arc<HashSet<ViolationKey>>,
    ) -> Arc<HashSet<ViolationKey>> {
        if !results.is_empty() {
            self.compared.push(indices.new);
        }
        if let Some(matrix) = self.matrix {
            matrix.add_selected(indices, results);
        }
        for result in results {
            self.comparisons.extend(comparisons_of(context, result));
        }

        // Keep `known` unchanged across an unusable version, so that its changes are not
        // reported again afterwards.
        if context.are_usable(indices) {
            mem::replace(&mut self.known, keys)
        } else {
            Arc::default()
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
            !made_earlier.contains(&ViolationKey::new(context.levels(), &result, violation))
        });
        violations.shrink_to_fit();

        // There can be hundreds of thousands of results, and most contain nothing new. An incomplete
        // result is kept for its diagnostics, and that of adjacent versions for the advice, which uses its
        // `rollout` and `opposite`.
        if !violations.is_empty() || result.is_incomplete || result.is_latest() {
            self.results.push(ComparisonResult {
                violations,
                footprint: None,
                ..result
            });
        }
    }
}

/// The violations between two distant versions, without the harmless changes.
pub struct DistantResults {
    pub results: Vec<ComparisonResult>,
    keys: Arc<HashSet<ViolationKey>>,
    /// The pair in which the violations are located.
    compared: OldNew<usize>,
    /// See [`can_share`].
    can_share: bool,
}

impl DistantResults {
    fn new(context: &CheckContext<'_>, indices: OldNew<usize>) -> Self {
        let request = CheckRequest {
            focus: Focus::Violations,
            ..context.request(indices.new).only_against(indices.old)
        };
        let results = compare(context, &request).results;
        Self {
            keys: Arc::new(keys_of(context.levels(), &results)),
            compared: indices,
            can_share: can_share(context, indices, &results),
            results,
        }
    }
}

fn compare_whole(context: &CheckContext<'_>, indices: OldNew<usize>) -> Vec<ComparisonResult> {
    compare(
        context,
        &context.request(indices.new).only_against(indices.old),
    )
    .results
}

/// Attributes shared results to another pair of versions.
fn relabel(results: &mut [ComparisonResult], indices: OldNew<usize>) {
    for result in results {
        result.existing = result.existing.and(Some(indices.old));
        result.proposed = indices.new;
    }
}
