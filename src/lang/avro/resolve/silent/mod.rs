//! Finds what Avro's own check accepts, although readers fail on some values, lose them, or
//! misread them.
//!
//! The resolution says which type is read as which. Each module here looks at those pairs for one
//! sort of trouble.

mod unions;
mod symbols;
mod values;
mod names;
mod defaults;

use itertools::Itertools;

use super::problem::Problem;
use super::resolution::{LeafUse, Resolution};
use crate::lang::avro::schema::AvroType;
use crate::model::{Direction, WriterReader};

/// How many problems of one sort are listed. This limits the memory for a large enum that many
/// small ones replace.
const MAX_PROBLEMS: usize = 10_000;

/// The value of a symbol or a field in the version that has it.
const PRESENT: &str = "present";

/// The problems that Avro's own check overlooks.
#[derive(Default)]
pub(super) struct SilentProblems {
    pub(super) problems: Vec<Problem>,
    /// Whether there are more than [`MAX_PROBLEMS`] of some sort.
    pub(super) is_incomplete: bool,
}

impl SilentProblems {
    /// Adds problems of one sort, up to the limit.
    fn add(&mut self, mut problems: impl Iterator<Item = Problem>) {
        self.problems.extend(problems.by_ref().take(MAX_PROBLEMS));
        self.is_incomplete |= problems.next().is_some();
    }
}

/// Returns the problems that Avro's own check overlooks, one sort after the other.
pub(super) fn problems(resolution: &Resolution<'_>, direction: Direction) -> SilentProblems {
    let mut found = SilentProblems::default();

    // Enums, fixed types and primitives can lose or change values.
    let leaves = distinct_leaves(resolution);
    found.add(symbols::unknown_symbols(&leaves, resolution, direction));
    found.add(values::changed_values(&leaves, resolution, direction));

    // An old reader that replaces a new symbol by its enum's default works as intended. That is
    // only a problem if a new reader does it to a symbol that was removed.
    if direction == Direction::Backward {
        found.add(symbols::replaced_symbols(&leaves, resolution, direction));
    }

    // A type can be read under another name. In a union, a record can even be confused with an
    // unrelated one.
    let confused = unions::confused_pairs(resolution);
    found.add(names::misnamed_records(&confused, resolution, direction));
    found.add(names::misnamed_leaves(&leaves, resolution, direction));

    found.add(defaults::unusable_defaults(
        &confused, resolution, direction,
    ));
    found
}

/// Returns the pairs of enums, fixed types and primitives that have to be looked at.
///
/// A named type can be used in many fields, but is reported once. A primitive belongs to its field.
fn distinct_leaves<'a>(resolution: &'a Resolution<'_>) -> Vec<&'a LeafUse> {
    let identity = |leaf: &&LeafUse| match resolution.schemas.types(leaf.ids).reader.name {
        Some(_) => (leaf.ids, None),
        None => (leaf.ids, Some((leaf.node.owner, leaf.node.field_indices))),
    };
    resolution.leaves.iter().unique_by(identity).collect()
}

/// Returns the full name of a type, which is empty if it has none.
fn name_or_empty(avro_type: &AvroType) -> &str {
    avro_type.full_name().unwrap_or_default()
}

/// Returns the byte offsets of two types.
fn type_offsets(types: WriterReader<&AvroType>) -> WriterReader<usize> {
    types.map(|avro_type| avro_type.offset)
}
