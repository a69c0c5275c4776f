//! Applies the checker to the root messages of a topic, and adds what the broker overlooks.

use super::walk::{BrokerReading, walk};
use crate::lang::protobuf::{
    self, Collector, Diff, Matching, ProtobufViolation, Renames, RuleOptions, RuleResults,
};
use crate::model::Direction;

/// Compares root messages the way the broker does, then adds the violations it does not check for.
pub fn compare_roots(diff: &Diff<'_>, options: RuleOptions<'_>) -> RuleResults {
    let mut violations = Collector::new(options);
    let mut work = Vec::new();
    for (direction, reading) in read_as_broker(diff.matching, options) {
        if let Some(finished) = reading.work {
            work.push((direction, finished));
        }
        for violation in reading.violations {
            violations.add(violation);
        }
    }

    // The broker ignores JSON and only reaches types through fields present in both versions. Run
    // our own rules on all types to catch anything it missed.
    let mut overlooked = protobuf::readability::violations(diff, &options, Renames::Ignored);
    overlooked.retain(|violation| is_overlooked(violation, &violations));
    for violation in overlooked {
        violations.add(violation);
    }

    RuleResults {
        work,
        ..RuleResults::with_reading_violations(diff, violations)
    }
}

/// Runs the broker's comparison in the requested directions. After a rejection, the opposite
/// direction is also checked, to find out whether upgrade order would help.
fn read_as_broker(
    matching: &Matching<'_>,
    options: RuleOptions<'_>,
) -> Vec<(Direction, BrokerReading)> {
    let mut readings = Vec::new();
    let mut is_rejected = false;
    for direction in options.asked_directions_first() {
        if is_rejected || options.directions.contains(&direction) {
            let reading = walk(matching, direction);
            is_rejected |= !reading.violations.is_empty();
            readings.push((direction, reading));
        }
    }
    readings
}

/// Whether one of our violations reports something not covered by the broker's `violations`.
fn is_overlooked(violation: &ProtobufViolation, violations: &Collector<'_>) -> bool {
    if violation.is_about_json() {
        return true;
    }
    let first_change = violation.changes.first();
    first_change.is_some_and(|change| !violations.understands(violation.node.location, change))
}
