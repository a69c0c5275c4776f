//! Finds what Avro's own check accepts, although readers fail on some values, lose them, or misread them.
//!
//! In each pair, the writer comes first and the reader second.

use std::collections::{HashMap, HashSet};

use itertools::Itertools;

use super::edits;
use super::problem::{self, MAX_PROBLEMS, Problem};
use super::read::{Place, Walk};
use crate::avro::json::Value;
use crate::avro::schema::{AvroSchema, Field, Kind, Primitive, Type, TypeId, split_name};
use crate::model::Direction;

/// The problems in the pairs of types that a walk reached.
pub(super) fn problems(walk: &Walk<'_>, direction: Direction) -> Vec<Problem> {
    let schemas = walk.schemas;
    let types = |ids: [TypeId; 2]| [0, 1].map(|side| &schemas[side].types[ids[side]]);
    let confused = confused_members(schemas, walk);
    let is_confused = |pair: &usize| {
        let [written, read] = types(walk.pairs[*pair].types);
        confused.contains(pair) && written.full_name() != read.full_name()
    };
    let (confused, records): (Vec<usize>, _) = walk
        .reached
        .iter()
        .filter(|pair| **pair > 0)
        .copied()
        .partition(is_confused);
    let records = || records.iter().map(|pair| types(walk.pairs[*pair].types));
    let leaves = walk
        .leaves
        .iter()
        .unique_by(|(_, ids)| *ids)
        .map(|(at, ids)| (*at, types(*ids)))
        .collect_vec();
    let symbols = |has_default| {
        leaves
            .iter()
            .flat_map(move |it| missing_symbols(it.1, has_default, direction))
    };
    let mut found: Vec<Problem> = symbols(false).take(MAX_PROBLEMS).collect();
    found.extend(
        leaves
            .iter()
            .filter_map(|leaf| changed_value(*leaf, walk, direction)),
    );
    found.extend(
        confused
            .iter()
            .map(|pair| confused_member(types(walk.pairs[*pair].types), direction)),
    );
    // For old readers, the default of an enum is there to take new symbols.
    found.extend(symbols(true).take(if direction == Direction::Backward {
        MAX_PROBLEMS
    } else {
        0
    }));
    let pairs = records()
        .chain(leaves.iter().map(|(_, types)| *types))
        .collect_vec();
    found.extend(
        pairs
            .iter()
            .filter(|_| !schemas[1].is_json)
            .filter_map(|it| renamed_type(*it, direction)),
    );
    found.extend(
        records()
            .flat_map(|pair| renamed_fields(schemas, pair, direction))
            .take(MAX_PROBLEMS),
    );
    found.extend(edits::problems(schemas, &pairs, &found, direction));
    found.sort_by_key(|problem| problem.offsets.new);
    found
}

fn full_name(found: &Type) -> &str {
    found.full_name().unwrap_or_default()
}

/// The pairs in which a member of a union is read as a different record: one that the same union contains, or one with mostly
/// other fields.
fn confused_members([old, new]: [&AvroSchema; 2], walk: &Walk<'_>) -> HashSet<usize> {
    let mut members = HashSet::new();
    for (id, found) in old.types.iter().enumerate() {
        members.extend(
            found
                .kind
                .members()
                .iter()
                .map(|it| (Some(id), old.types[*it].full_name())),
        );
    }
    let is_member = |(place, pair): &&(Place, usize)| {
        members.contains(&(
            place.union,
            new.types[walk.pairs[*pair].types[1]].full_name(),
        ))
    };
    let is_unrelated = |pair: &usize| {
        let [was, is] = walk.pairs[*pair].types;
        let mut aliases = old.types[was].name.iter().flat_map(|name| &name.aliases);
        let is_aliased = aliases.any(|alias| Some(&**alias) == new.types[is].full_name());
        let [was, is] = [old.types[was].kind.fields(), new.types[is].kind.fields()];
        let names: HashSet<&str> = was.iter().map(|field| &*field.name).collect();
        let shared = is
            .iter()
            .filter(|field| names.contains(&*field.name))
            .count();
        !is_aliased && was.len() + is.len() > 0 && 2 * shared <= was.len().min(is.len())
    };
    let mut confused: HashSet<usize> = walk
        .uses
        .iter()
        .filter_map(|(place, pair)| place.union.map(|_| *pair))
        .collect();
    confused.retain(is_unrelated);
    confused.extend(walk.uses.iter().filter(is_member).map(|(_, pair)| *pair));
    confused
}

fn confused_member(records: [&Type; 2], direction: Direction) -> Problem {
    let names = records.map(full_name);
    problem::Kind::ConfusedMember.at(
        names[0].to_owned(),
        names,
        records.map(|it| it.at),
        direction,
    )
}

/// Readers match types by their simple names.
fn renamed_type(types: [&Type; 2], direction: Direction) -> Option<Problem> {
    let names = types.map(full_name);
    let (new, [written, read]) = (direction.old_new(names).new, names.map(split_name));
    let (kind, element, values) = match (written.1 == read.1, written.0 == read.0) {
        (true, true) => return None,
        (true, false) => (
            problem::Kind::RenamedNamespace,
            split_name(new).0,
            [written.0, read.0],
        ),
        (false, _) => (problem::Kind::RenamedRecord, new, names),
    };
    Some(kind.at(element.to_owned(), values, types.map(|it| it.at), direction))
}

fn renamed_fields(
    schemas: [&AvroSchema; 2],
    records: [&Type; 2],
    direction: Direction,
) -> Vec<Problem> {
    let fields = records.map(|record| record.kind.fields());
    let by_name = fields.map(|fields| {
        fields
            .iter()
            .map(|field| (&*field.name, field))
            .collect::<HashMap<_, _>>()
    });
    // These aliases had no effect, but they show what was meant.
    let aliased = |side: usize| {
        let others = &by_name[1 - side];
        fields[side].iter().filter_map(move |field| {
            Some((
                field,
                *field
                    .aliases
                    .iter()
                    .find_map(|alias| others.get(&**alias))?,
            ))
        })
    };
    let is_unshared = |side: usize, field: &Field| !by_name[1 - side].contains_key(&*field.name);
    let is_renamed = |(was, is): &(&Field, &Field)| is_unshared(0, was) && is_unshared(1, is);
    // The fields that only one side has, each with the last shared field before it and its kind of type.
    let unshared = |side: usize| {
        let mut after = None;
        fields[side].iter().filter_map(move |field| {
            after = if is_unshared(side, field) {
                after
            } else {
                Some(&*field.name)
            };
            is_unshared(side, field).then(|| ((after, family(schemas[side], field.target)), field))
        })
    };
    let mut added = unshared(1).collect_vec().into_iter().rev().into_group_map();
    let in_place =
        unshared(0).filter_map(|(place, was)| Some((was, added.get_mut(&place)?.pop()?)));
    let pairs = aliased(0)
        .chain(aliased(1).map(|(is, was)| (was, is)))
        .filter(is_renamed)
        .chain(in_place);
    let record = full_name(direction.old_new(records).new);
    let problems = pairs.map(|(written, read)| {
        let names = [&*written.name, &*read.name];
        let element = format!("{record}.{}", direction.old_new(names).new);
        problem::Kind::RenamedField.at(element, names, [written.at, read.at], direction)
    });
    problems.take(MAX_PROBLEMS).collect()
}

/// Describes a type, so that the text stays the same if a field is widened or becomes optional.
fn family(schema: &AvroSchema, id: TypeId) -> String {
    let label = |id: &TypeId| schema.types[*id].kind.label();
    match (label(&id), schema.types[id].kind.members()) {
        ("int" | "long" | "float" | "double", _) => "a number".to_owned(),
        (_, [null, other] | [other, null]) if label(null) == "null" => family(schema, *other),
        _ => schema.describe(id),
    }
}

/// The writer's symbols that the reader lacks, if the reader's enum has a default or not, as `has_default` says.
fn missing_symbols(enums: [&Type; 2], has_default: bool, direction: Direction) -> Vec<Problem> {
    let default = if let Kind::Enum { default, .. } = &enums[1].kind {
        default.as_deref()
    } else {
        None
    };
    let kind = if has_default {
        problem::Kind::ReplacedSymbol
    } else {
        problem::Kind::UnknownSymbol
    };
    let read: HashSet<_> = enums[1].kind.symbols().iter().collect();
    let missing = enums[0]
        .kind
        .symbols()
        .iter()
        .filter(|it| default.is_some() == has_default && !read.contains(it));
    let (name, values) = (
        full_name(direction.old_new(enums).new),
        ["present", default.unwrap_or("absent")],
    );
    let places = enums.map(|it| it.at);
    missing
        .map(|symbol| kind.at(format!("{name}.{symbol}"), values, places, direction))
        .collect()
}

fn changed_value(
    leaf: (Place, [&Type; 2]),
    walk: &Walk<'_>,
    direction: Direction,
) -> Option<Problem> {
    let ((place, types), schemas) = (leaf, walk.schemas);
    let (kind, [written, read]) = match types.map(scale) {
        [Some((was, scale)), Some((is, other))] if scale != other => {
            (problem::Kind::Scale, [was, is])
        }
        _ => (
            problem::Kind::Inexact,
            inexact_promotion(types, schemas[1].is_json)?.map(str::to_owned),
        ),
    };
    let side = direction.old_new([0, 1]).new;
    let (schema, record) = (schemas[side], walk.pairs[place.pair].types[side]);
    let field = place.fields[side].map(|field| &schema.types[record].kind.fields()[field]);
    let element = match (types[side].full_name(), field) {
        (Some(name), _) => name.to_owned(),
        (None, Some(field)) => format!("{}.{}", schema.describe(record), field.name),
        (None, None) => schema.describe(schema.root),
    };
    Some(kind.at(element, [&written, &read], types.map(|it| it.at), direction))
}

/// The names of two types if Avro reads one as the other, although some values change.
fn inexact_promotion([old, new]: [&Type; 2], is_json: bool) -> Option<[&'static str; 2]> {
    let names = [old.kind.label(), new.kind.label()];
    // JSON contains bytes as base64.
    let is_decoded = is_json && names == ["string", "bytes"];
    (is_decoded
        || matches!(
            names,
            ["int" | "long", "float"] | ["long", "double"] | ["bytes", "string"]
        ))
    .then_some(names)
}

/// A decimal, time or string type as text, and what its values mean: the scale or unit.
fn scale(found: &Type) -> Option<(String, &str)> {
    let number = |key| match found.property(key).map(|json| &json.value) {
        Some(Value::Integer(text)) => &**text,
        _ => "0",
    };
    if matches!(found.kind, Kind::Primitive(Primitive::String)) {
        return Some(("string".to_owned(), "text"));
    }
    let name = found.property("logicalType")?.value.text()?;
    if matches!(
        name.rsplit('-').next(),
        Some("date" | "millis" | "micros" | "nanos")
    ) {
        return Some((name.to_owned(), name.trim_start_matches("local-")));
    }
    let scale = number("scale");
    (name == "decimal").then(|| (format!("decimal({}, {scale})", number("precision")), scale))
}
