//! An enum value has a different name in JSON.
//!
//! `JSON_ENUM_VALUE_RENAMED.md` explains it to users.

use foldhash::HashMap;

use super::json_name_changed::with_json_names;
use super::prelude::*;

/// The rule.
pub static RULE: Rule = rule!(
    JSON_ENUM_VALUE_RENAMED,
    Json,
    "an enum value has a different name in JSON"
);

/// Claims the values whose name the reader does not know, although it has their number. Writers use
/// the first name of a number, and readers know all of them.
pub fn check(reading: &Reading<'_>, ids: WriterReader<EnumId>) -> Vec<ProtobufClaim> {
    let enums = reading.pools.get(ids);
    let first_indices = enums.map(first_index_by_number);

    let mut claims = Vec::new();
    for (written, writer_index) in enums.writer.values.iter().zip(0..) {
        let is_first = first_indices.writer[&written.number] == writer_index;
        if !is_first || enums.reader.value_named(&written.name).is_some() {
            continue;
        }
        let Some(&reader_index) = first_indices.reader.get(&written.number) else {
            continue;
        };

        let indices = WriterReader {
            writer: writer_index,
            reader: reader_index,
        };
        let values = ids
            .zip(indices)
            .map(|(id, index)| ElementId::EnumValue(id, index));
        let names = reading
            .pools
            .zip(values)
            .map(|(pool, id)| pool.simple_name(id));

        let site = Site::of(reading.versions(values));
        let changes = vec![Change::new(Property::Name, reading.versions(names))];
        claims.push(reading.claim(&RULE, site, changes, Some(Impact::Refused), describe));
    }
    claims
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
        format!(
            "keep `{old}`, and add `{new}` after it as an alias (`option allow_alias = true;`)"
        ),
    );
    with_json_names(description, context)
}
