//! Finds the types that a file provides to other files and requires from them.

use std::collections::HashMap;

use itertools::Itertools;

use super::form::AvroText;
use super::link::UnlinkedSchema;
use super::parser;
use crate::lang::avro::compiler::schema::AvroKind;

/// The full names that a file provides and requires.
#[derive(Debug, Default)]
pub struct AvroNames {
    /// The root type, or the members of a root union. For a collection, all named types.
    pub defined: Vec<String>,
    /// The types that the file uses but does not define.
    pub missing: Vec<String>,
    /// The references that are written without their namespace, by full name. In the namespace `shop`, `Money`
    /// means `shop.Money` if that exists, and otherwise a `Money` without a namespace.
    pub unqualified: HashMap<String, String>,
}

impl AvroNames {
    /// Returns `None` if `text` is not a valid schema.
    pub fn parse(text: &[u8]) -> Option<Self> {
        let unlinked = parser::parse_unlinked(&[AvroText::of_schema(text)]).ok()?;
        Some(Self::of(&unlinked))
    }

    pub(super) fn of(unlinked: &UnlinkedSchema) -> Self {
        let schema = &unlinked.schema;
        let mut names = Self {
            unqualified: unlinked.unqualified.clone(),
            ..Self::default()
        };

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
            // A placeholder does not imply a missing type, which may be defined later in the file.
            if let AvroKind::Reference(name) = &avro_type.kind
                && !unlinked.definitions.contains_key(&**name)
            {
                names.missing.push(name.to_string());
            }
        }
        names
    }
}
