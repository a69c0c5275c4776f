//! Renders example messages as JSON.
//!
//! The prost-reflect descriptors use generated names, so field and enum value names are taken from
//! the schema. Unlike in Protobuf's JSON mapping, 64-bit integers are printed as numbers.

use base64::prelude::{BASE64_STANDARD, Engine as _};
use prost_reflect::{DynamicMessage, Value};
use serde_json::{Map, Number, Value as Json};

use super::codec::{Codec, value_if_set, value_or_default};
use super::content::ValueContent;
use super::evidence::MatchBy;
use crate::compiler::schema::{Field, Kind, MessageId, Target};

impl Codec<'_> {
    /// Converts the populated fields of `message`, whose type is `id`, to a JSON object.
    pub(super) fn message_to_json(&self, message: &DynamicMessage, id: MessageId) -> Json {
        let mut object = Map::new();
        for field in self.fields_of(message, id) {
            if let Some(value) = value_if_set(message, field)
                && let Some(json) = self.value_to_json(field, &value)
            {
                object.insert(field.name.to_string(), json);
            }
        }
        Json::Object(object)
    }

    /// Converts a field value to JSON. Returns `None` for an unknown value of a closed enum, or for
    /// a list that is empty once unknown values are dropped.
    fn value_to_json(&self, field: &Field, value: &Value) -> Option<Json> {
        let json = match (value, field.target) {
            (Value::List(entries), Target::Message(id)) if field.is_map => {
                self.map_to_json(entries, id)
            }
            (Value::List(items), _) => self.list_to_json(field, items)?,
            (Value::Message(message), Target::Message(id)) => self.message_to_json(message, id),
            // Strings without UTF-8 validation are declared as bytes in the descriptor.
            (Value::Bytes(bytes), _) if field.kind == Kind::String => {
                Json::from(String::from_utf8_lossy(bytes))
            }
            (Value::Bytes(bytes), _) => Json::from(BASE64_STANDARD.encode(bytes)),
            (Value::String(text), _) => Json::from(text.as_str()),
            (Value::Bool(flag), _) => Json::from(*flag),
            (Value::F32(number), _) => Json::from(with_fewest_digits(*number)),
            (Value::F64(number), _) => Json::from(*number),
            _ => self.integer_or_enum_to_json(field, value)?,
        };
        Some(json)
    }

    /// Returns the name of a declared enum value, or the number otherwise.
    fn integer_or_enum_to_json(&self, field: &Field, value: &Value) -> Option<Json> {
        let content = self
            .value_content(field, value, MatchBy::Name)
            .or_else(|| self.value_content(field, value, MatchBy::Number))?;
        match content {
            ValueContent::Name(name) => Some(Json::from(name)),
            ValueContent::Number(number) => Number::from_i128(number).map(Json::Number),
            _ => None,
        }
    }

    /// Returns an array of the items that the reader keeps, or `None` if it would be empty.
    fn list_to_json(&self, field: &Field, items: &[Value]) -> Option<Json> {
        let array: Vec<Json> = items
            .iter()
            .filter_map(|item| self.value_to_json(field, item))
            .collect();
        if array.is_empty() {
            return None;
        }
        Some(Json::Array(array))
    }

    /// Converts map entries of type `entry_id` to a JSON object.
    fn map_to_json(&self, entries: &[Value], entry_id: MessageId) -> Json {
        let members = entries
            .iter()
            .filter_map(Value::as_message)
            .filter_map(|entry| self.entry_to_json(entry, entry_id));
        Json::Object(members.collect())
    }

    /// Returns the key and value of a map entry, using the default if either is missing.
    fn entry_to_json(&self, entry: &DynamicMessage, id: MessageId) -> Option<(String, Json)> {
        let [key_field, value_field] = &self.pool[id].fields[..] else {
            return None;
        };
        let key = value_or_default(entry, key_field)?;
        let value = match value_or_default(entry, value_field) {
            Some(value) => self.value_to_json(value_field, &value)?,
            // The descriptor omits a message that would exceed the depth limit, so it is empty.
            None => Json::Object(Map::new()),
        };

        // JSON object keys must be strings, even if the map has numeric keys.
        let key_text = match self.value_to_json(key_field, &key)? {
            Json::String(text) => text,
            other => other.to_string(),
        };
        Some((key_text, value))
    }
}

/// Widens a `float` to the `double` with the same decimal representation. A plain cast would turn
/// 0.1 into 0.10000000149011612.
fn with_fewest_digits(number: f32) -> f64 {
    number.to_string().parse().unwrap_or_default()
}
