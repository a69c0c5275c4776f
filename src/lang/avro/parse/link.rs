//! Resolves the references to types that were not complete where they were used: those that are
//! defined later, and records that contain themselves.

use std::collections::HashMap;
use std::sync::Arc;

use super::form::AvroImport;
use super::header::AvroHeader;
use crate::lang::avro::error::ParseError;
use crate::lang::avro::schema::{AvroKind, AvroSchema, TypeId};
use crate::wording::{self, simple_name};

/// A schema whose types may still refer to an [`AvroKind::Reference`].
pub(super) struct UnlinkedSchema {
    pub(super) schema: AvroSchema,
    /// The first definition of each full name.
    pub(super) definitions: HashMap<Arc<str>, TypeId>,
    /// The imports of the first text.
    pub(super) imports: Vec<AvroImport>,
    /// The header of the first text, if that is a collection.
    pub(super) header: Option<AvroHeader>,
}

impl UnlinkedSchema {
    /// Makes every use of a reference point to the type that it names. Fails if there is none.
    pub(super) fn link(self) -> Result<AvroSchema, ParseError> {
        let targets = self.targets()?;
        let mut schema = self.schema;
        schema.replace_ids(|id| targets[id]);
        Ok(schema)
    }

    /// Returns what each type stands for: its definition if it is a reference, and else itself.
    fn targets(&self) -> Result<Vec<TypeId>, ParseError> {
        let mut targets = Vec::with_capacity(self.schema.types.len());
        for (id, avro_type) in self.schema.types.iter().enumerate() {
            let AvroKind::Reference(name) = &avro_type.kind else {
                targets.push(id);
                continue;
            };
            let Some(&definition) = self.definitions.get(&**name) else {
                return Err(self.undefined_type_error(name, avro_type.offset));
            };
            targets.push(definition);
        }
        Ok(targets)
    }

    /// Creates the error for a reference to `name`, with a guess at what was meant.
    fn undefined_type_error(&self, name: &str, offset: usize) -> ParseError {
        // A keyword in place of a name comes from a field that lacks a level of nesting, such as
        // `{"name": "tags", "type": "array", "items": "string"}`.
        let short_name = simple_name(name);
        if matches!(short_name, "record" | "enum" | "fixed" | "array" | "map") {
            let example = format!(r#""type": {{"type": "{short_name}", …}}"#);
            let message = format!(
                "`{short_name}` is not a type by itself: nest the definition, as in `{example}`"
            );
            return ParseError::new(offset, message);
        }

        let hint = match self.most_similar_name(short_name) {
            Some(similar) => format!("; did you mean `{}`?", wording::cut(similar)),
            None => String::new(),
        };
        ParseError {
            message: format!("type `{}` is not defined{hint}", wording::cut(name)),
            offset,
            lacks_type: true,
        }
    }

    /// Returns the full name of the type whose short name is most like the given one, if any is
    /// close enough to suggest it.
    fn most_similar_name(&self, short_name: &str) -> Option<&str> {
        let full_names = self.definitions.keys().map(|name| &**name);

        // A long namespace would make all full names look similar.
        let nearest = wording::nearest(short_name, full_names.clone().map(simple_name))?;
        full_names.filter(|name| simple_name(name) == nearest).min()
    }
}
