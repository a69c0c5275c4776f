//! Finds members of a union that are read as a different record.
//!
//! If the reader's union lacks a record, Avro chooses any other whose fields fit. That is right for
//! a record that was renamed, but it also turns a removed `Refund` into a `Payment`.

use std::collections::HashSet;

use super::{name_or_empty, type_offsets};
use crate::avro::resolve::problem::{Problem, ProblemKind};
use crate::avro::resolve::resolution::{RecordPairId, RecordUse, Resolution};
use crate::avro::resolve::writer_reader::WriterReader;
use crate::avro::schema::{AvroSchema, AvroType, TypeId};
use crate::model::Direction;

/// Returns the pairs in which a member of the writer's union is read as a record that is unlikely
/// to be the same under a new name: one with mostly other fields, or one that the writer's union
/// contains as well.
///
/// This includes the members that kept their names, so the caller has to leave those out.
pub(super) fn suspect_pairs(resolution: &Resolution<'_>) -> HashSet<RecordPairId> {
    let mut suspects = HashSet::new();
    for RecordUse { site, pair } in &resolution.record_uses {
        if site.writer_union.is_some() {
            suspects.insert(*pair);
        }
    }
    suspects.retain(|&pair| are_unrelated(resolution.records(pair)));

    let writer_members = named_members(resolution.schemas.writer);
    for RecordUse { site, pair } in &resolution.record_uses {
        let Some(union) = site.writer_union else {
            continue;
        };
        let reader_name = name_or_empty(resolution.records(*pair).reader);
        if writer_members.contains(&(union, reader_name)) {
            suspects.insert(*pair);
        }
    }
    suspects
}

/// Returns the problem that the writer's record is read as the reader's, which is a different one.
pub(super) fn confused_member(records: WriterReader<&AvroType>, direction: Direction) -> Problem {
    let names = records.map(name_or_empty);
    Problem::new(
        ProblemKind::ConfusedMember,
        names.writer.to_owned(),
        names,
        type_offsets(records),
        direction,
    )
}

/// Returns whether two records share at most half of the fields of the smaller one, and no alias of
/// the writer says that they are the same. Two empty records count as related.
fn are_unrelated(records: WriterReader<&AvroType>) -> bool {
    if let Some(name) = &records.writer.name
        && let Some(reader_name) = records.reader.full_name()
        && name.aliases.iter().any(|alias| **alias == *reader_name)
    {
        return false;
    }

    let fields = records.map(|record| record.kind.fields());
    if fields.writer.is_empty() && fields.reader.is_empty() {
        return false;
    }

    let writer_names: HashSet<&str> = fields.writer.iter().map(|field| &*field.name).collect();
    let shared_count = fields
        .reader
        .iter()
        .filter(|field| writer_names.contains(&*field.name))
        .count();
    let smaller_count = fields.writer.len().min(fields.reader.len());
    2 * shared_count <= smaller_count
}

/// Returns the members with a name of all unions in a schema, as the union and the full name.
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
