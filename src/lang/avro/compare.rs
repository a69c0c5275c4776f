//! Compares two versions of a schema, by taking the steps of the other modules in order.

use super::budget::AvroBudget;
use super::claim::{self, AvroClaimer, AvroSite};
use super::diff::AvroDiff;
use super::matching::AvroMatching;
use super::resolve::{AvroEncoding, AvroReading};
use super::schema::AvroSchema;
use super::stack::on_large_stack;
use crate::model::{Claim, Direction, OldNew};

/// What a comparison is asked.
#[derive(Clone, Copy, Debug)]
pub struct AvroRequest<'a> {
    /// Who must be able to read whom.
    pub directions: &'a [Direction],
    /// How the values are encoded.
    pub encoding: AvroEncoding,
}

/// Returns claims for all that differs between two versions, in this order:
///
/// 1. Those about reading in the directions of the request, starting with the last. In each
///    direction, what Avro's own check rejects comes first.
/// 2. If there are any such claims, those about reading in the other direction.
/// 3. Those that are the same whichever version reads.
/// 4. `COMPARISON_LIMIT_EXCEEDED`, for each step that reached a limit.
pub fn compare(schemas: OldNew<&AvroSchema>, request: &AvroRequest<'_>) -> Vec<Claim<AvroSite>> {
    let claims = on_large_stack(|| find_claims(schemas, request));
    claims.unwrap_or_else(|| vec![claim::limit_exceeded(schemas.new, None)])
}

/// Does the work of [`compare`] on the current thread: lists what differs, claims what that does to
/// readers, and then claims all changes that are left.
fn find_claims(schemas: OldNew<&AvroSchema>, request: &AvroRequest<'_>) -> Vec<Claim<AvroSite>> {
    let mut budget = AvroBudget::default();
    let matching = AvroMatching::new(schemas, &mut budget);
    let diff = AvroDiff::new(&matching, &mut budget);

    let mut claimer = AvroClaimer::new(schemas, &diff);
    let mut readings = AvroReadingClaims::new(schemas, request.encoding);
    for &direction in request.directions.iter().rev() {
        readings.add(direction, &mut claimer);
    }

    // The advice for a break depends on whether the other direction works.
    if !readings.is_empty() {
        for direction in Direction::BOTH {
            if !request.directions.contains(&direction) {
                // Nobody asked about this direction, so its claims must not use up any changes.
                // With a separate claimer, `claim_rest` still reports them.
                readings.add(direction, &mut AvroClaimer::new(schemas, &diff));
            }
        }
    }

    let mut claims = readings.problems;
    claims.extend(claimer.claim_rest(&matching));
    claims.extend(readings.exceeded_limits);
    if budget.is_exhausted() {
        claims.push(claim::limit_exceeded(schemas.new, None));
    }
    claims
}

/// Collects the claims about how two versions read each other's values.
struct AvroReadingClaims<'a> {
    schemas: OldNew<&'a AvroSchema>,
    encoding: AvroEncoding,
    /// What a reader does not get as it was written.
    problems: Vec<Claim<AvroSite>>,
    /// One claim for each direction that was too complex to be checked completely.
    exceeded_limits: Vec<Claim<AvroSite>>,
}

impl<'a> AvroReadingClaims<'a> {
    fn new(schemas: OldNew<&'a AvroSchema>, encoding: AvroEncoding) -> Self {
        Self {
            schemas,
            encoding,
            problems: Vec::new(),
            exceeded_limits: Vec::new(),
        }
    }

    /// Checks one direction, and adds its claims. `claimer` notes which changes they explain.
    fn add(&mut self, direction: Direction, claimer: &mut AvroClaimer<'_>) {
        let reading = AvroReading::new(self.schemas, direction, self.encoding);
        if reading.is_incomplete {
            let claim = claim::limit_exceeded(self.schemas.new, Some(direction));
            self.exceeded_limits.push(claim);
        }
        self.problems
            .extend(claimer.claim_reading(reading, direction));
    }

    fn is_empty(&self) -> bool {
        self.problems.is_empty() && self.exceeded_limits.is_empty()
    }
}
