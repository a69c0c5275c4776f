//! The broker's checker for native Protobuf schemas (PIP-246; contract, sections 2 to 5).
//!
//! It applies the same rules as `protobuf::read`, but in its own way. It walks from the root
//! message in a fixed order, reports the first problem, rejects constructs that it does not cover,
//! and gives up after some work. All of that decides its verdict and its log, so it is reproduced
//! here, and the conformance vectors pin it. Unlike the broker, our walk goes on after a problem,
//! so that accepting one change hides no other.
//!
//! `scan` looks for unsupported constructs, `walk` compares, `budget` counts the work, and `facts`
//! has the values for the broker's line. `files` applies its view to whole files.

mod budget;
mod facts;
mod scan;
mod walk;
mod files;

pub use files::compare_files;
pub use scan::Scan;
#[cfg(any(test, fuzzing))]
pub use walk::BrokerReading;
pub use walk::can_read;

use crate::lang::protobuf::{
    self, Collector, Compared, ComparisonRequest, Diff, Matching, ProtobufViolation, Renames,
};
use crate::model::Direction;

/// Compares the root messages of a matching as the broker does, and adds what it does not look for.
pub fn compare_roots(diff: &Diff<'_>, request: ComparisonRequest<'_>) -> Compared {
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

    // The broker knows nothing about JSON, and only gets to a type through a field that both
    // versions have. So our own rules look at all types, and add what it has overlooked.

    let mut overlooked = protobuf::read::violations(diff, &request, Renames::Ignored);
    overlooked.retain(|violation| is_overlooked(violation, &violations));
    for violation in overlooked {
        violations.add(violation);
    }

    Compared {
        work,
        ..Compared::with_reading_violations(diff, violations)
    }
}

/// Runs the broker's comparison in the directions of the request. If it rejects any, the other
/// direction follows, which shows whether an order of upgrades helps.
fn read_as_broker(
    matching: &Matching<'_>,
    request: ComparisonRequest<'_>,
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

/// Whether one of our own violations says something that the broker's `violations` do not.
fn is_overlooked(violation: &ProtobufViolation, violations: &Collector<'_>) -> bool {
    if violation.is_about_json() {
        return true;
    }
    let first_change = violation.changes.first();
    first_change.is_some_and(|change| !violations.understands(violation.node.location, change))
}
