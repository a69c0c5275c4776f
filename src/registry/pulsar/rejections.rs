//! Adds the broker's rejections to the violations of a profile.
//!
//! Each fails changes that the other lets through: the broker accepts milliseconds that become microseconds, and
//! rejects an extension range. So outside the `pulsar` profile, a topic's versions are compared twice, and one result
//! has the violations of both.

use foldhash::HashSet;

use crate::lang::{AnyViolation, ComparisonResult};
use crate::model::{LevelPolicy, RuleClass};

/// Adds the rejections in the result of the `broker` to that of the `profile`. They come first, in the broker's order, and
/// replace the violations that they repeat.
pub(super) fn with_rejections(
    profile: ComparisonResult,
    broker: ComparisonResult,
) -> ComparisonResult {
    let combine = |mut rejections: Vec<AnyViolation>, mut others: Vec<AnyViolation>| {
        rejections.retain(|violation| violation.pulsar_rejection.is_some());
        let key = |violation: &AnyViolation| {
            let AnyViolation {
                element, changes, ..
            } = violation;
            (
                violation.rule,
                violation.direction,
                element.clone(),
                changes.clone(),
            )
        };
        let known: HashSet<_> = rejections.iter().map(key).collect();
        others.retain(|violation| !known.contains(&key(violation)));
        rejections.extend(others);
        rejections
    };
    ComparisonResult {
        violations: combine(broker.violations, profile.violations),
        opposite: combine(broker.opposite, profile.opposite),
        work: broker.work,
        ..profile
    }
}

/// Turns the profile's breaks into warnings, and returns whether there were any. The broker's rejections stand.
pub(super) fn lower_breaks(results: &mut [ComparisonResult], levels: &LevelPolicy) -> bool {
    let mut has_break = false;
    for result in results {
        let directions = result.directions();
        for violation in &mut result.violations {
            let is_own = violation.pulsar_rejection.is_none() && !violation.is_undecided;
            if is_own && levels.is_break(violation, directions) {
                violation.class = RuleClass::Warning;
                has_break = true;
            }
        }
    }
    has_break
}
