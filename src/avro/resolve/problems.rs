//! Compares two schemas in one direction, and names each declaration that the reader does not get as it was written.

use std::collections::HashSet;

use super::aliases::{self, Refusal};
use super::problem::{self, Problem};
use super::read::{Fault, FaultKind, Walk};
use super::silent;
use crate::avro::schema::{Kind, Schema, TypeId};
use crate::model::{Direction, OldNew};
use crate::wording::shorten;

/// Enough for [`MAX_DEPTH`](super::read::MAX_DEPTH). Only the part that is used takes up memory.
const STACK: usize = 64 << 20;

/// The result of a comparison.
#[derive(Debug, Default)]
pub struct Compared {
    /// Those that Avro's own check finds come first.
    pub problems: Vec<Problem>,
    /// Whether the comparison ended early, because the schemas have too many combinations of types.
    pub is_too_complex: bool,
}

/// Everything that a reader does not get as it was written (`docs/avro.md`, sections 4 to 6). With `is_json`, the data is JSON, whose
/// readers know nothing about aliases and the defaults of enums.
pub fn compare(schemas: OldNew<&Schema>, direction: Direction, is_json: bool) -> Compared {
    // Types can refer to each other in long chains, which the usual stack is too small for.
    let compared = std::thread::scope(|scope| {
        let thread = std::thread::Builder::new().stack_size(STACK);
        thread.spawn_scoped(scope, || resolve(schemas, direction, is_json)).ok()?.join().ok()
    });
    compared.unwrap_or(Compared { problems: Vec::new(), is_too_complex: true })
}

fn resolve(schemas: OldNew<&Schema>, direction: Direction, is_json: bool) -> Compared {
    let [writer, reader] = direction.writer_reader(schemas);
    let renamed = match aliases::apply(writer, reader) {
        Ok(renamed) => renamed,
        Err(Refusal::TooDeep) => return Compared { problems: Vec::new(), is_too_complex: true },
        Err(Refusal::Invalid(id, field, reason)) => {
            let problems = vec![refused(writer, id, field, reason, direction)];
            return Compared { problems, is_too_complex: false };
        }
    };
    let renamed = renamed.as_ref().unwrap_or(writer);
    let walk = Walk::new(renamed, reader);
    let mut seen = HashSet::new();
    // People know the names before renaming.
    let faults =
        walk.faults.iter().filter(|fault| seen.insert(element([writer, reader], &walk, fault, direction).0));
    let mut problems: Vec<_> =
        faults.map(|fault| problem([writer, reader], &walk, fault, direction)).collect();
    problems.sort_by_key(|problem| problem.places.new);
    problems.extend(if is_json {
        let reader = reader.for_json();
        silent::problems([writer, &reader], &Walk::new(writer, &reader), direction)
    } else {
        silent::problems([renamed, reader], &walk, direction)
    });
    Compared { problems, is_too_complex: walk.is_exceeded }
}

/// Aliases could not be applied to the writer.
fn refused(
    writer: &Schema,
    id: TypeId,
    field: Option<usize>,
    reason: &'static str,
    direction: Direction,
) -> Problem {
    let found = &writer.types[id];
    let name = shorten(writer.describe(id));
    let (element, target, at) = match field.map(|field| &found.kind.fields()[field]) {
        Some(field) => (format!("{name}.{}", field.name), shorten(writer.describe(field.target)), field.at),
        None => (name.clone(), name, found.at),
    };
    let (values, places) = ([target.clone(), target].into(), direction.old_new([Some(at), None]));
    Problem { kind: problem::Kind::Unresolvable(reason), element, values, places, direction }
}

/// The name of the declaration that people have to edit, which is the same in both directions, and where it is.
fn element(
    schemas: [&Schema; 2],
    walk: &Walk<'_>,
    fault: &Fault,
    direction: Direction,
) -> (String, [Option<usize>; 2]) {
    let (place, new) = (fault.place, direction.old_new([0, 1]).new);
    let types = if let FaultKind::Size(types) = fault.kind { types } else { walk.pairs[place.pair].types };
    let found = [0, 1].map(|side| &schemas[side].types[types[side]]);
    if types != walk.pairs[place.pair].types || place.fields == [None; 2] {
        let is_union = found.iter().any(|found| matches!(found.kind, Kind::Union(_)));
        let name = if is_union { "top-level union".to_owned() } else { schemas[new].describe(types[new]) };
        return (name, found.map(|found| Some(found.at)));
    }
    let fields = [0, 1].map(|side| place.fields[side].map(|field| &found[side].kind.fields()[field]));
    let name = fields[new].or(fields[1 - new]).map_or("", |field| &*field.name);
    let record = schemas[new].describe(types[new]);
    (format!("{record}.{name}"), fields.map(|field| field.map(|field| field.at)))
}

fn problem(schemas: [&Schema; 2], walk: &Walk<'_>, fault: &Fault, direction: Direction) -> Problem {
    let (element, places) = element(schemas, walk, fault, direction);
    let types = walk.pairs[fault.place.pair].types;
    let texts = [0, 1].map(|side| {
        let schema = schemas[side];
        match (fault.kind, fault.place.fields, fault.place.fields[side]) {
            (FaultKind::Size(types), ..) => {
                format!("fixed({})", schema.types[types[side]].kind.fixed_size().unwrap_or_default())
            }
            (_, [None, None], _) => schema.describe(types[side]),
            (.., Some(field)) => schema.describe(schema.types[types[side]].kind.fields()[field].target),
            (.., None) => "absent".to_owned(),
        }
    });
    let is_root = fault.place.fields == [None; 2] && element == *direction.old_new(texts.each_ref()).new;
    let kind = match fault.kind {
        FaultKind::MissingDefault => problem::Kind::MissingDefault,
        FaultKind::BadDefault => problem::Kind::InvalidDefault,
        FaultKind::UnionMember => problem::Kind::UnionMember,
        FaultKind::Endless => problem::Kind::Unresolvable("a record always contains itself"),
        FaultKind::Type if is_root => problem::Kind::Root,
        FaultKind::Type | FaultKind::Size(_) => problem::Kind::Type,
    };
    let values = direction.old_new(texts.map(shorten));
    Problem { kind, element: shorten(element), values, places: direction.old_new(places), direction }
}
