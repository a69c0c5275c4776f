//! Avro's reader/writer compatibility check, as used by Confluent's registry.
//!
//! Avro for Java has two checks. Pulsar uses schema resolution (see `readability`), which prepares to
//! read data. The check in this module follows the specification instead: it compares record names
//! and enum symbols, accepts any compatible union member, and never inspects default values.
//!
//! `walk` finds incompatibilities, and `mismatch` maps them to declarations.

mod mismatch;
mod walk;

pub use mismatch::{AvroMismatch, AvroMismatchKind};

use super::compiler::AvroSchema;
use super::stack::with_enough_stack;
use crate::model::{Direction, OldNew};

/// Returns every incompatibility in the given direction, or `None` if the schemas are too complex
/// to check.
pub fn incompatibilities(
    versions: OldNew<&AvroSchema>,
    direction: Direction,
) -> Option<Vec<AvroMismatch>> {
    with_enough_stack(versions, || walk::incompatibilities(versions, direction))?
}
