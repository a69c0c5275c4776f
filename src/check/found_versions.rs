//! Compares the proposed version with those that a transitive strategy found in git.

use super::compare::{compare_with_rejections, summarize};
use super::context::CheckContext;
use super::old_breaks::OldBreaks;
use crate::history::HistoryGap;
use crate::lang::ComparisonResult;
use crate::model::Comparison;

/// The number of new violations at which the comparisons stop. Each version can repeat those of
/// the others, and all are kept in memory.
const MAX_VIOLATIONS: usize = 30_000;

#[derive(Default)]
pub struct FoundComparisons {
    /// Oldest first, and without old breaks.
    pub results: Vec<ComparisonResult>,
    /// Oldest first. Their verdicts include the old breaks.
    pub comparisons: Vec<Comparison>,
    /// A note that says where the comparisons stopped, if they reached the limit.
    pub stop: Option<String>,
}

/// Compares one version at a time, newest first, so that its old breaks need not be kept.
pub fn compare(context: &CheckContext<'_>, old_breaks: &OldBreaks<'_>) -> FoundComparisons {
    let mut compared = FoundComparisons::default();
    let mut violation_count = 0;
    for existing in (0..context.options.found.len()).rev() {
        if violation_count > MAX_VIOLATIONS {
            let oldest = context.version(existing + 1).name();
            compared.stop = Some(HistoryGap::note_on_limit(&oldest));
            break;
        }
        if !context.is_readable(existing) {
            continue;
        }

        let request = context.request(context.last()).only_against(existing);
        let mut results = compare_with_rejections(context, &request);
        // The comparison with the baseline has the problems of the proposed version itself.
        results.retain(|result| result.existing.is_some());
        let comparisons = results.iter().flat_map(|result| summarize(context, result));
        compared.comparisons.splice(..0, comparisons);
        old_breaks.remove(&request, &mut results);

        for result in &results {
            violation_count += result.violations.len() + result.opposite.len();
        }
        compared.results.splice(..0, results);
    }
    compared
}
