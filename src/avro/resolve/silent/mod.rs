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
use crate::avro::schema::{AvroSchema, AvroType};
use crate::model::{Direction, WriterReader};

/// Returns the problems that Avro's own check overlooks, in the order of the new version's text.
pub(super) fn problems(resolution: &Resolution<'_>, direction: Direction) -> Vec<Problem> {
    let schemas = resolution.schemas;
    let record_pairs = reached_records(resolution);

    // A leaf is a pair of enums, fixed types or primitives. It can be used in many fields, but is
    // reported once.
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
    for &pair in &record_pairs.confused {
        problems.push(unions::confused_member(pair, direction));
    }

    // An old reader that replaces a new symbol by its enum's default works as intended. That is
    // only a problem if a new reader does it to a symbol that was removed.
    if direction == Direction::Backward {
        problems.extend(symbols::replaced_symbols(leaf_types.clone(), direction));
    }

    let mut matched_types = record_pairs.matched;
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

    // This needs the renames from above, so that it does not report a renamed field as one that
    // was removed and one that was added.
    problems.extend(edits::problems(schemas, pairs, &problems, direction));
    problems
}

/// The pairs of a writer's record and the reader's record that Avro reads it as.
#[derive(Default)]
struct ReachedRecords<'a> {
    /// The pairs that are two versions of one record.
    matched: Vec<WriterReader<&'a AvroType>>,
    /// The pairs in which the reader takes a member of a union for a different record.
    confused: Vec<WriterReader<&'a AvroType>>,
}

/// Returns the pairs of records that are used when data is read, split by whether the two records
/// are versions of the same one.
fn reached_records<'a>(resolution: &Resolution<'a>) -> ReachedRecords<'a> {
    let confused_pairs = unions::confused_pairs(resolution);

    let mut reached = ReachedRecords::default();
    for &pair in &resolution.reached {
        // This entry stands for the schemas as a whole, not for two records.
        if pair == TOP_LEVEL {
            continue;
        }
        let records = resolution.records(pair);
        if confused_pairs.contains(&pair) {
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
