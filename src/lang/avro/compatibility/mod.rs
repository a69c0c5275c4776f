//! Avro's check of a reader and a writer, which Confluent's registry uses.
//!
//! Avro for Java has two checks. The one in `resolve` prepares to read data, and is Pulsar's. This
//! one follows the specification instead: it cares about the names of records and the symbols of
//! enums, takes any member of a union that fits, and never looks at the value of a default.
//!
//! `walk` finds what does not fit, and `incompatibility` says where people have to look for it.

mod incompatibility;
mod walk;

pub use incompatibility::{Incompatibility, IncompatibilityKind};

use super::schema::AvroSchema;
use super::stack::on_large_stack;
use crate::model::{Direction, OldNew};

/// Returns all reasons why the reader of a direction does not fit the writer, or `None` if the
/// schemas are too complex to tell.
pub fn incompatibilities(
    versions: OldNew<&AvroSchema>,
    direction: Direction,
) -> Option<Vec<Incompatibility>> {
    on_large_stack(|| walk::incompatibilities(versions, direction))?
}
