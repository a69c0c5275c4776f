//! Picks a default to suggest in help text: zero, empty or an enum's own default.

use crate::lang::avro::compiler::{AvroField, AvroKind, AvroSchema, Primitive, TypeId};

/// The maximum length of a suggestion, in bytes.
const MAX_LENGTH: usize = 120;

/// Returns the JSON of a default that all libraries accept, unless it is too long or needs an enum that has
/// no default. Any other symbol has a meaning: with `SHRED`, every old record would be shredded.
pub(super) fn zero_value(schema: &AvroSchema, id: TypeId) -> Option<String> {
    let mut writer = ZeroWriter {
        schema,
        json: String::new(),
    };
    writer.value(id)?;
    Some(writer.json)
}

struct ZeroWriter<'a> {
    schema: &'a AvroSchema,
    json: String,
}

impl ZeroWriter<'_> {
    fn value(&mut self, id: TypeId) -> Option<()> {
        match &self.schema.types[id].kind {
            AvroKind::Primitive(Primitive::Null) => self.push("null"),
            AvroKind::Primitive(Primitive::Boolean) => self.push("false"),
            AvroKind::Primitive(Primitive::Int | Primitive::Long) => self.push("0"),
            AvroKind::Primitive(Primitive::Float | Primitive::Double) => self.push("0.0"),
            AvroKind::Primitive(Primitive::Bytes | Primitive::String) => {
                // Avro for Java cannot convert an empty string to a decimal or a UUID.
                self.string(match self.schema.types[id].logical_type() {
                    Some("decimal") => "\\u0000",
                    Some("uuid") => "00000000-0000-0000-0000-000000000000",
                    _ => "",
                })
            }
            AvroKind::Fixed(size) => self.string(&"\\u0000".repeat(MAX_LENGTH.min(*size as usize))),
            AvroKind::Enum { default, .. } => self.string(default.as_ref()?),
            AvroKind::Array(_) => self.push("[]"),
            AvroKind::Map(_) => self.push("{}"),
            AvroKind::Union(members) => self.value(*members.first()?),
            AvroKind::Record(fields) => self.record(fields),
            AvroKind::Reference(_) => None,
        }
    }

    fn record(&mut self, fields: &[AvroField]) -> Option<()> {
        self.push("{")?;
        let required = fields.iter().filter(|field| field.default.is_none());
        for (index, field) in required.enumerate() {
            if index > 0 {
                self.push(", ")?;
            }
            self.string(&field.name)?;
            self.push(": ")?;
            self.value(field.type_id)?;
        }
        self.push("}")
    }

    fn string(&mut self, text: &str) -> Option<()> {
        self.push("\"")?;
        self.push(text)?;
        self.push("\"")
    }

    /// Appends `text` to the JSON. Returns `None` if that would exceed `MAX_LENGTH`, which also
    /// bounds the recursion.
    fn push(&mut self, text: &str) -> Option<()> {
        if self.json.len() + text.len() > MAX_LENGTH {
            return None;
        }
        self.json.push_str(text);
        Some(())
    }
}
