//! Abbreviates a value for a message: `{"items": [{"price": 0.05, …}], …}`.

use itertools::Itertools;
use serde_json::Value;

use super::datum::{Datum, DatumValue};
use super::logical;
use crate::lang::avro::compiler::{AvroField, AvroSchema, TypeId};
use crate::wording::shorten;

/// The number of fields to show when a problem affects a whole record.
const LEADING_FIELDS: usize = 2;

pub(super) fn abbreviate(schema: &AvroSchema, datum: &Datum) -> String {
    shorten(display(schema, schema.root, datum))
}

fn display(schema: &AvroSchema, declared: TypeId, datum: &Datum) -> String {
    let avro_type = &schema.types[datum.type_id];
    let display_item = |item: &Datum| {
        display(
            schema,
            avro_type.kind.item_type().unwrap_or(item.type_id),
            item,
        )
    };
    let text = match &datum.content {
        DatumValue::Scalar(value) => {
            logical::display(avro_type, value).unwrap_or_else(|| value.to_string())
        }
        DatumValue::Array(items) => format!("[{}]", items.iter().map(display_item).join(", ")),
        DatumValue::Map(entries) => {
            let mut entries = entries
                .iter()
                .map(|(key, item)| member(key, &display_item(item)));
            format!("{{{}}}", entries.join(", "))
        }
        DatumValue::Record(values) if !datum.is_relevant && !values.is_empty() => "{…}".to_owned(),
        DatumValue::Record(values) => record(schema, avro_type.kind.fields(), values),
    };

    // Name the union member only if the value would otherwise be ambiguous.
    let mut non_null = schema
        .alternatives(declared)
        .filter(|&id| !schema.types[id].kind.is_null());
    if non_null.nth(1).is_some() && !avro_type.kind.is_null() {
        return format!("{{{}}}", member(avro_type.label(), &text));
    }
    text
}

fn record(schema: &AvroSchema, fields: &[AvroField], values: &[Datum]) -> String {
    let has_relevant = values.iter().any(|value| value.is_relevant);
    let mut members = Vec::new();
    for (index, (field, value)) in fields.iter().zip(values).enumerate() {
        if value.is_relevant || (!has_relevant && index < LEADING_FIELDS) {
            members.push(member(&field.name, &display(schema, field.type_id, value)));
        }
    }
    if members.len() < fields.len() {
        members.push("…".to_owned());
    }
    format!("{{{}}}", members.join(", "))
}

fn member(key: &str, value: &str) -> String {
    format!("{}: {value}", Value::from(key))
}
