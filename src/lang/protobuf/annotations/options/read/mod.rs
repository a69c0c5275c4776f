//! Parses raw options into values that are identical for source files and descriptors.
//!
//! Parsing is infallible. Malformed input is kept verbatim, so that it can still be compared across
//! versions.
//!
//! This module groups statements and records by option. `text` parses source statements, and
//! `encoded` decodes descriptor records.

mod text;
mod encoded;

use std::collections::BTreeMap;

use super::definitions::{FieldDefinition, OptionDefinitions, name_of_encoded};
use super::value::ValuesByName;
use super::{OptionValue, features};
use crate::compiler::descriptor::options::{WrittenOption, WrittenOptions};

/// The placeholder name for option bytes that do not form a valid record.
const MALFORMED_OPTIONS: &str = "(malformed)";

impl WrittenOptions {
    /// Parses the known options into a message keyed by name, omitting options set to their
    /// default. Each feature becomes a separate option: `features.(pb.go).api_level`.
    ///
    /// An unparsable option is represented as a message with a `malformed` field.
    pub fn read(&self) -> OptionValue {
        let Some(target) = self.target() else {
            return OptionValue::Message(Vec::new());
        };
        let definitions = OptionDefinitions::known(target);

        // Several statements or records can each set a part of the same option.
        let mut parts_by_name: BTreeMap<String, Vec<WrittenOption<'_>>> = BTreeMap::new();
        for option in self.list().iter() {
            if let Some(name) = name_of(option, &definitions)
                && definitions.known_by_name(&name).is_some()
            {
                parts_by_name.entry(name).or_default().push(option);
            }
        }

        let mut options = ValuesByName::new();
        for (name, parts) in parts_by_name {
            let mut values = read_option(&name, &parts, &definitions);
            values.retain(OptionValue::is_set);
            if name == features::OPTION {
                options.extend(features::split(values));
            } else {
                options.insert(name, values);
            }
        }
        OptionValue::from_fields(options)
    }
}

/// Returns the name of an option, or `None` for the options of extension ranges.
pub(super) fn name_of(
    option: WrittenOption<'_>,
    definitions: &OptionDefinitions<'_>,
) -> Option<String> {
    match (option, option.record()) {
        (WrittenOption::InRange { .. }, _) => None,
        (WrittenOption::Text { name, .. }, _) => Some(name.to_owned()),
        (WrittenOption::Encoded(_), None) => Some(MALFORMED_OPTIONS.to_owned()),
        (WrittenOption::Encoded(_), Some(record)) => {
            let definition = definitions.by_number(record.number);
            Some(name_of_encoded(record.number, definition))
        }
    }
}

/// Parses option `name` from all statements or records that set it. The result is empty for a known
/// option set to its default.
pub(super) fn read_option(
    name: &str,
    parts: &[WrittenOption<'_>],
    definitions: &OptionDefinitions<'_>,
) -> Vec<OptionValue> {
    let known = definitions.known_by_name(name);
    let definition = match parts.first().and_then(|part| part.record()) {
        Some(record) => definitions.by_number(record.number),
        None => known,
    };
    let Some(mut values) = read_as_written(parts, definition) else {
        let bytes = contents(parts).concat();
        return vec![OptionValue::malformed(OptionValue::Text(bytes))];
    };
    for value in &mut values {
        sort_maps(value, definition);
    }

    match (&values[..], known) {
        ([value], Some(definition)) if definition.is_default(value) => Vec::new(),
        _ => values,
    }
}

/// Sorts the entries of each map in `value` by key. Their order means nothing, and an image in JSON does not keep it.
fn sort_maps(value: &mut OptionValue, definition: Option<FieldDefinition<'_>>) {
    let (OptionValue::Message(fields), Some(message)) =
        (value, definition.and_then(FieldDefinition::message))
    else {
        return;
    };
    for items in fields.chunk_by_mut(|one, other| one.0 == other.0) {
        let field = message.by_name(&items[0].0);
        if field.is_some_and(|definition| definition.field.is_map) {
            items.sort_by_cached_key(|(_, entry)| entry.get("key").to_string());
        }
        for (_, item) in items {
            sort_maps(item, field);
        }
    }
}

/// Parses an option from its statements or records, keeping default values. Returns `None` if the
/// input is malformed.
pub(super) fn read_as_written(
    parts: &[WrittenOption<'_>],
    definition: Option<FieldDefinition<'_>>,
) -> Option<Vec<OptionValue>> {
    if !matches!(parts.first(), Some(WrittenOption::Encoded(_))) {
        return text::read(&contents(parts), definition);
    }

    let mut records = Vec::new();
    for part in parts {
        records.push(part.record()?.value);
    }
    encoded::read(&records, definition)
}

fn contents<'o>(parts: &[WrittenOption<'o>]) -> Vec<&'o [u8]> {
    parts.iter().copied().map(content).collect()
}

/// Returns the bytes that hold the value of an option.
fn content(option: WrittenOption<'_>) -> &[u8] {
    match option {
        WrittenOption::Text { rest, .. } => rest,
        WrittenOption::Encoded(record) => record,
        WrittenOption::InRange { .. } => &[],
    }
}
