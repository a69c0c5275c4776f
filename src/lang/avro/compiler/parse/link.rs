//! Resolves forward references and recursive references to named types.

use std::collections::HashMap;
use std::sync::Arc;

use super::form::AvroImport;
use super::header::AvroHeader;
use crate::lang::avro::compiler::error::ParseError;
use crate::lang::avro::compiler::schema::{AvroKind, AvroSchema, AvroType, TypeId};
use crate::wording::{self, simple_name};

const COMPLEX_KEYWORDS: [&str; 5] = ["record", "enum", "fixed", "array", "map"];

/// A schema whose types may still refer to an [`AvroKind::Reference`].
pub(super) struct UnlinkedSchema {
    pub(super) schema: AvroSchema,
    /// The first definition of each full name.
    pub(super) definitions: HashMap<Arc<str>, TypeId>,
    /// See [`AvroNames::unqualified`](super::names::AvroNames::unqualified).
    pub(super) unqualified: HashMap<String, String>,
    /// The imports of the main file.
    pub(super) imports: Vec<AvroImport>,
    /// The header of the main file, if it is a collection.
    pub(super) header: Option<AvroHeader>,
}

/// Whether a schema is allowed to use undefined types.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Linking {
    Complete,
    Partial,
}

impl UnlinkedSchema {
    /// Replaces each reference with the type it names.
    pub(super) fn link(self, linking: Linking) -> Result<AvroSchema, ParseError> {
        let Self {
            mut schema,
            mut definitions,
            unqualified,
            ..
        } = self;

        let mut targets = Vec::with_capacity(schema.types.len());
        for (id, avro_type) in schema.types.iter_mut().enumerate() {
            let AvroKind::Reference(name) = &avro_type.kind else {
                targets.push(id);
                continue;
            };
            // A build parses the other files first, so their types without a namespace are known by now.
            let as_written = || {
                unqualified
                    .get(&**name)
                    .filter(|_| linking == Linking::Partial)
            };
            let found = definitions
                .get(&**name)
                .or_else(|| definitions.get(&**as_written()?));
            if let Some(&definition) = found {
                targets.push(definition);
                continue;
            }
            definitions.insert(Arc::from(&**name), id);
            *avro_type = AvroType::unresolved(name, avro_type.offset);
            targets.push(id);
        }
        schema.replace_ids(|id| targets[id]);

        schema.reject_unresolved(|name| {
            linking == Linking::Partial && !COMPLEX_KEYWORDS.contains(&simple_name(name))
        })?;
        Ok(schema)
    }
}

impl AvroSchema {
    /// Fails at the first unresolved type that is not external.
    pub fn reject_unresolved(&self, is_external: impl Fn(&str) -> bool) -> Result<(), ParseError> {
        for avro_type in &self.types {
            if avro_type.is_unresolved() && !is_external(avro_type.label()) {
                return Err(self.undefined_type_error(avro_type.label(), avro_type.offset));
            }
        }
        Ok(())
    }

    /// Creates the error for an undefined type, with a suggestion if possible.
    fn undefined_type_error(&self, name: &str, offset: usize) -> ParseError {
        // A keyword used as a name means that a field is missing a level of nesting, as in
        // `{"name": "tags", "type": "array", "items": "string"}`.
        let short_name = simple_name(name);
        if COMPLEX_KEYWORDS.contains(&short_name) {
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

    /// Returns the full name of the closest match for `short_name`, if it is close enough to
    /// suggest.
    fn most_similar_name(&self, short_name: &str) -> Option<&str> {
        let defined = self
            .types
            .iter()
            .filter(|avro_type| !avro_type.is_unresolved());
        let full_names = defined.filter_map(AvroType::full_name);

        // A long namespace would make all full names look similar.
        let nearest = wording::nearest(short_name, full_names.clone().map(simple_name))?;
        full_names.filter(|name| simple_name(name) == nearest).min()
    }
}
