//! Describes what a walk found, once for each declaration.

use std::collections::{HashMap, HashSet, VecDeque};

use super::aliases::{self, Refusal};
use super::json::Value;
use super::read::{Fault, FaultKind, Place, Walk};
use super::schema::{Field, Kind, Primitive, Schema, Type, TypeId};
use super::{Problem, ProblemKind, SilentChange, SilentKind};
use crate::wording::shorten;

/// Limits the memory for a large enum that many small ones replace.
const MAX_CHANGES: usize = 10_000;

pub(super) fn problems(writer: &Schema, reader: &Schema) -> Vec<Problem> {
    let renamed = match aliases::apply(writer, reader) {
        Ok(renamed) => renamed,
        Err(Refusal::Invalid(id, field, reason)) => return vec![refused(writer, id, field, reason)],
        Err(Refusal::TooDeep) => return vec![too_complex(writer, reader)],
    };
    let walk = Walk::new(renamed.as_ref().unwrap_or(writer), reader);
    let mut seen = HashSet::new();
    let mut problems = Vec::new();
    for fault in &walk.faults {
        // People know the names before renaming.
        let (element, places) = element([writer, reader], &walk, fault);
        if seen.insert(element.clone()) {
            problems.push(problem([writer, reader], &walk, fault, element, places));
        }
    }
    problems.sort_by_key(|problem| problem.places[1]);
    if walk.is_exceeded {
        problems.push(too_complex(writer, reader));
    }
    problems
}

pub(super) fn too_complex(writer: &Schema, reader: &Schema) -> Problem {
    let [old, new] = [writer, reader].map(|schema| shorten(schema.describe(schema.root)));
    Problem {
        kind: ProblemKind::TooComplex,
        element: new.clone(),
        writer: old,
        reader: new,
        reason: None,
        places: [writer, reader].map(|schema| Some(schema.types[schema.root].at)),
    }
}

/// Aliases could not be applied to the writer.
fn refused(writer: &Schema, id: TypeId, field: Option<usize>, reason: &'static str) -> Problem {
    let found = &writer.types[id];
    let name = shorten(writer.describe(id));
    let (element, target, at) = match field.map(|field| &found.kind.fields()[field]) {
        Some(field) => (format!("{name}.{}", field.name), shorten(writer.describe(field.target)), field.at),
        None => (name.clone(), name, found.at),
    };
    let (kind, reason) = (ProblemKind::UnreadableType, Some(reason));
    Problem { kind, element, writer: target.clone(), reader: target, reason, places: [Some(at), None] }
}

/// The name of the declaration that people have to edit, and where it is.
fn element(schemas: [&Schema; 2], walk: &Walk<'_>, fault: &Fault) -> (String, [Option<usize>; 2]) {
    let place = fault.place;
    let types = if let FaultKind::Size(types) = fault.kind { types } else { walk.pairs[place.pair].types };
    let found = [0, 1].map(|side| &schemas[side].types[types[side]]);
    if types != walk.pairs[place.pair].types || place.fields == [None; 2] {
        let is_union = found.iter().any(|found| matches!(found.kind, Kind::Union(_)));
        let name = if is_union { "top-level union".to_owned() } else { schemas[1].describe(types[1]) };
        return (name, found.map(|found| Some(found.at)));
    }
    let fields = [0, 1].map(|side| place.fields[side].map(|field| &found[side].kind.fields()[field]));
    let side = usize::from(fields[1].is_some());
    let name = fields[side].map_or("", |field| &*field.name);
    let record = schemas[side].describe(types[side]);
    (format!("{record}.{name}"), fields.map(|field| field.map(|field| field.at)))
}

fn problem(
    schemas: [&Schema; 2],
    walk: &Walk<'_>,
    fault: &Fault,
    element: String,
    places: [Option<usize>; 2],
) -> Problem {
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
    let reason = match fault.kind {
        FaultKind::BadDefault => Some("the default value is not valid"),
        FaultKind::Endless => Some("a record always contains itself"),
        _ => None,
    };
    let kind = match fault.kind {
        FaultKind::MissingDefault | FaultKind::BadDefault => ProblemKind::MissingDefault,
        FaultKind::UnionMember => ProblemKind::UnreadableUnionMember,
        FaultKind::Type | FaultKind::Size(_) | FaultKind::Endless => ProblemKind::UnreadableType,
    };
    let [writer, reader] = texts.map(shorten);
    Problem { kind, element: shorten(element), writer, reader, reason, places }
}

pub(super) fn silent_changes(
    old: &Schema,
    new: &Schema,
    is_wanted: fn(SilentKind) -> bool,
) -> Vec<SilentChange> {
    let renamed = if new.is_json { Ok(None) } else { aliases::apply(old, new) };
    let Ok(renamed) = renamed else { return Vec::new() };
    let old = renamed.as_ref().unwrap_or(old);
    let walk = Walk::new(old, new);
    let confused = confused_members([old, new], &walk);
    let renamed = walk.reached.iter().filter(|pair| **pair > 0).flat_map(|pair| {
        let types = walk.pairs[*pair].types;
        let found = [&old.types[types[0]], &new.types[types[1]]];
        let is_confused = confused.contains(pair) && found[0].full_name() != found[1].full_name();
        let fields = if is_confused { Vec::new() } else { renamed_fields([old, new], found) };
        renamed_record(found, is_confused).into_iter().chain(fields)
    });
    let mut seen = HashSet::new();
    let leaves = walk.leaves.iter().filter(|(_, types)| seen.insert(*types));
    let changed = leaves.flat_map(|(place, types)| {
        let found = [&old.types[types[0]], &new.types[types[1]]];
        changed_symbols(found, is_wanted).into_iter().chain(value_change(found, new, &walk, *place))
    });
    let mut seen = HashSet::new();
    let changes = renamed
        .chain(changed)
        .filter(|change| is_wanted(change.kind) && seen.insert((change.kind, change.element.clone())));
    let mut changes: Vec<SilentChange> = changes.take(MAX_CHANGES).collect();
    changes.sort_by_key(|change| change.places[1]);
    changes
}

/// The pairs in which a member of a union is read as a different record: one that the same union contains, or one with mostly
/// other fields.
fn confused_members([old, new]: [&Schema; 2], walk: &Walk<'_>) -> HashSet<usize> {
    let mut members = HashSet::new();
    for (id, found) in old.types.iter().enumerate() {
        if let Kind::Union(types) = &found.kind {
            members.extend(types.iter().map(|member| (Some(id), old.types[*member].full_name())));
        }
    }
    let is_member = |(place, pair): &&(Place, usize)| {
        members.contains(&(place.union, new.types[walk.pairs[*pair].types[1]].full_name()))
    };
    let is_unrelated = |pair: &usize| {
        let [was, is] = walk.pairs[*pair].types;
        if old.types[was]
            .name
            .iter()
            .flat_map(|name| &name.aliases)
            .any(|alias| Some(&**alias) == new.types[is].full_name())
        {
            return false;
        }
        let [was, is] = [old.types[was].kind.fields(), new.types[is].kind.fields()];
        let names: HashSet<&str> = was.iter().map(|field| &*field.name).collect();
        let shared = is.iter().filter(|field| names.contains(&*field.name)).count();
        !(was.is_empty() && is.is_empty()) && 2 * shared <= was.len().min(is.len())
    };
    let mut confused: HashSet<usize> =
        walk.uses.iter().filter_map(|(place, pair)| place.union.map(|_| *pair)).collect();
    confused.retain(is_unrelated);
    confused.extend(walk.uses.iter().filter(is_member).map(|(_, pair)| *pair));
    confused
}

fn renamed_record([old, new]: [&Type; 2], is_confused: bool) -> Option<SilentChange> {
    let places = [old.at, new.at];
    let [old, name] = [old, new].map(|found| found.full_name().unwrap_or_default());
    let (kind, element) =
        if is_confused { (SilentKind::MemberConfused, old) } else { (SilentKind::RecordRenamed, name) };
    (old != name).then(|| SilentChange {
        kind,
        element: element.to_owned(),
        old: old.to_owned(),
        new: name.to_owned(),
        places,
    })
}

fn renamed_fields(schemas: [&Schema; 2], records: [&Type; 2]) -> Vec<SilentChange> {
    let fields = records.map(|record| record.kind.fields());
    let by_name =
        fields.map(|fields| fields.iter().map(|field| (&*field.name, field)).collect::<HashMap<_, _>>());
    // These aliases had no effect, but they show what was meant.
    let aliased = |side: usize| {
        let others = &by_name[1 - side];
        fields[side].iter().filter_map(move |field| {
            Some((field, *field.aliases.iter().find_map(|alias| others.get(&**alias))?))
        })
    };
    let is_renamed = |(was, is): &(&Field, &Field)| {
        !by_name[1].contains_key(&*was.name) && !by_name[0].contains_key(&*is.name)
    };
    // The fields that only one side has, each with the last shared field before it and its kind of type.
    let unshared = |side: usize| {
        let (others, mut after) = (&by_name[1 - side], None);
        fields[side].iter().filter_map(move |field| {
            if others.contains_key(&*field.name) {
                after = Some(&*field.name);
                return None;
            }
            Some(((after, family(schemas[side], field.target)), field))
        })
    };
    let mut added: HashMap<_, VecDeque<&Field>> = HashMap::new();
    unshared(1).for_each(|(place, field)| added.entry(place).or_default().push_back(field));
    let in_place = unshared(0).filter_map(|(place, was)| Some((was, added.get_mut(&place)?.pop_front()?)));
    let pairs = aliased(0).chain(aliased(1).map(|(is, was)| (was, is))).filter(is_renamed).chain(in_place);
    let changes = pairs.map(|(was, is)| SilentChange {
        kind: SilentKind::FieldRenamed,
        element: format!("{}.{}", records[1].full_name().unwrap_or_default(), is.name),
        old: was.name.to_string(),
        new: is.name.to_string(),
        places: [was.at, is.at],
    });
    changes.take(MAX_CHANGES).collect()
}

/// Describes a type, so that the text stays the same if a field is widened or becomes optional.
fn family(schema: &Schema, id: TypeId) -> String {
    let is_null = |id: &TypeId| matches!(schema.types[*id].kind, Kind::Primitive(Primitive::Null));
    match &schema.types[id].kind {
        Kind::Primitive(Primitive::Int | Primitive::Long | Primitive::Float | Primitive::Double) => {
            "a number".to_owned()
        }
        Kind::Union(members) => match &**members {
            [null, other] | [other, null] if is_null(null) => family(schema, *other),
            _ => schema.describe(id),
        },
        _ => schema.describe(id),
    }
}

fn changed_symbols([old, new]: [&Type; 2], is_wanted: fn(SilentKind) -> bool) -> Vec<SilentChange> {
    let (Kind::Enum { symbols: was, default: old_default }, Kind::Enum { symbols: is, default }) =
        (&old.kind, &new.kind)
    else {
        return Vec::new();
    };
    let kind = if default.is_some() { SilentKind::SymbolReplaced } else { SilentKind::SymbolRemoved };
    if !is_wanted(kind) {
        return Vec::new();
    }
    let [known, left] = [was, is].map(|it| it.iter().map(|symbol| &**symbol).collect::<HashSet<&str>>());
    let places = [old.at, new.at];
    let change = |kind, symbol: &str, old: &str, is: &str| SilentChange {
        kind,
        element: format!("{}.{symbol}", new.full_name().unwrap_or_default()),
        old: old.to_owned(),
        new: is.to_owned(),
        places,
    };
    let replacement = default.as_deref().unwrap_or("absent");
    let removed = was.iter().filter(|symbol| !left.contains(&***symbol));
    let removed = removed.map(|symbol| change(kind, symbol, symbol, replacement));
    let added = is.iter().filter(|symbol| old_default.is_none() && !known.contains(&***symbol));
    removed.chain(added.map(|symbol| change(SilentKind::SymbolAdded, symbol, "absent", symbol))).collect()
}

fn value_change(found: [&Type; 2], new: &Schema, walk: &Walk<'_>, place: Place) -> Option<SilentChange> {
    let (kind, [old, text]) = match found.map(scale) {
        [Some((old, scale)), Some((new, new_scale))] if scale != new_scale => {
            (SilentKind::ScaleChanged, [old, new])
        }
        _ => (SilentKind::Inexact, inexact_promotion(found, new.is_json)?.map(str::to_owned)),
    };
    let record = walk.pairs[place.pair].types[1];
    let field = place.fields[1].map(|field| &new.types[record].kind.fields()[field]);
    let (element, place) = match (found[1].full_name(), field) {
        (Some(name), _) => (name.to_owned(), found[1].at),
        (None, Some(field)) => (format!("{}.{}", new.describe(record), field.name), field.at),
        (None, None) => (new.describe(new.root), found[1].at),
    };
    Some(SilentChange { kind, element, old, new: text, places: [found[0].at, place] })
}

/// The names of two types if Avro reads one as the other, although some values change.
fn inexact_promotion([old, new]: [&Type; 2], is_json: bool) -> Option<[&'static str; 2]> {
    let (Kind::Primitive(old), Kind::Primitive(new)) = (&old.kind, &new.kind) else { return None };
    let names = [old.name(), new.name()];
    // JSON contains bytes as base64.
    let is_decoded = is_json && names == ["string", "bytes"];
    (is_decoded || matches!(names, ["int" | "long", "float"] | ["long", "double"] | ["bytes", "string"]))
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
    let Value::String(name) = &found.property("logicalType")?.value else { return None };
    if matches!(name.rsplit('-').next(), Some("date" | "millis" | "micros" | "nanos")) {
        return Some((name.to_string(), name.trim_start_matches("local-")));
    }
    let is_decimal = &**name == "decimal";
    let scale = number("scale");
    is_decimal.then(|| (format!("decimal({}, {scale})", number("precision")), scale))
}
