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

/// Does the work of [`compare`] on the current thread.
fn find_claims(schemas: OldNew<&AvroSchema>, request: &AvroRequest<'_>) -> Vec<Claim<AvroSite>> {
    let mut budget = AvroBudget::default();
    let matching = AvroMatching::new(schemas, &mut budget);
    let diff = AvroDiff::new(&matching, &mut budget);

    let mut claimer = AvroClaimer::new(schemas, &diff);
    let mut claims = Vec::new();
    let mut limits = Vec::new();
    for &direction in request.directions.iter().rev() {
        let reading = AvroReading::new(schemas, direction, request.encoding);
        if reading.is_incomplete {
            limits.push(claim::limit_exceeded(schemas.new, Some(direction)));
        }
        claims.extend(claimer.claim_reading(reading, direction));
    }

    // The advice for a break depends on whether the other direction works. What is claimed there
    // does not count, so a claimer of its own leaves those changes to be reported below.
    let is_affected = !claims.is_empty() || !limits.is_empty();
    for direction in Direction::BOTH {
        if is_affected && !request.directions.contains(&direction) {
            let reading = AvroReading::new(schemas, direction, request.encoding);
            if reading.is_incomplete {
                limits.push(claim::limit_exceeded(schemas.new, Some(direction)));
            }
            claims.extend(AvroClaimer::new(schemas, &diff).claim_reading(reading, direction));
        }
    }

    claims.extend(claimer.claim_rest(&matching));
    claims.extend(limits);
    if budget.is_exhausted() {
        claims.push(claim::limit_exceeded(schemas.new, None));
    }
    claims
}
