//! Finds what Avro's own check accepts, although readers fail on some values, lose them, or
//! misread them.
//!
//! The resolution says which type is read as which. Each module here looks at those pairs for one
//! sort of trouble.

mod unions;
mod symbols;
mod values;
mod renames;
mod edits;

use itertools::Itertools;

use super::problem::{MAX_PROBLEMS, Problem};
use super::resolution::{Resolution, TOP_LEVEL};
use super::writer_reader::WriterReader;
use crate::avro::schema::{AvroSchema, AvroType};
use crate::model::Direction;

/// Returns the silent problems in a resolution, in the order of the new version's text.
pub(super) fn problems(resolution: &Resolution<'_>, direction: Direction) -> Vec<Problem> {
    let schemas = resolution.schemas;
    let records = reached_records(resolution);

    // A pair of enums, fixed types or primitives can be used many times, but is reported once.
    let leaves = resolution
        .leaves
        .iter()
        .unique_by(|leaf| leaf.ids)
        .collect_vec();
    let leaf_types = leaves.iter().map(|leaf| schemas.types(leaf.ids));

    let mut problems = symbols::unknown_symbols(leaf_types.clone(), direction);
    for leaf in &leaves {
        problems.extend(values::changed_value(leaf, resolution, direction));
    }
    for &pair in &records.confused {
        problems.push(unions::confused_member(pair, direction));
    }

    // For old readers, the default of an enum is there to take new symbols.
    if direction == Direction::Backward {
        problems.extend(symbols::replaced_symbols(leaf_types.clone(), direction));
    }

    let mut matched_types = records.matched;
    matched_types.extend(leaf_types);
    problems.extend(edit_problems(schemas, &matched_types, direction));

    problems.sort_by_key(|problem| problem.offsets.new);
    problems
}

/// Returns what was renamed, added and removed in pairs that are two versions of the same type,
/// and the defaults that common libraries cannot use.
fn edit_problems(
    schemas: WriterReader<&AvroSchema>,
    pairs: &[WriterReader<&AvroType>],
    direction: Direction,
) -> Vec<Problem> {
    let mut problems = Vec::new();
    if !schemas.reader.is_json {
        for &pair in pairs {
            problems.extend(renames::renamed_type(pair, direction));
        }
    }

    let renamed_fields = pairs
        .iter()
        .filter(|pair| pair.writer.kind.is_record())
        .flat_map(|&records| renames::renamed_fields(schemas, records, direction));
    problems.extend(renamed_fields.take(MAX_PROBLEMS));

    // This comes last, because a renamed field is neither added nor removed.
    problems.extend(edits::problems(schemas, pairs, &problems, direction));
    problems
}

/// The pairs of records in which the reader's really reads the writer's.
#[derive(Default)]
struct ReachedRecords<'a> {
    /// The pairs that are two versions of one record.
    matched: Vec<WriterReader<&'a AvroType>>,
    /// The pairs in which the reader takes a member of a union for a different record.
    confused: Vec<WriterReader<&'a AvroType>>,
}

/// Sorts the pairs of records that the top level leads to by whether they belong together.
fn reached_records<'a>(resolution: &Resolution<'a>) -> ReachedRecords<'a> {
    let suspects = unions::suspect_pairs(resolution);

    let mut reached = ReachedRecords::default();
    for &pair in &resolution.reached {
        if pair == TOP_LEVEL {
            continue;
        }
        let records = resolution.records(pair);
        if suspects.contains(&pair) && records.writer.full_name() != records.reader.full_name() {
            reached.confused.push(records);
        } else {
            reached.matched.push(records);
        }
    }
    reached
}

/// Returns the full name of a type, which is empty if it has none.
fn name_or_empty(avro_type: &AvroType) -> &str {
    avro_type.full_name().unwrap_or_default()
}

/// Returns the byte offsets of two types.
fn type_offsets(types: WriterReader<&AvroType>) -> WriterReader<usize> {
    types.map(|avro_type| avro_type.offset)
}
