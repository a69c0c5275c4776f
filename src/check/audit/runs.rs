//! Groups identical versions, so that their pairs can share comparisons.
//!
//! The number of pairs is quadratic, but most releases change no schema. So the history is split into
//! *runs* of identical versions, and one comparison serves all pairs from two runs. If its result has a
//! [footprint](ComparisonResult::footprint), it also serves later runs, until one changes what it depends on.

use std::ops::Range;

use crate::check::compare::repeats_previous;
use crate::check::context::CheckContext;
use crate::lang::ComparisonResult;
use crate::model::OldNew;

/// Minimum number of runs to compare in parallel.
pub const MANY_RUNS: usize = 3;

/// Splits the history into runs of identical versions.
pub fn split_into_runs(context: &CheckContext<'_>) -> Vec<Range<usize>> {
    let mut runs: Vec<Range<usize>> = Vec::new();
    for index in 0..context.version_count() {
        match runs.last_mut() {
            Some(run) if repeats_previous(context, index) => run.end += 1,
            _ => runs.push(index..index + 1),
        }
    }
    runs
}

/// Whether the results of one pair also hold for other pairs with the same schemas.
///
/// The locations of their violations stay in that one pair, so they can supply verdicts to the others, but not findings.
///
/// The results of adjacent versions do not hold, because more rules apply to them. Incomplete results are not
/// shared either, since each pair must report its own diagnostics.
pub fn can_share(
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

/// Whether the `results` for the version before `next` also hold for `next`, which starts another run.
pub fn hold_for(context: &CheckContext<'_>, results: &[ComparisonResult], next: usize) -> bool {
    let [result] = results else {
        return false;
    };
    let footprint = result.footprint.as_ref();
    context.is_usable(next) && footprint.is_some_and(|footprint| footprint.holds_for(next))
}

/// Returns the number of pairs among `count` versions.
pub fn pair_count(count: usize) -> usize {
    count * count.saturating_sub(1) / 2
}
