//! Finds union members that are read as a different record.
//!
//! If a record is missing from the reader's union, Avro picks any other record with compatible
//! fields. That is correct for a rename, but it also turns a removed `Refund` into a `Payment`.

use std::collections::HashSet;

use super::{name_or_empty, type_offsets};
use crate::lang::avro::compiler::{AvroSchema, AvroType, TypeId};
use crate::lang::avro::readability::problem::{Problem, ProblemKind};
use crate::lang::avro::readability::resolution::{RecordPairId, RecordUse, Resolution};
use crate::model::{Change, Direction, Property, WriterReader};

/// Returns the pairs in which a writer union member is read as a different record.
///
/// The names in these pairs differ, but not because of a rename: either the records have little in
/// common, or the writer's union contains both names.
pub(super) fn confused_pairs(resolution: &Resolution<'_>) -> HashSet<RecordPairId> {
    // A pair can be used in many unions, but its fields should only be compared once.
    let mut confused = HashSet::new();
    for RecordUse { node, pair } in &resolution.record_uses {
        if node.writer_union.is_some() {
            confused.insert(*pair);
        }
    }
    confused.retain(|&pair| !could_be_same_record(resolution.records(pair)));

    // `Refund` was not renamed to `Payment` if the writer's union has a `Payment` as well.
    let writer_members = named_members(resolution.schemas.writer);
    for RecordUse { node, pair } in &resolution.record_uses {
        let Some(union) = node.writer_union else {
            continue;
        };
        let reader_name = name_or_empty(resolution.records(*pair).reader);
        if writer_members.contains(&(union, reader_name)) {
            confused.insert(*pair);
        }
    }

    // A record that kept its name is the same record, however much its fields changed.
    confused.retain(|&pair| {
        let records = resolution.records(pair);
        records.writer.full_name() != records.reader.full_name()
    });
    confused
}

pub(super) fn confused_member(records: WriterReader<&AvroType>, direction: Direction) -> Problem {
    let names = records.map(name_or_empty);
    let change = Change::only_in_writer(Property::UnionMember, names.writer, direction);
    let (kind, element) = (ProblemKind::ConfusedMember, names.writer.to_owned());
    Problem {
        read_as: Some(names.reader.to_owned()),
        ..Problem::new(kind, element, change, type_offsets(records), direction)
    }
}

/// Returns whether two records could be versions of each other.
///
/// This holds if their short names match, the writer has an alias for the reader, both are empty,
/// or they share more than half of the smaller record's fields.
fn could_be_same_record(records: WriterReader<&AvroType>) -> bool {
    if records.writer.short_name() == records.reader.short_name()
        || records.writer.has_alias(name_or_empty(records.reader))
    {
        return true;
    }

    let fields = records.map(|record| record.kind.fields());
    if fields.writer.is_empty() && fields.reader.is_empty() {
        return true;
    }

    let writer_names: HashSet<&str> = fields.writer.iter().map(|field| &*field.name).collect();
    let shared_count = fields
        .reader
        .iter()
        .filter(|field| writer_names.contains(&*field.name))
        .count();
    let smaller_count = fields.writer.len().min(fields.reader.len());
    2 * shared_count > smaller_count
}

/// Returns the named members of every union in a schema, as pairs of union ID and full name.
fn named_members(schema: &AvroSchema) -> HashSet<(TypeId, &str)> {
    let mut members = HashSet::new();
    for (union, avro_type) in schema.types.iter().enumerate() {
        for &member in avro_type.kind.members() {
            if let Some(name) = schema.types[member].full_name() {
                members.insert((union, name));
            }
        }
    }
    members
}
