//! Serializes types as schema JSON. Registries need this because they do not read IDL and accept
//! only one schema at a time.

use foldhash::HashSet;

use super::types::{AvroField, AvroKind, AvroSchema, AvroType, FieldOrder, TypeId, namespace_of};
use crate::lang::json::{JsonMember, JsonValue};
use crate::wording::simple_name;

impl AvroSchema {
    /// Returns the schema as self-contained JSON. Each named type is defined at its first use.
    pub fn to_json(&self) -> String {
        let mut defined = HashSet::default();
        self.write(JsonPiece::Type(self.root), |id| defined.insert(id))
    }

    /// Returns a type as JSON, referring to named types by full name.
    pub fn type_to_json(&self, id: TypeId) -> String {
        self.write(JsonPiece::Type(id), |_| false)
    }

    /// Returns a field as JSON, referring to named types by full name.
    pub fn field_to_json(&self, field: &AvroField) -> String {
        self.write(JsonPiece::Field(field), |_| false)
    }

    /// Serializes `start`, inlining each named type for which `defines` returns true.
    ///
    /// This is iterative, because a chain of records is limited only by the input size.
    fn write(&self, start: JsonPiece<'_>, mut defines: impl FnMut(TypeId) -> bool) -> String {
        let mut json = String::new();
        let mut pending = vec![start];
        while let Some(piece) = pending.pop() {
            let pieces = match piece {
                JsonPiece::Text(text) => {
                    json.push_str(&text);
                    continue;
                }
                JsonPiece::Field(field) => field_pieces(field),
                JsonPiece::Type(id) => match self.types[id].full_name() {
                    Some(name) if !defines(id) => vec![text(quoted(name))],
                    _ => type_pieces(&self.types[id]),
                },
            };
            pending.extend(pieces.into_iter().rev());
        }
        json
    }
}

/// A pending piece of output.
enum JsonPiece<'a> {
    Text(String),
    Type(TypeId),
    Field(&'a AvroField),
}

/// Splits a type's definition into literal text and nested types and fields. Everything except a
/// reference, union or plain primitive is written as an object.
fn type_pieces(avro_type: &AvroType) -> Vec<JsonPiece<'_>> {
    let contents = match &avro_type.kind {
        AvroKind::Reference(name) => return vec![text(quoted(name))],
        AvroKind::Union(members) => {
            return list("", members.iter().map(|&member| JsonPiece::Type(member)));
        }
        AvroKind::Primitive(primitive) => {
            if avro_type.properties.is_empty() && avro_type.annotations.is_empty() {
                return vec![text(quoted(primitive.name()))];
            }
            Vec::new()
        }
        AvroKind::Array(items) => vec![text(",\"items\":"), JsonPiece::Type(*items)],
        AvroKind::Map(values) => vec![text(",\"values\":"), JsonPiece::Type(*values)],
        AvroKind::Fixed(size) => vec![text(member("size", size))],
        AvroKind::Enum { symbols, default } => {
            let mut members = member("symbols", strings(symbols));
            if let Some(default) = default {
                members += &member("default", quoted(default));
            }
            vec![text(members)]
        }
        AvroKind::Record(fields) => list(",\"fields\":", fields.iter().map(JsonPiece::Field)),
    };

    let mut pieces = vec![text(opening(avro_type))];
    pieces.extend(contents);
    pieces.push(text(closing(&avro_type.annotations, &avro_type.properties)));
    pieces
}

/// Returns the start of a type's object: its keyword and its names.
fn opening(avro_type: &AvroType) -> String {
    let keyword = if avro_type.is_error {
        "error"
    } else {
        avro_type.kind.keyword()
    };
    let mut json = format!("{{\"type\":\"{keyword}\"");
    let Some(name) = &avro_type.name else {
        return json;
    };

    // Write the namespace even if it is empty, or the enclosing record's would be inherited.
    json += &member("name", quoted(simple_name(&name.full)));
    json += &member("namespace", quoted(namespace_of(&name.full)));
    if !name.aliases.is_empty() {
        let aliases = name.aliases.iter().map(|alias| absolute_name(alias));
        json += &member("aliases", aliases.collect::<serde_json::Value>());
    }
    json
}

/// Formats a full name so that it does not inherit the enclosing namespace.
fn absolute_name(full_name: &str) -> String {
    if full_name.contains('.') {
        full_name.to_owned()
    } else {
        format!(".{full_name}")
    }
}

fn field_pieces(field: &AvroField) -> Vec<JsonPiece<'_>> {
    let mut rest = String::new();
    if let Some(default) = &field.default {
        rest += &member("default", default_json(&default.value));
    }
    if field.order != FieldOrder::Ascending {
        rest += &member("order", quoted(&field.order.to_string()));
    }
    if !field.aliases.is_empty() {
        rest += &member("aliases", strings(&field.aliases));
    }
    rest += &closing(&field.annotations, &field.properties);

    let opening = format!("{{\"name\":{},\"type\":", quoted(&field.name));
    vec![text(opening), JsonPiece::Type(field.type_id), text(rest)]
}

/// Serializes a default value. Non-finite numbers become strings.
fn default_json(value: &JsonValue) -> String {
    let JsonValue::Float(bits) = value else {
        return value.to_string();
    };
    match f64::from_bits(*bits) {
        f64::INFINITY => quoted("Infinity"),
        f64::NEG_INFINITY => quoted("-Infinity"),
        number if number.is_nan() => quoted("NaN"),
        _ => value.to_string(),
    }
}

/// Returns the end of an object: its uninterpreted members and closing brace.
fn closing(annotations: &[JsonMember], properties: &[JsonMember]) -> String {
    let mut json = String::new();
    for JsonMember { key, node, .. } in annotations.iter().chain(properties) {
        json += &member(key, &node.value);
    }
    json + "}"
}

/// Returns the output for `prefix` followed by a JSON array of `items`.
fn list<'a>(prefix: &str, items: impl Iterator<Item = JsonPiece<'a>>) -> Vec<JsonPiece<'a>> {
    let mut pieces = vec![text(format!("{prefix}["))];
    for (index, item) in items.enumerate() {
        if index > 0 {
            pieces.push(text(","));
        }
        pieces.push(item);
    }
    pieces.push(text("]"));
    pieces
}

/// Formats an object member with a leading comma.
fn member(key: &str, value: impl std::fmt::Display) -> String {
    format!(",{}:{value}", quoted(key))
}

fn text<'a>(text: impl Into<String>) -> JsonPiece<'a> {
    JsonPiece::Text(text.into())
}

fn quoted(text: &str) -> String {
    serde_json::Value::from(text).to_string()
}

fn strings(texts: &[Box<str>]) -> serde_json::Value {
    texts.iter().map(|text| &**text).collect()
}
