//! Writes a value in Avro's JSON encoding, which Avro libraries can decode.

use serde_json::{Value, json};

use super::datum::{Datum, DatumValue};
use crate::lang::avro::compiler::{AvroSchema, TypeId};

pub(super) fn encode(schema: &AvroSchema, datum: &Datum) -> Value {
    encode_as(schema, schema.root, datum)
}

fn encode_as(schema: &AvroSchema, declared: TypeId, datum: &Datum) -> Value {
    let avro_type = &schema.types[datum.type_id];
    let encode_item = |item: &Datum| {
        encode_as(
            schema,
            avro_type.kind.item_type().unwrap_or(item.type_id),
            item,
        )
    };
    let value = match &datum.content {
        DatumValue::Scalar(value) => value.clone(),
        DatumValue::Array(items) => items.iter().map(encode_item).collect(),
        DatumValue::Map(entries) => entries
            .iter()
            .map(|(key, item)| (key, encode_item(item)))
            .collect(),
        DatumValue::Record(values) => {
            let fields = avro_type.kind.fields().iter().zip(values);
            fields
                .map(|(field, value)| (&*field.name, encode_as(schema, field.type_id, value)))
                .collect()
        }
    };

    if schema.types[declared].kind.is_union() && !avro_type.kind.is_null() {
        return json!({ avro_type.label(): value });
    }
    value
}
