//! Finds types that are read under a different name because no alias applies.
//!
//! Avro for Java ignores record names, but other readers do not. This is broader than a rename in
//! the diff, since a reader also accepts an unrelated record in the same position.

use std::collections::HashSet;

use itertools::Itertools;

use super::{name_or_empty, type_offsets, unions};
use crate::lang::avro::compiler::{AvroSchema, TypeId, namespace_of};
use crate::lang::avro::readability::problem::{ChangeKey, Problem, ProblemKind};
use crate::lang::avro::readability::resolution::{RecordPairId, RecordUse, Resolution};
use crate::lang::avro::readability::trigger::TriggerValue;
use crate::model::{Change, Direction, Property, WriterReader};
use crate::wording::simple_name;

/// Returns a problem for each record that is read under a different full name. Pairs in `confused`
/// are reported as unrelated union members, and the rest as renames.
pub(super) fn misnamed_records(
    confused: &HashSet<RecordPairId>,
    resolution: &Resolution<'_>,
    declared: WriterReader<&AvroSchema>,
    direction: Direction,
) -> impl Iterator<Item = Problem> {
    let mut uses_of_misnamed = resolution
        .record_uses
        .iter()
        .filter(|record_use| has_other_name(record_use.pair, resolution))
        .into_group_map_by(|record_use| record_use.pair);

    resolution.reached_records().filter_map(move |pair| {
        let uses = uses_of_misnamed.remove(&pair)?;
        let mut problem = if confused.contains(&pair) {
            unions::confused_member(declared.types(resolution.pairs[pair].ids), direction)
        } else {
            renamed_type(resolution.pairs[pair].ids, declared, direction)?
        };

        // When one record replaces another, the diff lists a type change on each field that uses
        // it. This problem also explains those changes.
        if problem.kind != ProblemKind::RenamedNamespace {
            problem
                .causes
                .extend(type_changes_at(&uses, resolution, direction));
        }
        let value = TriggerValue::Of(resolution.pairs[pair].ids);
        Some(problem.triggered_by(resolution.trigger(uses.first()?.node, value)))
    })
}

/// Returns the type change key for each field or root that uses a record.
fn type_changes_at(
    uses: &[&RecordUse],
    resolution: &Resolution<'_>,
    direction: Direction,
) -> Vec<ChangeKey> {
    uses.iter()
        .filter_map(|record_use| resolution.new_declaration(record_use.node, direction))
        .map(|declaration| ChangeKey::new(declaration, Property::Type))
        .collect()
}

fn has_other_name(pair: RecordPairId, resolution: &Resolution<'_>) -> bool {
    let records = resolution.records(pair);
    records.writer.full_name() != records.reader.full_name()
}

/// Returns a problem if two types have different full names. Does not apply to JSON readers, which
/// ignore type names.
///
/// Readers match types by short name, so a namespace change is less severe.
pub(super) fn renamed_type(
    ids: WriterReader<TypeId>,
    declared: WriterReader<&AvroSchema>,
    direction: Direction,
) -> Option<Problem> {
    // If two types have the same alias, Avro for Java only renames the writer's type to the last.
    // Readers that check names accept it for both.
    let types = declared.types(ids);
    if declared.reader.is_json || types.reader.has_alias(types.writer.label()) {
        return None;
    }

    let full_names = types.map(name_or_empty);
    let short_names = full_names.map(simple_name);
    let namespaces = full_names.map(namespace_of);

    let (kind, property, values) = if short_names.writer != short_names.reader {
        (ProblemKind::RenamedRecord, Property::Name, full_names)
    } else if namespaces.writer != namespaces.reader {
        (ProblemKind::RenamedNamespace, Property::Package, namespaces)
    } else {
        return None;
    };

    let element = values.in_new_version(direction).to_owned();
    let change = Change::new(property, values.versions(direction));
    Some(Problem {
        owners: Some(ids),
        causes: ChangeKey::names_of(ids.in_new_version(direction)).into(),
        ..Problem::new(kind, element, change, type_offsets(types), direction)
    })
}
