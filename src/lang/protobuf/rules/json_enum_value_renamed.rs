//! An enum value has a different name in JSON.
//!
//! See `JSON_ENUM_VALUE_RENAMED.md` for the user documentation.

use foldhash::HashMap;

use super::json_name_changed::with_json_names;
use super::prelude::*;

pub static RULE: Rule = rule!(
    JSON_ENUM_VALUE_RENAMED,
    Json,
    "an enum value has a different name in JSON"
);

/// Reports enum values that the reader knows by number but not by name.
pub fn check(reading: &Reading<'_>, ids: WriterReader<EnumId>) -> Vec<ProtobufViolation> {
    let enums = reading.pools.get(ids);
    let first_indices = enums.map(first_index_by_number);

    let mut violations = Vec::new();
    for (written, writer_index) in enums.writer.values.iter().zip(0..) {
        // If a number has aliases, writers emit the first name and readers accept any of them.
        let is_used_in_json = first_indices.writer[&written.number] == writer_index;
        if is_used_in_json
            && enums.reader.value_named(&written.name).is_none()
            && let Some(&reader_index) = first_indices.reader.get(&written.number)
        {
            let values = WriterReader {
                writer: ElementId::EnumValue(ids.writer, writer_index),
                reader: ElementId::EnumValue(ids.reader, reader_index),
            };
            violations.push(violation(reading, reading.versions(values)));
        }
    }
    violations
}

fn violation(reading: &Reading<'_>, values: OldNew<ElementId>) -> ProtobufViolation {
    let sides = reading.matching.pools.zip(values);
    let names = sides.map(|(pool, id)| pool.simple_name(id));
    let changes = vec![Change::new(Property::Name, names)];
    reading.violation(
        &RULE,
        NodePair::of(values),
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
    let description = Description::new(
        format!("value `{old}` was renamed to {}", context.subject()),
        format!("keep `{old}` and add `{new}` after it as an alias (`option allow_alias = true;`)"),
    );
    with_json_names(description, context)
}
