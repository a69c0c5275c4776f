//! Finds changes that pass Avro's own check but cause readers to reject, lose or misread values.
//!
//! Each submodule searches the resolved type pairs for one kind of problem.

mod unions;
mod symbols;
mod values;
mod names;
mod defaults;

use itertools::Itertools;

use super::problem::Problem;
use super::resolution::{LeafUse, Resolution};
use crate::lang::avro::compiler::{AvroSchema, AvroType};
use crate::model::{Direction, WriterReader};

/// The maximum number of problems of each kind. Bounds memory when many small enums replace a large
/// one.
const MAX_PROBLEMS: usize = 10_000;

/// The problems that Avro's own check overlooks.
#[derive(Default)]
pub(super) struct SilentProblems {
    pub(super) problems: Vec<Problem>,
    /// Whether any kind of problem exceeded [`MAX_PROBLEMS`].
    pub(super) is_incomplete: bool,
}

impl SilentProblems {
    /// Adds problems of one kind, up to the limit.
    fn add(&mut self, mut problems: impl Iterator<Item = Problem>) {
        self.problems.extend(problems.by_ref().take(MAX_PROBLEMS));
        self.is_incomplete |= problems.next().is_some();
    }
}

/// Returns the problems that Avro's own check misses, grouped by kind. `writer` is the schema
/// before the reader's aliases renamed its types.
pub(super) fn problems(
    resolution: &Resolution<'_>,
    writer: &AvroSchema,
    direction: Direction,
) -> SilentProblems {
    let mut found = SilentProblems::default();
    let declared = WriterReader {
        writer,
        ..resolution.schemas
    };

    // Enums, fixed types and primitives can lose or change values.
    let leaves = distinct_leaves(resolution);
    found.add(symbols::unknown_symbols(&leaves, resolution, direction));
    found.add(values::changed_values(
        &leaves, resolution, declared, direction,
    ));

    // An old reader falling back to the enum default for a new symbol is working as intended. It is
    // only a problem when a new reader does so for a removed symbol.
    if direction == Direction::Backward {
        found.add(symbols::replaced_symbols(&leaves, resolution, direction));
    }

    // A type can be read under a different name. In a union, a record can even be confused with an
    // unrelated record.
    let confused = unions::confused_pairs(resolution);
    found.add(names::misnamed_records(
        &confused, resolution, declared, direction,
    ));
    let renamed_type = |leaf: &&LeafUse| names::renamed_type(leaf.ids, declared, direction);
    found.add(leaves.iter().filter_map(renamed_type));

    found.add(defaults::unusable_defaults(
        &confused, resolution, direction,
    ));
    found
}

/// Deduplicates the enum, fixed and primitive pairs.
///
/// A named type is reported once, however many fields use it. A primitive is reported per field.
fn distinct_leaves<'a>(resolution: &'a Resolution<'_>) -> Vec<&'a LeafUse> {
    let identity = |leaf: &&LeafUse| match resolution.schemas.types(leaf.ids).reader.name {
        Some(_) => (leaf.ids, None),
        None => (leaf.ids, Some((leaf.node.owner, leaf.node.field_indices))),
    };
    resolution.leaves.iter().unique_by(identity).collect()
}

fn name_or_empty(avro_type: &AvroType) -> &str {
    avro_type.full_name().unwrap_or_default()
}

fn type_offsets(types: WriterReader<&AvroType>) -> WriterReader<usize> {
    types.map(|avro_type| avro_type.offset)
}
