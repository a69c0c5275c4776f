//! Selects a single type from an IDL file or protocol. This is needed when comparing with a topic,
//! a subject or an `.avsc` file, or when the user specifies a root.

use std::sync::{Arc, OnceLock};

use itertools::Itertools;

use super::AvroDocument;
use crate::lang::avro::compiler::AvroType;
use crate::model::{ErrorKind, InputError, Origin};
use crate::wording::{self, simple_name};

/// Selects which type in a collection to compare.
#[derive(Clone, Copy)]
pub enum AvroRoot<'a> {
    /// The type specified by the user. The namespace can be omitted if the name is unambiguous.
    Named(&'a str),
    /// The type whose full name or alias matches the other version's name. Falls back to the
    /// collection's main schema.
    Like(Option<&'a str>),
}

impl AvroDocument {
    /// Returns a copy of this document rooted at the type `name`, or `None` if the document is
    /// invalid or has no such type.
    pub fn with_root(&self, name: &str) -> Option<Self> {
        let schema = self.schema().ok()?.extract(name)?;
        Some(Self {
            schema: OnceLock::from(Ok(Arc::new(schema))),
            is_extracted: true,
            ..self.clone()
        })
    }

    /// Whether this is an IDL file or protocol with no root type selected.
    pub fn is_collection(&self) -> bool {
        !self.is_extracted && self.main().form.is_collection()
    }

    /// Selects the schema to compare. If the root is unknown or ambiguous, returns an error
    /// attributed to `origin`.
    pub fn choose_root(&self, root: AvroRoot<'_>, origin: &Origin) -> Result<Self, InputError> {
        match root {
            AvroRoot::Named(name) => self.with_named_root(name, origin),
            AvroRoot::Like(other) => self.with_root_like(other, origin),
        }
    }

    /// Looks up `root` as a full name, then as a unique short name.
    fn with_named_root(&self, root: &str, origin: &Origin) -> Result<Self, InputError> {
        let full_name = root.strip_prefix('.').unwrap_or(root);
        if let Some(chosen) = self.with_root(full_name) {
            return Ok(chosen);
        }

        let names = self.type_names();
        let same_named = names.iter().filter(|name| simple_name(name) == root);
        if let Ok(only) = same_named.exactly_one()
            && let Some(chosen) = self.with_root(only)
        {
            return Ok(chosen);
        }

        let message = format!("`{origin}` has no type `{}`", wording::cut(root));
        let help = format!("available types: {}", wording::list(&names));
        Err(InputError::new(ErrorKind::UnknownRoot, origin, message).help(help))
    }

    /// Selects the counterpart of the type named `other`. In order of preference:
    ///
    /// 1. the type with that name or alias;
    /// 2. the document's main named type;
    /// 3. the unnamed type in a `schema` statement, such as a union.
    fn with_root_like(&self, other: Option<&str>, origin: &Origin) -> Result<Self, InputError> {
        if let Some(other) = other
            && let Some(chosen) = self.with_root(other).or_else(|| self.with_alias(other))
        {
            return Ok(chosen);
        }
        if let Some(chosen) = self.name().and_then(|name| self.with_root(name)) {
            return Ok(chosen);
        }
        if self.main().has_schema_statement() {
            return Ok(Self {
                is_extracted: true,
                ..self.clone()
            });
        }
        Err(self.unclear_root_error(other, origin))
    }

    /// Explains why [`Self::with_root_like`] found no type.
    fn unclear_root_error(&self, other: Option<&str>, origin: &Origin) -> InputError {
        let names = self.type_names();
        if names.is_empty() {
            let message = format!("`{origin}` declares no types");
            return InputError::new(ErrorKind::NoSchema, origin, message);
        }
        let message = match other {
            Some(other) => format!(
                "`{origin}` has several types, but none is named `{}`",
                wording::cut(other)
            ),
            None => format!("`{origin}` has several types, but only one can be compared"),
        };
        let help = format!("select one with `--root`: {}", wording::list(&names));
        InputError::new(ErrorKind::UnknownRoot, origin, message).help(help)
    }

    fn with_alias(&self, alias: &str) -> Option<Self> {
        let mut types = self.schema().ok()?.types.iter();
        let renamed = types.find(|avro_type| avro_type.has_alias(alias))?;
        self.with_root(renamed.full_name()?)
    }

    fn type_names(&self) -> Vec<&str> {
        let Ok(schema) = self.schema() else {
            return Vec::new();
        };
        let names = schema.types.iter().filter_map(AvroType::full_name);
        names.unique().collect()
    }
}
