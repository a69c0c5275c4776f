//! Finds names and defaults that our parser accepts but Avro for Java rejects when validating a new
//! schema.
//!
//! Such schemas exist and have data, so they can be compared even though some registries reject
//! them.

use super::defaults::{DefaultChecker, DefaultCriterion};
use super::types::AvroSchema;
use crate::wording::{shorten, shorten_value};

/// The number of invalid names and defaults to collect, which bounds memory use. One is enough to
/// reject the schema.
const MAX_PARTS: usize = 1_000;

/// An invalid name or default.
#[derive(Debug)]
pub struct InvalidPart {
    pub kind: InvalidPartKind,
    /// The full name of the affected type, field or symbol.
    pub element: String,
    /// The name, or the default in JSON.
    pub value: String,
    /// The byte offset in the source. A symbol uses its enum's offset.
    pub offset: usize,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum InvalidPartKind {
    /// A name or namespace contains `-` or `$`.
    Name,
    /// A field's default does not match its type.
    Default,
}

impl AvroSchema {
    /// Returns the invalid names and defaults. Skips the remaining types after `MAX_PARTS` results.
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
