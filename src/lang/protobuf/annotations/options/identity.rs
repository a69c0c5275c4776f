//! Checks whether the options of two declarations compile to the same bytes.
//!
//! This is stricter than `compare`. It also considers options that are explicitly set to their
//! default, and custom options when one version is a source file and the other a descriptor.

use std::collections::BTreeMap;

use super::OptionValue;
use super::definitions::{FieldDefinition, OptionDefinitions};
use super::names::OptionPlace;
use super::read::read_as_written;
use crate::compiler::descriptor::options::WrittenOption;
use crate::compiler::schema::{ElementId, Pool};
use crate::model::OldNew;

/// A declaration's option values, keyed by field number.
type ValuesByNumber = BTreeMap<u32, Vec<OptionValue>>;

/// Whether two versions of a declaration set the same options to the same values.
///
/// Returns `false` if a missing option definition makes this impossible to determine.
pub fn are_identical(pools: OldNew<&Pool>, declarations: OldNew<ElementId>) -> bool {
    let versions = pools.zip(declarations);
    let written = versions.map(|(pool, id)| pool.options(id));
    if written.old == written.new {
        return true;
    }

    let values = versions.map(|(pool, id)| read_by_number(pool, id));
    values.both().is_some_and(|values| values.old == values.new)
}

/// Parses a declaration's options, keyed by field number so that source files and descriptors are
/// comparable. Returns `None` if an option is malformed or has no definition.
fn read_by_number(pool: &Pool, declaration: ElementId) -> Option<ValuesByNumber> {
    let options = pool.options(declaration);
    let Some(target) = options.target() else {
        // The declaration sets no options.
        return Some(ValuesByNumber::new());
    };
    let place = OptionPlace {
        pool,
        declaration,
        target,
    };
    let mut definitions = OptionDefinitions::known(target);
    definitions.add_declared(pool, target);

    // Several statements or records can each set a part of the same option.
    let mut parts_by_number: BTreeMap<u32, Vec<WrittenOption<'_>>> = BTreeMap::new();
    for option in options.list().iter() {
        let number = match option {
            WrittenOption::Text { name, .. } => number_of(name, place, &definitions)?,
            WrittenOption::Encoded(_) => option.record()?.number,
            // Compilers strip extension range options from descriptors.
            WrittenOption::InRange { .. } => continue,
        };
        parts_by_number.entry(number).or_default().push(option);
    }

    let mut values = ValuesByNumber::new();
    for (number, parts) in parts_by_number {
        let definition = definitions.by_number(number)?;
        let written = read_as_written(&parts, Some(definition))?.into_iter();
        let kept: Vec<_> = written
            .filter_map(|value| at_runtime(value, definition))
            .collect();
        if !kept.is_empty() {
            values.insert(number, kept);
        }
    }
    Some(values)
}

/// Strips the parts of an option that have [source retention], as compilers do. Returns `None` if
/// nothing is left.
///
/// [source retention]: https://protobuf.dev/programming-guides/proto3/#option-retention
fn at_runtime(value: OptionValue, definition: FieldDefinition<'_>) -> Option<OptionValue> {
    if definition.field.options().read().get("retention").word() == "RETENTION_SOURCE" {
        return None;
    }
    let (OptionValue::Message(fields), Some(message)) = (&value, definition.message()) else {
        return Some(value);
    };

    let mut kept = Vec::new();
    for (name, value) in fields.iter().cloned() {
        let value = match message.by_name(&name) {
            Some(field) => at_runtime(value, field),
            None => Some(value),
        };
        kept.extend(value.map(|value| (name, value)));
    }
    (!kept.is_empty()).then_some(OptionValue::Message(kept))
}

/// Resolves an option name in a source file to its field number.
fn number_of(name: &str, place: OptionPlace<'_>, known: &OptionDefinitions<'_>) -> Option<u32> {
    let field = match place.extension(name) {
        Some(extension) => extension,
        None => known.known_by_name(name)?.field,
    };
    Some(field.number.cast_unsigned())
}
