//! An enum value has a different name in JSON.
//!
//! See `JSON_ENUM_VALUE_RENAMED.md` for the user documentation.

use std::cell::LazyCell;

use foldhash::{HashMap, HashSet};

use super::json_name_changed::with_json_names;
use super::prelude::*;
use crate::compiler::schema::EnumValue;
use crate::lang::protobuf::annotations::options::ENUM_VALUE_JSON;
use crate::lang::protobuf::compare::matching::without_name_of;

pub static RULE: Rule = rule!(
    JSON_ENUM_VALUE_RENAMED,
    Json,
    "an enum value has a different name in JSON"
);

/// Reports enum values that the reader knows by number but not by name.
pub fn check(reading: &Reading<'_>, ids: WriterReader<EnumId>) -> Vec<ProtobufViolation> {
    let enums = reading.pools.get(ids);
    // The reader knows most values by name, and then needs neither.
    let first_indices = LazyCell::new(|| enums.map(first_index_by_number));
    let renumbered = LazyCell::new(|| renumbered(enums));

    let custom_names: HashSet<_> = enums
        .reader
        .values
        .iter()
        .filter_map(|value| Some((custom_name(value)?, value.number)))
        .collect();

    let mut violations = Vec::new();
    for (written, writer_index) in enums.writer.values.iter().zip(0..) {
        let name = json_name(written);
        // Parsers also accept the declared name. Another rule reports if that has another number.
        let is_known = enums
            .reader
            .value_named(&name)
            .is_some_and(|read| read.name == written.name || read.number == written.number)
            || custom_names.contains(&(name, written.number));
        // If a number has aliases, writers emit the first name and readers accept any of them.
        if !is_known
            && first_indices.writer[&written.number] == writer_index
            && let Some(&reader_index) = first_indices.reader.get(&written.number)
            && !renumbered.contains(&written.number)
        {
            let values = WriterReader {
                writer: ElementId::EnumValue(ids.writer, writer_index),
                reader: ElementId::EnumValue(ids.reader, reader_index),
            };
            violations.push(violation(
                reading,
                reading.versions(values),
                reading.versions(WriterReader {
                    writer: written,
                    reader: &enums.reader.values[reader_index as usize],
                }),
            ));
        }
    }
    violations
}

/// Returns the old and new numbers of the values that were renumbered, ignoring the enum's name as a
/// prefix. Another name at such a number is no rename.
fn renumbered(enums: WriterReader<&Enum>) -> HashSet<i32> {
    let numbers_by_name = enums.map(|owner| {
        let values = owner.values.iter();
        values
            .map(|value| (without_name_of(&owner.name, &value.name), value.number))
            .collect::<HashMap<_, _>>()
    });

    let mut numbers = HashSet::default();
    for (name, written) in numbers_by_name.writer {
        if let Some(&read) = numbers_by_name.reader.get(name)
            && read != written
        {
            numbers.extend([written, read]);
        }
    }
    numbers
}

/// Returns the JSON text that a value chooses in Edition 2026.
pub fn custom_name(value: &EnumValue) -> Option<String> {
    let options = value.options.read();
    options
        .get(ENUM_VALUE_JSON)
        .get("string")
        .text()
        .map(str::to_owned)
}

fn json_name(value: &EnumValue) -> String {
    custom_name(value).unwrap_or_else(|| value.name.to_string())
}

fn violation(
    reading: &Reading<'_>,
    ids: OldNew<ElementId>,
    values: OldNew<&EnumValue>,
) -> ProtobufViolation {
    let property = if custom_name(values.old) == custom_name(values.new) {
        Property::Name
    } else {
        Property::option(ENUM_VALUE_JSON)
    };
    let changes = vec![Change::new(property, values.map(json_name))];
    reading.violation(
        &RULE,
        NodePair::of(ids),
        changes,
        Some(Impact::Refused),
        describe,
    )
}

fn first_index_by_number(enumeration: &Enum) -> HashMap<i32, u32> {
    let mut indices = HashMap::default();
    for (value, index) in enumeration.values.iter().zip(0..) {
        indices.entry(value.number).or_insert(index);
    }
    indices
}

fn describe(context: &mut Context<'_, '_>) -> Description {
    let OldNew { old, new } = context.values();
    if context
        .changes
        .iter()
        .any(|change| change.property != Property::Name)
    {
        let message = format!(
            "the JSON name of {} changed from `{old}` to `{new}`",
            context.subject()
        );
        let help = format!("set `[{ENUM_VALUE_JSON}.string = {old:?}]`");
        let description = context.or_if_meaning_changed(Description::new(message, help));
        return with_json_names(description, context);
    }

    let keep = match context.siblings() {
        Some(values) if values.new.reserved.has_name(old) => "remove the reservation, keep",
        _ => "keep",
    };
    let description = Description::new(
        format!("value `{old}` was renamed to {}", context.subject()),
        format!(
            "{keep} `{old}` and add `{new}` after it as an alias (`option allow_alias = true;`)"
        ),
    )
    .in_changelog(format!("renamed from `{old}`"));
    with_json_names(context.or_if_meaning_changed(description), context)
}
