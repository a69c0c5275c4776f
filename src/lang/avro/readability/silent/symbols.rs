//! Finds enum symbols that the writer has and the reader does not.
//!
//! Avro's own check ignores symbols. A real reader replaces an unknown symbol with the enum's
//! default, or fails if there is none.

use std::collections::HashSet;

use super::{name_or_empty, type_offsets};
use crate::lang::avro::readability::problem::{Problem, ProblemKind};
use crate::lang::avro::readability::resolution::{LeafUse, Resolution};
use crate::lang::avro::readability::trigger::TriggerValue;
use crate::model::{Change, Direction, Property};

/// Returns the symbols that the reader fails on. `leaves` are the pairs of types without children, of which
/// only enums count.
pub(super) fn unknown_symbols(
    leaves: &[&LeafUse],
    resolution: &Resolution<'_>,
    direction: Direction,
) -> impl Iterator<Item = Problem> {
    leaves
        .iter()
        .filter(|leaf| default_symbol(leaf, resolution).is_none())
        .flat_map(move |leaf| {
            missing_symbols(leaf, resolution, ProblemKind::UnknownSymbol, direction)
        })
}

/// Returns the symbols that the reader replaces with a default. See [`unknown_symbols`] for `leaves`.
pub(super) fn replaced_symbols(
    leaves: &[&LeafUse],
    resolution: &Resolution<'_>,
    direction: Direction,
) -> impl Iterator<Item = Problem> {
    leaves
        .iter()
        .filter(|leaf| default_symbol(leaf, resolution).is_some())
        .flat_map(move |leaf| {
            missing_symbols(leaf, resolution, ProblemKind::ReplacedSymbol, direction)
        })
}

/// Returns a problem of the given kind for each writer symbol missing from the reader.
fn missing_symbols(
    leaf: &LeafUse,
    resolution: &Resolution<'_>,
    kind: ProblemKind,
    direction: Direction,
) -> impl Iterator<Item = Problem> {
    let enums = resolution.schemas.types(leaf.ids);
    let enum_name = name_or_empty(enums.in_new_version(direction));
    let offsets = type_offsets(enums);

    let known: HashSet<_> = enums.reader.kind.symbols().iter().collect();
    let symbols = enums.writer.kind.symbols().iter().enumerate();
    symbols
        .filter(move |(_, symbol)| !known.contains(symbol))
        .map(move |(index, symbol)| {
            let element = format!("{enum_name}.{symbol}");
            let trigger = resolution.trigger(leaf.node, TriggerValue::Symbol(leaf.ids, index));
            let change = Change::only_in_writer(Property::Name, symbol, direction);
            Problem {
                owners: Some(leaf.ids),
                read_as: default_symbol(leaf, resolution).map(str::to_owned),
                ..Problem::new(kind, element, change, offsets, direction).triggered_by(trigger)
            }
        })
}

fn default_symbol<'a>(leaf: &LeafUse, resolution: &Resolution<'a>) -> Option<&'a str> {
    let enums = resolution.schemas.types(leaf.ids);
    enums.reader.kind.default_symbol()
}
