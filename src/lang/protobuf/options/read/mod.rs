//! Turns options as they were written into values, which are the same for sources and descriptors.
//!
//! Nothing here fails. What cannot be read stays as it is, so that it can still be compared with
//! its other version.
//!
//! This file sorts statements and records by the option that they set. `text` reads the statements
//! of a source, and `encoded` the records of a descriptor.

mod text;
mod encoded;

use std::collections::BTreeMap;

use super::definitions::{FieldDefinition, OptionDefinitions, name_of_encoded};
use super::value::ValuesByName;
use super::{OptionValue, features};
use crate::lang::protobuf::descriptor::options::{WrittenOption, WrittenOptions};

/// The name of the bytes of a descriptor that are not even a number and a value.
const MALFORMED_OPTIONS: &str = "(malformed)";

impl WrittenOptions {
    /// Returns a message with the options that we know, by name. Those that have their default
    /// value are left out. Each feature is an option of its own: `features.(pb.go).api_level`.
    ///
    /// An option that cannot be read is a message with the field `malformed`.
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

/// Returns the values of the option `name`, given all statements or records that set it. There are
/// none if we know the option, and it only spells out its default.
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
    let Some(values) = read_as_written(parts, definition) else {
        let bytes = contents(parts).concat();
        return vec![OptionValue::malformed(OptionValue::Text(bytes))];
    };

    match (&values[..], known) {
        ([value], Some(definition)) if definition.is_default(value) => Vec::new(),
        _ => values,
    }
}

/// Returns the values that all statements or records of one option give it, even if that is its
/// default. `None` if they are malformed.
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
