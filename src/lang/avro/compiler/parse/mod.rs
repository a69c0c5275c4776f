//! Parses source text into an [`AvroSchema`] (section 2 of the contract).
//!
//! The source can be in any `form`. `idl` translates IDL to JSON first.
//!
//! A type can be used before it is defined, so parsing takes two passes. `parser` turns JSON into
//! types, leaving a placeholder for each unknown name, and `link` replaces the placeholders. Checks
//! that need the complete schema run last and live in this file.
//!
//! `names` and `outline` stop after the first pass to determine a file's dependencies.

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

pub use form::{AvroForm, AvroImport, AvroText};
pub use header::{AvroHeader, AvroMessage, AvroProtocol};
pub use idl::starts_like_idl;
use itertools::Itertools;
pub use link::Linking;
pub use names::AvroNames;
pub use outline::{AvroOutline, AvroShape, FieldKey, scan_file};

use super::error::ParseError;
use super::schema::{AvroSchema, DefaultChecker, DefaultCriterion};
use crate::lang::json::{self, JsonNode};
use crate::model::BYTE_ORDER_MARK;
use crate::wording;

impl AvroSchema {
    /// Parses the schema in the first source, which can use types defined in the others, as a registry does.
    ///
    /// Offsets are assigned as if all sources were joined by newlines.
    pub fn parse_all(texts: &[&[u8]]) -> Result<Self, ParseError> {
        let texts = texts.iter().map(|text| AvroText::of_schema(text));
        let texts = texts.collect_vec();
        if let Some(main) = texts.first() {
            main.reject_byte_order_mark()?;
        }
        Self::parse_texts(&texts, Linking::Complete)
    }

    /// Like [`Self::parse_all`], but accepts sources in any form, as Avro's compiler does.
    pub fn parse_texts(texts: &[AvroText<'_>], linking: Linking) -> Result<Self, ParseError> {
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

    /// Fails if a field's default does not strictly match its type.
    pub fn check_defaults(&self) -> Result<(), ParseError> {
        self.check_some_defaults(|_| true)
    }

    /// Fails if an IDL default has the wrong type, as the IDL compiler has done since Avro 1.9.
    ///
    /// Older files often use `null` or empty brackets to mean "nothing", regardless of type. These
    /// are accepted and treated as no default.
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

impl AvroText<'_> {
    /// Fails if a JSON schema starts with a byte order mark.
    ///
    /// Avro for Java skips the mark in a file, but not in a string, and a registry parses a string.
    pub fn reject_byte_order_mark(self) -> Result<(), ParseError> {
        if self.form == AvroForm::Schema && self.bytes.starts_with(BYTE_ORDER_MARK) {
            let message =
                "a registry rejects the byte order mark (BOM); save the file as plain UTF-8";
            return Err(ParseError::new(0, message));
        }
        Ok(())
    }
}

impl AvroForm {
    /// Validates a single file without resolving its references.
    #[cfg(feature = "cli")]
    pub fn validate(self, bytes: &[u8]) -> Result<(), ParseError> {
        parser::parse_unlinked(&[AvroText { form: self, bytes }]).map(drop)
    }

    /// Detects the form of an Avro file from its extension, falling back to its contents.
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
