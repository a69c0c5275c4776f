//! Turns the text of a schema into an [`AvroSchema`] (section 2 of the contract).
//!
//! The text may be in any `form`. `idl` translates the one that is not JSON.
//!
//! A type can be used before it is defined, so this takes two passes. The `parser` turns JSON into
//! types, and leaves a placeholder for each name that it does not know yet. Then `link` replaces
//! the placeholders. The checks that need to know all types come last, and are in this file.
//!
//! `names` and `outline` stop after the first pass, to say what a text needs from other ones.

mod java;
mod object;
mod form;
mod header;
mod idl;
mod link;
mod parser;
mod names;
mod outline;

use std::path::Path;

pub(super) use form::AvroText;
pub use form::{AvroForm, AvroImport};
pub use header::{AvroHeader, AvroMessage, AvroProtocol};
pub use idl::starts_like_idl;
use itertools::Itertools;
pub(super) use link::Linking;
pub use names::AvroNames;
pub use outline::{AvroOutline, AvroShape, FieldKey};

use super::error::ParseError;
use super::json::{self, JsonNode};
use super::schema::{AvroSchema, DefaultChecker, DefaultCriterion};
use crate::wording;

impl AvroSchema {
    /// Parses the schema in the first text, which can use the types that the others define.
    ///
    /// Offsets count as if all texts were joined by line feeds.
    pub fn parse_all(texts: &[&[u8]]) -> Result<Self, ParseError> {
        let texts = texts.iter().map(|text| AvroText::of_schema(text));
        Self::parse_texts(&texts.collect_vec(), Linking::Complete)
    }

    /// Like [`Self::parse_all`], for texts in any form.
    pub(super) fn parse_texts(
        texts: &[AvroText<'_>],
        linking: Linking,
    ) -> Result<Self, ParseError> {
        let schema = parser::parse_unlinked(texts)?.link(linking)?;
        schema.check_unions()?;
        schema.check_defaults_in_idl(texts)?;
        Ok(schema)
    }

    /// Like [`Self::parse_all`], but also checks the default values of fields, as registration
    /// does (section 6 of the contract).
    pub fn parse_all_strictly(texts: &[&[u8]]) -> Result<Self, ParseError> {
        let schema = Self::parse_all(texts)?;
        schema.check_defaults()?;
        Ok(schema)
    }

    /// Fails if a union has two members with the same label, such as two arrays.
    fn check_unions(&self) -> Result<(), ParseError> {
        for avro_type in &self.types {
            let members = avro_type.kind.members();
            let labels = members.iter().map(|&member| self.types[member].label());
            if let Some(label) = labels.duplicates().next() {
                let message = format!("the union contains `{}` twice", wording::cut(label));
                return Err(ParseError::new(avro_type.offset, message));
            }
        }
        Ok(())
    }

    /// Fails if the default value of a field is not strictly of the field's type.
    pub fn check_defaults(&self) -> Result<(), ParseError> {
        self.check_some_defaults(|_| true)
    }

    /// Fails if IDL has a default value of another type, as its compiler does since Avro 1.9.
    ///
    /// Older files often have `null` or empty brackets for "nothing", whatever the type is. These
    /// are read, and count as no default.
    fn check_defaults_in_idl(&self, texts: &[AvroText<'_>]) -> Result<(), ParseError> {
        if texts.iter().all(|text| text.form != AvroForm::Idl) {
            return Ok(());
        }
        let mut ends = Vec::new();
        let mut end = 0;
        for text in texts {
            end += text.bytes.len() + "\n".len();
            ends.push(end);
        }

        self.check_some_defaults(|default| {
            let text = texts.get(ends.partition_point(|&end| end <= default.offset));
            text.is_some_and(|text| text.form == AvroForm::Idl) && !default.value.is_nothing()
        })
    }

    fn check_some_defaults(
        &self,
        is_checked: impl Fn(&JsonNode) -> bool,
    ) -> Result<(), ParseError> {
        let mut checker = DefaultChecker::new(self, DefaultCriterion::Strict);
        for avro_type in &self.types {
            for field in avro_type.kind.fields() {
                let Some(default) = &field.default else {
                    continue;
                };
                if is_checked(default) && !checker.is_valid(default, field.type_id) {
                    let message = format!(
                        "the default value of `{}` is not a valid {}",
                        wording::cut(&field.name),
                        wording::cut(&self.describe(field.type_id)),
                    );
                    return Err(ParseError::new(default.offset, message));
                }
            }
        }
        Ok(())
    }
}

impl AvroForm {
    /// Checks a text on its own, without resolving the names that it uses.
    #[cfg(feature = "cli")]
    pub(super) fn validate(self, bytes: &[u8]) -> Result<(), ParseError> {
        parser::parse_unlinked(&[AvroText { form: self, bytes }]).map(drop)
    }

    /// Returns the form of a file that is known to be Avro: by its name or, if that says nothing,
    /// by its text.
    pub fn detect(path: &Path, bytes: &[u8]) -> Self {
        if let Some(form) = Self::of_name(path) {
            return form;
        }
        if starts_like_idl(bytes) {
            return Self::Idl;
        }

        let Ok(JsonNode { value, .. }) = json::parse(&String::from_utf8_lossy(bytes), 0) else {
            return Self::Schema;
        };
        if value.get("protocol").is_some() && value.get("type").is_none() {
            return Self::Protocol;
        }
        Self::Schema
    }
}
