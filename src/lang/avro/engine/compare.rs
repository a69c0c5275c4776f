//! Compares two versions of a schema by running each stage in order.

use foldhash::HashSet;

use crate::lang::avro::compare::budget::AvroBudget;
use crate::lang::avro::compare::diff::AvroDiff;
use crate::lang::avro::compare::matching::AvroMatching;
use crate::lang::avro::compiler::AvroSchema;
use crate::lang::avro::readability::{AvroEncoding, AvroReading};
use crate::lang::avro::rules::violation::{self, AvroCollector, AvroNode};
use crate::lang::avro::stack::with_enough_stack;
use crate::model::{Direction, OldNew, Rule, Violation};

/// Options for a comparison.
#[derive(Clone, Copy)]
pub struct AvroOptions<'a> {
    /// The directions in which the versions must be compatible.
    pub directions: &'a [Direction],
    pub encoding: AvroEncoding,
    /// Whether a rule is an error. Names and types are only checked for generated code if that rule is.
    pub is_enforced: &'a (dyn Fn(&Rule) -> bool + Sync),
    /// See [`AvroMatching::is_in_both_versions`].
    pub is_in_both_versions: &'a (dyn Fn(&str) -> bool + Sync),
}

/// Returns violations for every difference between two versions, in this order:
///
/// 1. Read violations in the requested directions, last direction first. Within a direction,
///    changes rejected by Avro's own check come first.
/// 2. Read violations in the other direction, if step 1 found any.
/// 3. Violations that do not depend on the direction.
/// 4. `COMPARISON_LIMIT_EXCEEDED`, for each stage that hit a limit.
pub fn compare(
    schemas: OldNew<&AvroSchema>,
    options: &AvroOptions<'_>,
) -> Vec<Violation<AvroNode>> {
    let violations = with_enough_stack(schemas, || find_violations(schemas, options));
    violations.unwrap_or_else(|| vec![violation::limit_exceeded(schemas.new, None)])
}

/// Runs [`compare`] on the current thread. Diffs the schemas, handles the changes that affect
/// readers, then handles the remaining changes.
fn find_violations(
    schemas: OldNew<&AvroSchema>,
    options: &AvroOptions<'_>,
) -> Vec<Violation<AvroNode>> {
    let mut budget = AvroBudget::default();
    let mut matching = AvroMatching::new(schemas, &mut budget);
    matching.is_in_both_versions = options.is_in_both_versions;
    let diff = AvroDiff::new(&matching, &mut budget);

    let new_collector = || AvroCollector::new(&matching, &diff, options.is_enforced);
    let mut collector = new_collector();
    let mut readings = AvroReadingViolations::new(&matching, options.encoding);
    for &direction in options.directions.iter().rev() {
        readings.add(direction, &mut collector);
    }

    // The advice for a break depends on whether the other direction works.
    if !readings.is_empty() {
        for direction in Direction::BOTH {
            if !options.directions.contains(&direction) {
                // This direction was not requested, so its violations must not mark changes as
                // handled. A throwaway collector leaves those changes for `handle_rest`.
                readings.add(direction, &mut new_collector());
            }
        }
    }

    let mut violations = readings.problems;
    violations.extend(collector.handle_rest());
    violations.extend(readings.exceeded_limits);
    if budget.is_exhausted() {
        violations.push(violation::limit_exceeded(schemas.new, None));
    }
    violations
}

/// Collects the violations that occur when one version reads the other's data.
struct AvroReadingViolations<'a> {
    matching: &'a AvroMatching<'a>,
    encoding: AvroEncoding,
    /// Violations for values that are not read back as written.
    problems: Vec<Violation<AvroNode>>,
    /// One violation per direction that was too complex to check completely.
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

    /// Checks one direction and adds its violations, marking the changes they explain as handled in
    /// `collector`.
    fn add(&mut self, direction: Direction, collector: &mut AvroCollector<'_>) {
        let schemas = self.matching.schemas;
        let mut violations = collector.handle_reading(self.read(schemas, direction), direction);

        // If `Address` was renamed to `Location`, a reader rejects the name and never looks at the
        // fields. Check again with the renames applied, so that the rename does not hide a break inside
        // the type.
        if violations
            .iter()
            .any(|violation| violation.node.is_rejected_by_avro())
            && let Some(old) = &self.matching.apply_renames()
        {
            let reported: HashSet<_> = violations
                .iter()
                .map(|violation| violation.element.clone())
                .collect();
            let mut reading = self.read(OldNew { old, ..schemas }, direction);
            reading
                .problems
                .retain(|problem| !reported.contains(&problem.element));
            let mut inside = collector.handle_reading(reading, direction);

            // An aliased field that the reader fails on is not also lost. The two findings have different elements.
            let renames = violations
                .iter()
                .filter_map(|known| known.node.rename.as_ref());
            let aliased: HashSet<_> = renames
                .filter(|rename| rename.has_alias())
                .map(|rename| rename.edits)
                .collect();
            inside.retain(|inner| {
                let rename = inner.node.rename.as_ref();
                rename.is_none_or(|rename| !aliased.contains(&rename.edits))
            });
            violations.extend(inside);
        }
        self.problems.extend(violations);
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
