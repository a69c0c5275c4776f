//! The texts of one Avro schema, and where they come from.
//!
//! An [`AvroSchema`] only knows offsets. Findings and errors need files and lines, so an
//! [`AvroDocument`] keeps the texts next to their parsed form.
//!
//! `file` is one of the texts, and `root` chooses one type if they have many.

mod file;
mod root;

use std::sync::{Arc, OnceLock};

use itertools::Itertools;

pub use self::file::AvroFile;
pub use self::root::AvroRoot;
use super::error::ParseError;
use super::parse::AvroForm;
use super::schema::AvroSchema;
use crate::model::{ErrorKind, InputError, Location, Origin, Version};
use crate::wording;

/// The text of an Avro schema, and the texts that define the types it uses. It may be invalid.
#[derive(Debug)]
pub struct AvroDocument {
    /// The main text, and then the others.
    files: Arc<[AvroFile]>,
    /// The result of [`Self::schema`].
    schema: OnceLock<Result<Arc<AvroSchema>, ParseError>>,
    /// Whether the schema is one type that was chosen from the texts.
    is_extracted: bool,
}

impl AvroDocument {
    /// Wraps the schema in `main`, which may use the types in `imports`, without parsing it.
    pub fn new(main: AvroFile, imports: Vec<AvroFile>) -> Self {
        Self {
            files: std::iter::once(main).chain(imports).collect(),
            schema: OnceLock::new(),
            is_extracted: false,
        }
    }

    /// Parses the schema, without checking the default values of its fields. The result is kept
    /// for the next call.
    pub fn schema(&self) -> Result<&Arc<AvroSchema>, &ParseError> {
        let parse = || {
            let texts = self.files.iter().map(AvroFile::as_text).collect_vec();
            AvroSchema::parse_texts(&texts).map(Arc::new)
        };
        self.schema.get_or_init(parse).as_ref()
    }

    /// Fails if the schema cannot be parsed. `version` is the one that the document stands for.
    pub fn validate(&self, version: &Version) -> Result<(), InputError> {
        match self.schema() {
            Ok(_) => Ok(()),
            Err(error) => Err(self.input_error(error, version)),
        }
    }

    /// Says which default value does not fit its field, if the schema is valid apart from that.
    pub fn invalid_default(&self) -> Option<String> {
        let error = self.schema().ok()?.check_defaults().err()?;
        Some(wording::shorten(self.explain(&error)))
    }

    /// Returns the full name of the schema. `None` if it has none, or cannot be parsed.
    pub fn name(&self) -> Option<&str> {
        self.schema().ok()?.name()
    }

    /// Returns all texts, starting with the main one. They may be in any form.
    pub fn texts(&self) -> Vec<&[u8]> {
        self.files.iter().map(|file| &*file.text).collect()
    }

    /// Returns where the texts were read, starting with the main one.
    pub fn origins(&self) -> impl Iterator<Item = &Origin> {
        self.files.iter().map(|file| &file.origin)
    }

    /// Finds the file and the line of an offset in the parsed schema.
    pub fn locate(&self, offset: usize) -> Option<Location> {
        let (file, offset) = self.file_at(offset)?;
        Some(file.locate_token(offset))
    }

    /// Converts an offset in the parsed schema to a file and an offset in it.
    pub(super) fn file_at(&self, mut offset: usize) -> Option<(&AvroFile, usize)> {
        for file in self.files.iter() {
            if offset <= file.text.len() {
                return Some((file, offset));
            }
            // Offsets count as if all texts were joined by line feeds.
            offset -= file.text.len() + 1;
        }
        None
    }

    /// Puts an error in these texts into words, for a message that cannot point at it.
    pub fn explain(&self, error: &ParseError) -> String {
        match self.locate(error.offset) {
            Some(location) => error.with_position(&location),
            None => error.message.clone(),
        }
    }

    /// Turns an error in these texts into one for the user, which points at the error.
    pub fn input_error(&self, error: &ParseError, version: &Version) -> InputError {
        let origin = &version.origin;
        let mut input_error = InputError::new(ErrorKind::InvalidSchema, origin, &error.message);
        input_error.location = self.locate(error.offset);

        // A version with a number is registered, so no other file can complete it.
        if error.lacks_type && version.number.is_none() {
            let help = match self.main().form {
                AvroForm::Schema => {
                    "add the `.avsc` file that defines it to the repository, or name its \
                     directory: `-I DIR`"
                }
                AvroForm::Protocol => "add it to the `types` of the protocol",
                AvroForm::Idl => "declare it, or import the file that does",
            };
            input_error.help = Some(help.to_owned());
        }
        input_error
    }

    pub(super) fn main(&self) -> &AvroFile {
        &self.files[0]
    }
}
