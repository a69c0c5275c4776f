//! Compares two schemas in one direction, and names each declaration that the reader does not get as it was written.

use itertools::Itertools;

use super::aliases::{self, Refusal};
use super::problem::{Kind as Why, Problem};
use super::read::{Fault, Walk};
use super::silent;
use crate::avro::schema::{AvroSchema, Kind, TypeId};
use crate::model::{Direction, OldNew};
use crate::wording::shorten;

/// The name of a declaration, and where it is in the writer and the reader.
type Element = (String, [Option<usize>; 2]);

/// Enough for [`MAX_DEPTH`](super::read::MAX_DEPTH). Only the part that is used takes up memory.
const STACK: usize = 64 << 20;

/// How the values of a schema are encoded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AvroEncoding {
    /// Avro's binary encoding.
    Binary,
    /// JSON, whose readers know nothing about aliases and the defaults of enums.
    Json,
}

/// The result of a comparison.
#[derive(Debug, Default)]
pub struct Compared {
    /// Those that Avro's own check finds come first.
    pub problems: Vec<Problem>,
    /// Whether the comparison ended early, because the schemas have too many combinations of types.
    pub is_too_complex: bool,
}

/// Everything that a reader does not get as it was written (`docs/contributing/avro-contract.md`, sections 4 to 6). With `is_json`, the data is JSON, whose
/// readers know nothing about aliases and the defaults of enums.
pub fn compare(
    schemas: OldNew<&AvroSchema>,
    direction: Direction,
    encoding: AvroEncoding,
) -> Compared {
    let is_json = encoding == AvroEncoding::Json;
    // Types can refer to each other in long chains, which the usual stack is too small for.
    let compared = std::thread::scope(|scope| {
        let thread = std::thread::Builder::new().stack_size(STACK);
        thread
            .spawn_scoped(scope, || resolve(schemas, direction, is_json))
            .ok()?
            .join()
            .ok()
    });
    compared.unwrap_or(Compared {
        problems: Vec::new(),
        is_too_complex: true,
    })
}

fn resolve(schemas: OldNew<&AvroSchema>, direction: Direction, is_json: bool) -> Compared {
    let [writer, reader] = direction.writer_reader(schemas);
    let renamed = match aliases::apply(writer, reader) {
        Ok(renamed) => renamed,
        Err(Refusal::TooDeep) => {
            return Compared {
                problems: Vec::new(),
                is_too_complex: true,
            };
        }
        Err(Refusal::Invalid(id, field, reason)) => {
            let problem = refused(writer, id, field, Why::Unresolvable(reason), direction);
            return Compared {
                problems: vec![problem],
                is_too_complex: false,
            };
        }
    };
    let renamed = renamed.as_ref().unwrap_or(writer);
    let walk = Walk::new(renamed, reader);
    // People know the names before renaming.
    let faults = walk
        .faults
        .iter()
        .unique_by(|fault| element([writer, reader], &walk, fault, direction).0);
    let problems = faults.map(|fault| problem([writer, reader], &walk, fault, direction));
    let mut problems = problems
        .sorted_by_key(|problem| problem.offsets.new)
        .collect_vec();
    let in_json = is_json.then(|| reader.for_json());
    let in_json = in_json.as_ref().map(|reader| Walk::new(writer, reader));
    problems.extend(silent::problems(
        in_json.as_ref().unwrap_or(&walk),
        direction,
    ));
    Compared {
        problems,
        is_too_complex: walk.is_exceeded,
    }
}

/// Aliases could not be applied to the writer.
fn refused(
    writer: &AvroSchema,
    id: TypeId,
    field: Option<usize>,
    kind: Why,
    direction: Direction,
) -> Problem {
    let found = &writer.types[id];
    let name = shorten(writer.describe(id));
    let (element, target, at) = match field.map(|field| &found.kind.fields()[field]) {
        Some(field) => (
            format!("{name}.{}", field.name),
            shorten(writer.describe(field.target)),
            field.at,
        ),
        None => (name.clone(), name, found.at),
    };
    let (values, places) = (
        [target.clone(), target].into(),
        direction.old_new([Some(at), None]),
    );
    Problem {
        kind,
        element,
        values,
        offsets: places,
        direction,
    }
}

/// The name of the declaration that people have to edit, which is the same in both directions, and where it is.
fn element(
    schemas: [&AvroSchema; 2],
    walk: &Walk<'_>,
    fault: &Fault,
    direction: Direction,
) -> Element {
    let (place, new) = (fault.place, direction.old_new([0, 1]).new);
    let types = fault.resized.unwrap_or(walk.pairs[place.pair].types);
    let found = [0, 1].map(|side| &schemas[side].types[types[side]]);
    if types != walk.pairs[place.pair].types || place.fields == [None; 2] {
        let is_union = found
            .iter()
            .any(|found| matches!(found.kind, Kind::Union(_)));
        let name = if is_union {
            "top-level union".to_owned()
        } else {
            schemas[new].describe(types[new])
        };
        return (name, found.map(|found| Some(found.at)));
    }
    let fields =
        [0, 1].map(|side| place.fields[side].map(|field| &found[side].kind.fields()[field]));
    let name = fields[new]
        .or(fields[1 - new])
        .map_or("", |field| &*field.name);
    let record = schemas[new].describe(types[new]);
    (
        format!("{record}.{name}"),
        fields.map(|field| field.map(|field| field.at)),
    )
}

fn problem(
    schemas: [&AvroSchema; 2],
    walk: &Walk<'_>,
    fault: &Fault,
    direction: Direction,
) -> Problem {
    let (element, places) = element(schemas, walk, fault, direction);
    let types = walk.pairs[fault.place.pair].types;
    let texts = [0, 1].map(|side| {
        let schema = schemas[side];
        let size = fault
            .resized
            .and_then(|types| schema.types[types[side]].kind.fixed_size());
        match (size, fault.place.fields, fault.place.fields[side]) {
            (Some(size), ..) => format!("fixed({size})"),
            (_, [None, None], _) => schema.describe(types[side]),
            (.., Some(field)) => {
                schema.describe(schema.types[types[side]].kind.fields()[field].target)
            }
            (.., None) => "absent".to_owned(),
        }
    });
    let is_root =
        fault.place.fields == [None; 2] && element == *direction.old_new(texts.each_ref()).new;
    let kind = if fault.kind == Why::Type && is_root && fault.resized.is_none() {
        Why::Root
    } else {
        fault.kind
    };
    let values = direction.old_new(texts.map(shorten));
    Problem {
        kind,
        element: shorten(element),
        values,
        offsets: direction.old_new(places),
        direction,
    }
}
