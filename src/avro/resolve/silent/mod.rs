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
use super::resolution::{LeafUse, Resolution, TOP_LEVEL};
use crate::avro::schema::AvroType;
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

/// Returns the problems that Avro's own check overlooks.
pub(super) fn problems(resolution: &Resolution<'_>, direction: Direction) -> SilentProblems {
    let leaves = distinct_leaves(resolution);
    let leaf_types = leaves.iter().map(|leaf| resolution.schemas.types(leaf.ids));

    // The entry for the top level stands for the schemas as a whole, not for two records.
    let reached = resolution.reached.iter().copied();
    let records = reached.filter(|&pair| pair != TOP_LEVEL);
    let confused = unions::confused_pairs(resolution);

    let mut found = SilentProblems::default();
    found.add(symbols::unknown_symbols(leaf_types.clone(), direction));

    let changed_values = leaves
        .iter()
        .filter_map(|leaf| values::changed_value(leaf, resolution, direction));
    found.add(changed_values);

    // An old reader that replaces a new symbol by its enum's default works as intended. That is
    // only a problem if a new reader does it to a symbol that was removed.
    if direction == Direction::Backward {
        found.add(symbols::replaced_symbols(leaf_types, direction));
    }

    let other_records = names::other_records(records.clone(), &confused, resolution, direction);
    found.add(other_records);

    let renamed_types = leaves
        .iter()
        .filter_map(|leaf| names::renamed_type(leaf.ids, resolution, direction));
    found.add(renamed_types);

    let unconfused = records.filter(|pair| !confused.contains(pair));
    let unusable_defaults = defaults::unusable_defaults(unconfused, resolution, direction);
    found.add(unusable_defaults);
    found
}

/// Returns the pairs of enums, fixed types and primitives that have to be looked at.
///
/// A named type can be used in many fields, but is reported once. A primitive belongs to its field.
fn distinct_leaves<'a>(resolution: &'a Resolution<'_>) -> Vec<&'a LeafUse> {
    let identity = |leaf: &&LeafUse| match resolution.schemas.types(leaf.ids).reader.name {
        Some(_) => (leaf.ids, None),
        None => (leaf.ids, Some((leaf.site.owner, leaf.site.field_indices))),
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
