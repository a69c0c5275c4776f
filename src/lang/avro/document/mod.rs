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
use super::parse::{AvroForm, Linking};
use super::schema::AvroSchema;
use crate::model::{ErrorKind, InputError, Location, Origin, Version};
use crate::wording;

/// The text of an Avro schema, and the texts that define the types it uses. It may be invalid.
#[derive(Clone, Debug)]
pub struct AvroDocument {
    /// The main text, and then the others.
    files: Arc<[AvroFile]>,
    /// The result of [`Self::schema`].
    schema: OnceLock<Result<Arc<AvroSchema>, ParseError>>,
    /// Whether the schema is one type that was chosen from the texts.
    is_extracted: bool,
    linking: Linking,
    missing_imports: Arc<[MissingImport]>,
    has_ambiguous_import: bool,
}

/// The result of searching for the files that a schema needs.
#[derive(Default)]
pub(super) struct AvroImports {
    pub files: Vec<AvroFile>,
    pub missing: Vec<MissingImport>,
    /// Whether an import was skipped because several files match it.
    pub is_ambiguous: bool,
}

/// An import statement that matches no file.
#[derive(Debug)]
pub(super) struct MissingImport {
    pub path: String,
    /// Reported unless the previous version lacks the file too.
    pub error: InputError,
}

impl AvroDocument {
    /// Wraps the schema in `main`, which may use the types in `imports`, without parsing it.
    pub fn new(main: AvroFile, imports: Vec<AvroFile>) -> Self {
        Self {
            files: std::iter::once(main).chain(imports).collect(),
            schema: OnceLock::new(),
            is_extracted: false,
            linking: Linking::Complete,
            missing_imports: Arc::default(),
            has_ambiguous_import: false,
        }
    }

    /// Like [`Self::new`], but types that no text defines stay unresolved.
    pub(super) fn partial(main: AvroFile, imports: AvroImports) -> Self {
        let complete = Self::new(main, imports.files);

        // Only the loader can conceal an error about a confidential file, so it must fail there.
        let is_confidential = complete.files.iter().any(|file| file.is_confidential);
        Self {
            linking: if is_confidential {
                Linking::Complete
            } else {
                Linking::Partial
            },
            missing_imports: imports.missing.into(),
            has_ambiguous_import: imports.is_ambiguous,
            ..complete
        }
    }

    pub(super) fn missing_imports(&self) -> &[MissingImport] {
        &self.missing_imports
    }

    pub(super) fn has_ambiguous_import(&self) -> bool {
        self.has_ambiguous_import
    }

    pub(super) fn unresolved_names(&self) -> impl Iterator<Item = &str> {
        self.schema()
            .into_iter()
            .flat_map(|schema| schema.unresolved_names())
    }

    /// Fails if an import or a type is unresolved. A registry needs the whole schema.
    pub fn require_complete(&self, version: &Version) -> Result<(), InputError> {
        match self.missing_imports.first() {
            Some(import) => Err(import.error.clone()),
            None => self.reject_unresolved(version, |_| false),
        }
    }

    /// Fails at the first unresolved type that is not external.
    pub(super) fn reject_unresolved(
        &self,
        version: &Version,
        is_external: impl Fn(&str) -> bool,
    ) -> Result<(), InputError> {
        let Ok(schema) = self.schema() else {
            return Ok(());
        };
        schema
            .reject_unresolved(is_external)
            .map_err(|error| self.input_error(&error, version))
    }

    /// Parses the schema, without checking the default values of its fields. The result is kept
    /// for the next call.
    pub fn schema(&self) -> Result<&Arc<AvroSchema>, &ParseError> {
        let parse = || {
            let texts = self.files.iter().map(AvroFile::as_text).collect_vec();
            AvroSchema::parse_texts(&texts, self.linking).map(Arc::new)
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
