//! Compares two versions of a schema, by taking the steps of the other modules in order.

use foldhash::HashSet;

use super::budget::AvroBudget;
use super::diff::AvroDiff;
use super::matching::AvroMatching;
use super::resolve::{AvroEncoding, AvroReading};
use super::schema::AvroSchema;
use super::stack::on_large_stack;
use super::violation::{self, AvroCollector, AvroNode};
use crate::model::{Direction, OldNew, Violation};

/// What a comparison is asked.
#[derive(Clone, Copy, Debug)]
pub struct AvroRequest<'a> {
    /// Who must be able to read whom.
    pub directions: &'a [Direction],
    /// How the values are encoded.
    pub encoding: AvroEncoding,
}

/// Returns violations for all that differs between two versions, in this order:
///
/// 1. Those about reading in the directions of the request, starting with the last. In each
///    direction, what Avro's own check rejects comes first.
/// 2. If there are any such violations, those about reading in the other direction.
/// 3. Those that are the same whichever version reads.
/// 4. `COMPARISON_LIMIT_EXCEEDED`, for each step that reached a limit.
pub fn compare(
    schemas: OldNew<&AvroSchema>,
    request: &AvroRequest<'_>,
) -> Vec<Violation<AvroNode>> {
    let violations = on_large_stack(|| find_violations(schemas, request));
    violations.unwrap_or_else(|| vec![violation::limit_exceeded(schemas.new, None)])
}

/// Does the work of [`compare`] on the current thread: lists what differs, handles what that does
/// to readers, and then handles all changes that are left.
fn find_violations(
    schemas: OldNew<&AvroSchema>,
    request: &AvroRequest<'_>,
) -> Vec<Violation<AvroNode>> {
    let mut budget = AvroBudget::default();
    let matching = AvroMatching::new(schemas, &mut budget);
    let diff = AvroDiff::new(&matching, &mut budget);

    let mut collector = AvroCollector::new(schemas, &diff);
    let mut readings = AvroReadingViolations::new(&matching, request.encoding);
    for &direction in request.directions.iter().rev() {
        readings.add(direction, &mut collector);
    }

    // The advice for a break depends on whether the other direction works.
    if !readings.is_empty() {
        for direction in Direction::BOTH {
            if !request.directions.contains(&direction) {
                // Nobody asked about this direction, so its violations must not use up any changes.
                // With a separate collector, `handle_rest` still reports them.
                readings.add(direction, &mut AvroCollector::new(schemas, &diff));
            }
        }
    }

    let mut violations = readings.problems;
    violations.extend(collector.handle_rest(&matching));
    violations.extend(readings.exceeded_limits);
    if budget.is_exhausted() {
        violations.push(violation::limit_exceeded(schemas.new, None));
    }
    violations
}

/// Collects the violations about how two versions read each other's values.
struct AvroReadingViolations<'a> {
    matching: &'a AvroMatching<'a>,
    encoding: AvroEncoding,
    /// What a reader does not get as it was written.
    problems: Vec<Violation<AvroNode>>,
    /// One violation for each direction that was too complex to be checked completely.
    exceeded_limits: Vec<Violation<AvroNode>>,
}

impl<'a> AvroReadingViolations<'a> {
    fn new(matching: &'a AvroMatching<'a>, encoding: AvroEncoding) -> Self {
        Self {
            matching,
            encoding,
            problems: Vec::new(),
            exceeded_limits: Vec::new(),
        }
    }

    /// Checks one direction, and adds its violations. `collector` notes which changes they explain.
    fn add(&mut self, direction: Direction, collector: &mut AvroCollector<'_>) {
        let schemas = self.matching.schemas;
        let mut found =
            collector.handle_reading(self.read(schemas, direction), direction, self.encoding);

        // A reader that rejects a renamed type never looks inside it, so read again with equal names.
        if found
            .iter()
            .any(|violation| violation.node.is_rejected_by_avro())
            && let Some(old) = &self.matching.apply_renames()
        {
            let reported: HashSet<_> = found.iter().map(|it| it.element.clone()).collect();
            let mut reading = self.read(OldNew { old, ..schemas }, direction);
            reading
                .problems
                .retain(|problem| !reported.contains(&problem.element));
            found.extend(collector.handle_reading(reading, direction, self.encoding));
        }
        self.problems.extend(found);
    }

    fn read(&mut self, schemas: OldNew<&AvroSchema>, direction: Direction) -> AvroReading {
        let reading = AvroReading::new(schemas, direction, self.encoding);
        if reading.is_incomplete {
            self.exceeded_limits
                .push(violation::limit_exceeded(schemas.new, Some(direction)));
        }
        reading
    }

    fn is_empty(&self) -> bool {
        self.problems.is_empty() && self.exceeded_limits.is_empty()
    }
}
