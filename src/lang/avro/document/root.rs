//! Chooses one type of an IDL file or a protocol, where only one schema can be compared: with a
//! topic, a subject or an `.avsc` file, or because the user names a root.

use std::sync::{Arc, OnceLock};

use itertools::Itertools;

use super::AvroDocument;
use crate::lang::avro::schema::AvroType;
use crate::model::{ErrorKind, InputError, Origin};
use crate::wording::{self, simple_name};

/// Which type of a collection is compared.
#[derive(Clone, Copy)]
pub enum AvroRoot<'a> {
    /// The one that the user has named. Its namespace can be left out if that is not ambiguous.
    Named(&'a str),
    /// The one that has the full name of the other version, or has it as an alias. Without such a
    /// name or type, it is the schema that the collection stands for.
    Like(Option<&'a str>),
}

impl AvroDocument {
    /// Returns a document with the same texts, whose schema is the named type `name` in them.
    /// `None` if they are invalid, or have no such type.
    pub fn with_root(&self, name: &str) -> Option<Self> {
        let schema = self.schema().ok()?.extract(name)?;
        Some(Self {
            schema: OnceLock::from(Ok(Arc::new(schema))),
            is_extracted: true,
            ..self.clone()
        })
    }

    /// Whether it is IDL or a protocol, and none of its types has been chosen.
    pub fn is_collection(&self) -> bool {
        !self.is_extracted && self.main().form.is_collection()
    }

    /// Returns the one schema of a collection that is compared. Fails if that is not clear, with an
    /// error about `origin`.
    pub fn choose_root(&self, root: AvroRoot<'_>, origin: &Origin) -> Result<Self, InputError> {
        match root {
            AvroRoot::Named(name) => self.with_named_root(name, origin),
            AvroRoot::Like(other) => self.with_root_like(other, origin),
        }
    }

    /// Chooses the type that the user calls `root`: by its full name, or else by a short name that
    /// only one type has.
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
        let help = format!("its types are {}", wording::list(&names));
        Err(InputError::new(ErrorKind::UnknownRoot, origin, message).help(help))
    }

    /// Chooses the type that goes with the other version, whose full name is `other`. In order of
    /// preference, that is:
    ///
    /// 1. the type with that name, or with that alias;
    /// 2. the named type that the texts stand for;
    /// 3. the type without a name in a `schema` statement, such as a union.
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

    /// Says why [`Self::with_root_like`] has found no type.
    fn unclear_root_error(&self, other: Option<&str>, origin: &Origin) -> InputError {
        let names = self.type_names();
        if names.is_empty() {
            let message = format!("`{origin}` declares no type");
            return InputError::new(ErrorKind::NoSchema, origin, message);
        }
        let message = match other {
            Some(other) => format!(
                "`{origin}` has several types, and none is `{}`",
                wording::cut(other)
            ),
            None => format!("`{origin}` has several types, but only one can be compared"),
        };
        let help = format!("name one with `--root`: {}", wording::list(&names));
        InputError::new(ErrorKind::UnknownRoot, origin, message).help(help)
    }

    fn with_alias(&self, alias: &str) -> Option<Self> {
        let mut types = self.schema().ok()?.types.iter();
        let renamed = types.find(|avro_type| avro_type.has_alias(alias))?;
        self.with_root(renamed.full_name()?)
    }

    /// Returns the full names of all types in the texts.
    fn type_names(&self) -> Vec<&str> {
        let Ok(schema) = self.schema() else {
            return Vec::new();
        };
        let names = schema.types.iter().filter_map(AvroType::full_name);
        names.unique().collect()
    }
}
