//! Finds required defaults that work in Avro for Java but not in other common libraries. A default
//! is required exactly when the field is missing from the writer.

use std::collections::HashSet;

use super::name_or_empty;
use crate::lang::avro::compiler::{AvroField, AvroType, DefaultChecker, DefaultCriterion};
use crate::lang::avro::readability::problem::{Problem, ProblemKind};
use crate::lang::avro::readability::resolution::{RecordPairId, Resolution, UseSite};
use crate::lang::avro::readability::trigger::TriggerValue;
use crate::model::{Change, Direction, Property, WriterReader};

/// Returns a problem for each reader-only field whose default does not match its type or first
/// union member.
///
/// Skips the `confused` record pairs, which are reported as a whole.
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
                problems.push(Problem {
                    owners: Some(resolution.pairs[pair].ids),
                    ..unusable_default(records, field, direction).triggered_by(trigger)
                });
            }
        }
        problems
    })
}

fn unusable_default(
    records: WriterReader<&AvroType>,
    field: &AvroField,
    direction: Direction,
) -> Problem {
    let record_name = name_or_empty(records.in_new_version(direction));
    let offsets = WriterReader {
        writer: records.writer.offset,
        reader: field.offset,
    };
    Problem::new(
        ProblemKind::UnusableDefault,
        format!("{record_name}.{}", field.name),
        Change::only_in_writer(Property::Name, &field.name, direction.opposite()),
        offsets,
        direction,
    )
}
