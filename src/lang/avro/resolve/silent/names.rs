//! Finds types that are read under another name, because no alias takes effect.
//!
//! Avro for Java ignores the names of records, but other readers do not. This is not the same as a
//! rename in the diff: a reader also takes a record for an unrelated one that has its place.

use std::collections::HashSet;

use itertools::Itertools;

use super::{name_or_empty, type_offsets, unions};
use crate::lang::avro::resolve::problem::{ChangeKey, Problem, ProblemKind};
use crate::lang::avro::resolve::resolution::{LeafUse, RecordPairId, RecordUse, Resolution};
use crate::lang::avro::resolve::trigger::TriggerValue;
use crate::lang::avro::schema::{TypeId, namespace_of};
use crate::model::{Change, Direction, Property, WriterReader};
use crate::wording::simple_name;

/// Returns a problem for each record that is read as one with another full name: it was renamed, or
/// else its pair is among the `confused` ones, which are unrelated members of a union.
pub(super) fn misnamed_records(
    confused: &HashSet<RecordPairId>,
    resolution: &Resolution<'_>,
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
            unions::confused_member(resolution.records(pair), direction)
        } else {
            renamed_type(resolution.pairs[pair].ids, resolution, direction)?
        };

        // If one record replaces another, the diff lists that as a new type of the fields that use
        // it. The problem explains those changes, too.
        if problem.kind != ProblemKind::RenamedNamespace {
            problem
                .causes
                .extend(type_changes_at(&uses, resolution, direction));
        }
        let value = TriggerValue::Of(resolution.pairs[pair].ids);
        Some(problem.triggered_by(resolution.trigger(uses.first()?.node, value)))
    })
}

/// Returns a problem for each enum or fixed type that is read as one in another namespace.
pub(super) fn misnamed_leaves(
    leaves: &[&LeafUse],
    resolution: &Resolution<'_>,
    direction: Direction,
) -> impl Iterator<Item = Problem> {
    leaves
        .iter()
        .filter_map(move |leaf| renamed_type(leaf.ids, resolution, direction))
}

/// Returns the key for the type of each field, or of the whole schema, that uses a record.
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

/// Returns the problem with two types whose full names differ. There is none for a reader of JSON,
/// which does not care about the names of types.
///
/// Readers match types by their short names, so another namespace is a lesser problem.
fn renamed_type(
    ids: WriterReader<TypeId>,
    resolution: &Resolution<'_>,
    direction: Direction,
) -> Option<Problem> {
    if resolution.schemas.reader.is_json {
        return None;
    }

    let types = resolution.schemas.types(ids);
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
        causes: ChangeKey::names_of(ids.in_new_version(direction)).into(),
        ..Problem::new(kind, element, change, type_offsets(types), direction)
    })
}
