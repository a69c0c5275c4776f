//! Finds the symbols of the writer's enums that the reader lacks.
//!
//! Avro's own check ignores symbols. A real reader that meets one it does not know uses the default
//! of its enum instead, and fails if there is none.

use std::collections::HashSet;

use super::{name_or_empty, type_offsets};
use crate::avro::resolve::problem::{MAX_PROBLEMS, Problem, ProblemKind};
use crate::avro::schema::AvroType;
use crate::model::{Direction, WriterReader};

/// Returns the symbols that the reader fails on. Pairs of other types than enums are ignored.
pub(super) fn unknown_symbols<'a>(
    pairs: impl Iterator<Item = WriterReader<&'a AvroType>>,
    direction: Direction,
) -> Vec<Problem> {
    pairs
        .filter(|enums| enums.reader.kind.default_symbol().is_none())
        .flat_map(|enums| missing_symbols(enums, ProblemKind::UnknownSymbol, direction))
        .take(MAX_PROBLEMS)
        .collect()
}

/// Returns the symbols that the reader replaces by a default. Pairs of other types than enums are
/// ignored.
pub(super) fn replaced_symbols<'a>(
    pairs: impl Iterator<Item = WriterReader<&'a AvroType>>,
    direction: Direction,
) -> Vec<Problem> {
    pairs
        .filter(|enums| enums.reader.kind.default_symbol().is_some())
        .flat_map(|enums| missing_symbols(enums, ProblemKind::ReplacedSymbol, direction))
        .take(MAX_PROBLEMS)
        .collect()
}

/// Returns a problem of the given kind for each symbol of the writer's enum that the reader lacks.
fn missing_symbols(
    enums: WriterReader<&AvroType>,
    kind: ProblemKind,
    direction: Direction,
) -> Vec<Problem> {
    let enum_name = name_or_empty(enums.in_new_version(direction));
    let offsets = type_offsets(enums);
    let values = WriterReader {
        writer: "present",
        reader: enums.reader.kind.default_symbol().unwrap_or("absent"),
    };

    let known: HashSet<_> = enums.reader.kind.symbols().iter().collect();
    let mut problems = Vec::new();
    for symbol in enums.writer.kind.symbols() {
        if !known.contains(symbol) {
            let element = format!("{enum_name}.{symbol}");
            problems.push(Problem::new(kind, element, values, offsets, direction));
        }
    }
    problems
}
