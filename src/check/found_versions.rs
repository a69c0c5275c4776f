//! Compares the proposed version with the *found* versions: the commits before the baseline, which a
//! transitive strategy finds in git if the user names no history.
//!
//! Each comparison leaves out the [old breaks](super::old_breaks), so that only the branch's own changes
//! can fail the check.

use super::compare::{compare_with_rejections, comparisons_of};
use super::context::CheckContext;
use super::old_breaks::OldBreaks;
use crate::lang::ComparisonResult;
use crate::model::rules::not_compared;
use crate::model::{Cause, Comparison};
use crate::registry::CheckRequest;

/// The number of new violations after which no older version is compared. One change can be a violation
/// against every version, and all violations are kept in memory.
const MAX_VIOLATIONS: usize = 30_000;

/// The comparisons of a check with all versions, whether named or found.
pub struct AllComparisons {
    /// Oldest first, and without old breaks.
    pub results: Vec<ComparisonResult>,
    /// Oldest first. Their verdicts include the old breaks.
    pub comparisons: Vec<Comparison>,
    /// The name of the oldest version that was compared, if the comparisons reached the limit.
    pub stopped_at: Option<String>,
    /// Whether the comparisons can have old breaks, which are then left out. True even if there were none.
    pub omits_old_breaks: bool,
}

/// Extends the `results` of a `request` with comparisons against the found versions, and leaves out the
/// old breaks of all comparisons.
///
/// Compares one version at a time, newest first, so that only one version's old breaks are in memory.
pub fn compare_all(
    context: &CheckContext<'_>,
    request: &CheckRequest,
    results: Vec<ComparisonResult>,
) -> AllComparisons {
    let before_branch = context.history.before_branch();
    let old_breaks = OldBreaks::new(context, before_branch.as_ref());
    let mut compared = AllComparisons {
        results: Vec::new(),
        comparisons: Vec::new(),
        stopped_at: None,
        omits_old_breaks: old_breaks.are_possible(),
    };
    compared.prepend(context, &old_breaks, request, results);

    let mut violation_count = 0;
    for existing in (0..context.options.found.len()).rev() {
        if violation_count > MAX_VIOLATIONS {
            compared.stopped_at = Some(context.version(existing + 1).name());
            break;
        }
        if !context.is_usable(existing) {
            continue;
        }

        let request = context.request(context.last()).only_against(existing);
        let mut results = compare_with_rejections(context, &request);
        // Drop the problems of the proposed version on its own. The comparison with the baseline has
        // already reported them.
        results.retain(|result| result.existing.is_some());
        violation_count += compared.prepend(context, &old_breaks, &request, results);
    }
    compared
}

/// Reports that the versions before `oldest` were not compared. This is an undecided violation and not a
/// note, because a branch could otherwise hide a break by causing enough other violations.
pub fn stopped_at(context: &CheckContext<'_>, oldest: &str) -> ComparisonResult {
    let message =
        format!("there are too many findings, so the versions before {oldest} were not compared");
    let help = "split the change, or check one directory at a time".to_owned();
    let violation = not_compared::change(
        Cause::Limit,
        context.options.strategy.to_string(),
        message,
        help,
    );
    ComparisonResult::of_version(context.last(), violation)
}

impl AllComparisons {
    /// Adds the `results` for older versions without their old breaks, and returns the number of violations
    /// that remain.
    fn prepend(
        &mut self,
        context: &CheckContext<'_>,
        old_breaks: &OldBreaks<'_>,
        request: &CheckRequest,
        mut results: Vec<ComparisonResult>,
    ) -> usize {
        let comparisons = results
            .iter()
            .flat_map(|result| comparisons_of(context, result));
        self.comparisons.splice(..0, comparisons);

        old_breaks.remove(request, &mut results);
        let count = |result: &ComparisonResult| result.violations.len() + result.opposite.len();
        let violation_count = results.iter().map(count).sum();
        self.results.splice(..0, results);
        violation_count
    }
}
