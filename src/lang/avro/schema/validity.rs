//! What our parser lets pass, but Avro for Java rejects if it is asked to validate a new schema.
//!
//! Such schemas exist, and have data. So they can be compared, but not registered everywhere.

use super::defaults::{DefaultChecker, DefaultCriterion};
use super::types::AvroSchema;
use crate::wording::{shorten, shorten_value};

/// Limits the memory. One is enough to make a schema invalid.
const MAX_PARTS: usize = 1_000;

/// A name or a default that is not valid.
#[derive(Debug)]
pub struct InvalidPart {
    /// Which of the two it is.
    pub kind: InvalidPartKind,
    /// The full name of its type, field or symbol.
    pub element: String,
    /// The name, or the default in JSON.
    pub value: String,
    /// Its byte offset in the text. A symbol has that of its enum.
    pub offset: usize,
}

/// What can be invalid.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum InvalidPartKind {
    /// A name or a namespace has a `-` or a `$`.
    Name,
    /// The default of a field does not fit its type.
    Default,
}

impl AvroSchema {
    /// Returns the names and defaults that are not valid. Once there are very many, the remaining
    /// types are skipped.
    pub fn invalid_parts(&self) -> Vec<InvalidPart> {
        let mut defaults = DefaultChecker::new(self, DefaultCriterion::Strict);
        let mut parts = Vec::new();
        for avro_type in &self.types {
            let Some(type_name) = avro_type.full_name() else {
                continue;
            };
            parts.extend(invalid_name(None, type_name, avro_type.offset));
            for symbol in avro_type.kind.symbols() {
                parts.extend(invalid_name(Some(type_name), symbol, avro_type.offset));
            }

            for field in avro_type.kind.fields() {
                parts.extend(invalid_name(Some(type_name), &field.name, field.offset));
                if let Some(default) = &field.default
                    && defaults.has_invalid_default(field)
                {
                    parts.push(InvalidPart {
                        kind: InvalidPartKind::Default,
                        element: format!("{}.{}", shorten(type_name.to_owned()), field.name),
                        value: shorten_value(default.value.to_string()),
                        offset: default.offset,
                    });
                }
            }
            if parts.len() >= MAX_PARTS {
                break;
            }
        }
        parts
    }
}

/// Checks the full name of a type, or the name of a member of the type `owner`.
fn invalid_name(owner: Option<&str>, name: &str, offset: usize) -> Option<InvalidPart> {
    if !name.contains(['-', '$']) {
        return None;
    }
    Some(InvalidPart {
        kind: InvalidPartKind::Name,
        element: match owner {
            Some(owner) => format!("{}.{name}", shorten(owner.to_owned())),
            None => name.to_owned(),
        },
        value: shorten_value(name.to_owned()),
        offset,
    })
}
