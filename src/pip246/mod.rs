//! The broker's checker for native Protobuf schemas (PIP-246; contract, sections 2 to 5).
//!
//! The broker applies the same rules as `protobuf::read`, but with a different algorithm. It walks
//! from the root message in a fixed order, reports the first problem, rejects unsupported
//! constructs and enforces a work limit. These details determine its verdict and log output, so
//! they are reproduced here and pinned by the conformance vectors. Unlike the broker, we continue
//! after the first problem, so that accepting one change cannot hide another.
//!
//! `scan` finds unsupported constructs, `walk` compares messages, `budget` tracks work, and `facts`
//! provides the logged values. `files` applies the checker to whole files.

mod budget;
mod facts;
mod scan;
mod walk;
mod outermost;
mod files;

pub use files::compare_files;
pub use scan::Scan;
#[cfg(any(test, fuzzing))]
pub use walk::BrokerReading;
pub use walk::can_read;

use crate::lang::protobuf::{
    self, Collector, Diff, Matching, ProtobufViolation, Renames, RuleOptions, RuleResults,
};
use crate::model::Direction;

/// Compares root messages the way the broker does, then adds the violations it does not check for.
pub fn compare_roots(diff: &Diff<'_>, request: RuleOptions<'_>) -> RuleResults {
    let mut violations = Collector::new(request);
    let mut work = Vec::new();
    for (direction, reading) in read_as_broker(diff.matching, request) {
        if let Some(finished) = reading.work {
            work.push((direction, finished));
        }
        for violation in reading.violations {
            violations.add(violation);
        }
    }

    // The broker ignores JSON and only reaches types through fields present in both versions. Run
    // our own rules on all types to catch anything it missed.

    let mut overlooked = protobuf::readability::violations(diff, &request, Renames::Ignored);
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
    request: RuleOptions<'_>,
) -> Vec<(Direction, walk::BrokerReading)> {
    let mut readings = Vec::new();
    let mut is_rejected = false;
    for direction in request.asked_directions_first() {
        if is_rejected || request.directions.contains(&direction) {
            let reading = can_read(matching, direction);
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
