//! Finds the types that a text defines for other texts, and those that it needs from them.

use itertools::Itertools;

use super::form::AvroText;
use super::link::UnlinkedSchema;
use super::parser;
use crate::lang::avro::schema::AvroKind;

/// The full names that connect the text of a schema with other texts.
#[derive(Debug, Default)]
pub struct AvroNames {
    /// The type at the top level, or the members of a union there. In a collection, all named
    /// types.
    pub defined: Vec<String>,
    /// The types that the text uses without defining them.
    pub missing: Vec<String>,
}

impl AvroNames {
    /// Finds the names that a text defines and lacks. Returns `None` if it is not a schema.
    pub fn parse(text: &[u8]) -> Option<Self> {
        let unlinked = parser::parse_unlinked(&[AvroText::of_schema(text)]).ok()?;
        Some(Self::of(&unlinked))
    }

    pub(super) fn of(unlinked: &UnlinkedSchema) -> Self {
        let schema = &unlinked.schema;
        let mut names = Self::default();

        let top_level = match &schema.types[schema.root].kind {
            _ if unlinked.header.is_some() => {
                unlinked.definitions.values().copied().sorted().collect()
            }
            AvroKind::Union(members) => members.to_vec(),
            _ => vec![schema.root],
        };
        for id in top_level {
            if let Some(name) = schema.types[id].full_name() {
                names.defined.push(name.to_owned());
            }
        }

        for avro_type in &schema.types {
            // A placeholder is no proof that a type is missing: it may be defined further down.
            if let AvroKind::Reference(name) = &avro_type.kind
                && !unlinked.definitions.contains_key(&**name)
            {
                names.missing.push(name.to_string());
            }
        }
        names
    }
}
