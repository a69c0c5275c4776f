//! Finds types that are read under another name, because no alias takes effect.
//!
//! Avro for Java ignores the names of records, but other readers do not. This is not the same as a
//! rename in the diff: a reader also takes a record for an unrelated one that has its place.

use std::collections::HashSet;

use itertools::Itertools;

use super::{name_or_empty, type_offsets, unions};
use crate::avro::resolve::problem::{ChangeKey, Problem, ProblemKind};
use crate::avro::resolve::resolution::{RecordPairId, Resolution};
use crate::avro::schema::{TypeId, namespace_of};
use crate::model::{Change, Direction, Property, WriterReader};
use crate::wording::simple_name;

/// Returns a problem for each of the `pairs` whose records have different names. The `confused`
/// ones are different members of a union.
pub(super) fn other_records(
    pairs: impl Iterator<Item = RecordPairId>,
    confused: &HashSet<RecordPairId>,
    resolution: &Resolution<'_>,
    direction: Direction,
) -> impl Iterator<Item = Problem> {
    let uses = resolution.record_uses.iter();
    let mut uses_by_pair = uses
        .filter(|record_use| has_other_name(record_use.pair, resolution))
        .into_group_map_by(|record_use| record_use.pair);

    pairs.filter_map(move |pair| {
        let uses = uses_by_pair.remove(&pair)?;
        let mut problem = if confused.contains(&pair) {
            unions::confused_member(resolution.records(pair), direction)
        } else {
            renamed_type(resolution.pairs[pair].ids, resolution, direction)?
        };

        // If one record replaces another, it is the fields that were edited.
        if problem.kind != ProblemKind::RenamedNamespace {
            for record_use in uses {
                if let Some(field) = resolution.new_declaration(record_use.site, direction) {
                    problem.causes.push(ChangeKey::new(field, Property::Type));
                }
            }
        }
        Some(problem)
    })
}

fn has_other_name(pair: RecordPairId, resolution: &Resolution<'_>) -> bool {
    let records = resolution.records(pair);
    records.writer.full_name() != records.reader.full_name()
}

/// Returns the problem with two types whose full names differ, if the reader cares about names.
///
/// Readers match types by their short names, so another namespace is a lesser problem.
pub(super) fn renamed_type(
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
