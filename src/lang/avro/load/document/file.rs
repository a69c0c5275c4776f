//! Schema source text and offset-to-location mapping.

use std::ops::Range;
use std::path::Path;
use std::sync::{Arc, OnceLock};

use crate::lang::avro::compiler::{AvroForm, AvroOutline, AvroText};
use crate::model::{Lines, Location, Origin};

/// The bytes that end a JSON key or a simple value.
const JSON_TOKEN_ENDS: &[u8] = b",:]}\n";

/// The bytes that end a name or a simple value in IDL.
const IDL_TOKEN_ENDS: &[u8] = b",;=?(){}<> \t\r\n";

/// Source text from a file or a registry subject.
#[derive(Debug)]
pub struct AvroFile {
    pub(in crate::lang::avro) origin: Origin,
    pub(in crate::lang::avro) form: AvroForm,
    pub(super) text: Arc<[u8]>,
    /// Whether locations must omit the source line because the file may contain secrets.
    pub is_confidential: bool,
    /// The line index, built lazily.
    lines: OnceLock<Lines>,
    /// Caches [`Self::as_str`], because a file can have thousands of fixes.
    decoded: OnceLock<Option<Box<str>>>,
}

impl AvroFile {
    /// Wraps a JSON schema without parsing it.
    pub fn new(origin: Origin, text: Vec<u8>) -> Self {
        Self::in_form(AvroForm::Schema, origin, text)
    }

    /// Wraps source text in the given form without parsing it.
    pub fn in_form(form: AvroForm, origin: Origin, text: impl Into<Arc<[u8]>>) -> Self {
        Self {
            origin,
            form,
            text: text.into(),
            is_confidential: false,
            lines: OnceLock::new(),
            decoded: OnceLock::new(),
        }
    }

    /// Returns the size of the text in bytes.
    pub fn size(&self) -> u64 {
        self.text.len() as u64
    }

    /// Returns the location of the token that begins at byte offset `start`.
    pub fn locate_token(&self, start: usize) -> Location {
        let token_ends = match self.form {
            AvroForm::Schema | AvroForm::Protocol => JSON_TOKEN_ENDS,
            AvroForm::Idl => IDL_TOKEN_ENDS,
        };
        let rest = self.text.iter().skip(start);
        let length = rest.take_while(|byte| !token_ends.contains(byte)).count();
        self.locate(start..start + length)
    }

    /// Returns the text if it is an entire source file, as opposed to a schema embedded in another
    /// format.
    pub fn editable_text(&self) -> Option<Arc<[u8]>> {
        let is_source = !self.origin.is_embedded()
            && AvroForm::of_name(Path::new(self.origin.path())) == Some(self.form);
        (is_source && !self.is_confidential).then(|| Arc::clone(&self.text))
    }

    /// Returns the text if it is UTF-8.
    pub fn as_str(&self) -> Option<&str> {
        let decode = || str::from_utf8(&self.text).ok().map(Box::from);
        self.decoded.get_or_init(decode).as_deref()
    }

    pub fn locate(&self, range: Range<usize>) -> Location {
        let lines = self.lines.get_or_init(|| Lines::new(&self.text));
        let mut location = lines.locate(&self.origin, &self.text, range);
        if self.is_confidential {
            location.text = None;
        }
        location
    }

    pub(super) fn has_schema_statement(&self) -> bool {
        AvroOutline::new(self.form, &self.text).has_schema_statement()
    }

    pub(super) fn as_text(&self) -> AvroText<'_> {
        AvroText {
            form: self.form,
            bytes: &self.text,
        }
    }
}
