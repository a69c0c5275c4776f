//! Finds the defaults that a reader needs, and that Avro for Java can use but common libraries
//! cannot. A reader needs the default of a field exactly if the writer lacks that field.

use std::collections::HashSet;

use super::{PRESENT, name_or_empty};
use crate::lang::avro::resolve::problem::{Problem, ProblemKind};
use crate::lang::avro::resolve::resolution::{RecordPairId, Resolution, UseSite};
use crate::lang::avro::resolve::trigger::TriggerValue;
use crate::lang::avro::schema::{AvroField, AvroType, DefaultChecker, DefaultCriterion};
use crate::model::{Change, Direction, Property, WriterReader};

/// Returns a problem for each field that only the reader's record has, and whose default does not
/// fit its type, or the first member of its union.
///
/// The `confused` pairs of records are left out, because each is reported as a whole.
pub(super) fn unusable_defaults(
    confused: &HashSet<RecordPairId>,
    resolution: &Resolution<'_>,
    direction: Direction,
) -> impl Iterator<Item = Problem> {
    let mut checker = DefaultChecker::new(resolution.schemas.reader, DefaultCriterion::Portable);

    let pairs = resolution
        .reached_records()
        .filter(|pair| !confused.contains(pair));
    pairs.flat_map(move |pair| {
        let records = resolution.records(pair);
        let mut problems = Vec::new();
        for &index in &resolution.pairs[pair].unmatched.reader {
            let field = &records.reader.kind.fields()[index];
            if checker.has_invalid_default(field) {
                let indices = WriterReader {
                    writer: None,
                    reader: Some(index),
                };
                let trigger = resolution.trigger(UseSite::field(pair, indices), TriggerValue::Any);
                problems.push(unusable_default(records, field, direction).triggered_by(trigger));
            }
        }
        problems
    })
}

/// Returns the problem with the default of a field of the reader's record.
fn unusable_default(
    records: WriterReader<&AvroType>,
    field: &AvroField,
    direction: Direction,
) -> Problem {
    let record_name = name_or_empty(records.in_new_version(direction));
    let values = WriterReader {
        writer: None,
        reader: Some(PRESENT),
    };
    let offsets = WriterReader {
        writer: records.writer.offset,
        reader: field.offset,
    };
    Problem::new(
        ProblemKind::UnusableDefault,
        format!("{record_name}.{}", field.name),
        Change::optional(Property::Name, values.versions(direction)),
        offsets,
        direction,
    )
}
