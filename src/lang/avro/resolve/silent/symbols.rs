//! Finds the symbols of the writer's enums that the reader lacks.
//!
//! Avro's own check ignores symbols. A real reader that meets one it does not know uses the default
//! of its enum instead, and fails if there is none.

use std::collections::HashSet;

use super::{PRESENT, name_or_empty, type_offsets};
use crate::lang::avro::resolve::problem::{Problem, ProblemKind};
use crate::lang::avro::resolve::resolution::{LeafUse, Resolution};
use crate::lang::avro::schema::AvroType;
use crate::model::{Change, Direction, Property, WriterReader};

/// Returns the symbols that the reader fails on. Leaves that are no enums have none.
pub(super) fn unknown_symbols(
    leaves: &[&LeafUse],
    resolution: &Resolution<'_>,
    direction: Direction,
) -> impl Iterator<Item = Problem> {
    leaves
        .iter()
        .map(|leaf| resolution.schemas.types(leaf.ids))
        .filter(|enums| enums.reader.kind.default_symbol().is_none())
        .flat_map(move |enums| missing_symbols(enums, ProblemKind::UnknownSymbol, direction))
}

/// Returns the symbols that the reader replaces by a default. Leaves that are no enums have none.
pub(super) fn replaced_symbols(
    leaves: &[&LeafUse],
    resolution: &Resolution<'_>,
    direction: Direction,
) -> impl Iterator<Item = Problem> {
    leaves
        .iter()
        .map(|leaf| resolution.schemas.types(leaf.ids))
        .filter(|enums| enums.reader.kind.default_symbol().is_some())
        .flat_map(move |enums| missing_symbols(enums, ProblemKind::ReplacedSymbol, direction))
}

/// Returns a problem of the given kind for each symbol of the writer's enum that the reader lacks.
fn missing_symbols(
    enums: WriterReader<&AvroType>,
    kind: ProblemKind,
    direction: Direction,
) -> impl Iterator<Item = Problem> {
    let enum_name = name_or_empty(enums.in_new_version(direction));
    let offsets = type_offsets(enums);
    let values = WriterReader {
        writer: Some(PRESENT),
        reader: enums.reader.kind.default_symbol(),
    };
    let change = Change::optional(Property::Name, values.versions(direction));

    let known: HashSet<_> = enums.reader.kind.symbols().iter().collect();
    let symbols = enums.writer.kind.symbols().iter();
    symbols
        .filter(move |symbol| !known.contains(symbol))
        .map(move |symbol| {
            let element = format!("{enum_name}.{symbol}");
            Problem::new(kind, element, change.clone(), offsets, direction)
        })
}
