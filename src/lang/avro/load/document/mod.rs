//! The source files of an Avro schema.
//!
//! An [`AvroSchema`] stores only offsets. Findings and errors need files and lines, so an
//! [`AvroDocument`] keeps the sources alongside the parsed schema.
//!
//! `file` represents a single source, and `root` selects one type when the sources declare several. `parsed` shares a
//! schema among the versions that have the same sources.

mod file;
mod root;
mod parsed;

use std::sync::{Arc, OnceLock};

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

pub use self::file::AvroFile;
pub use self::parsed::ParsedSchemas;
pub use self::root::AvroRoot;
use crate::lang::avro::compiler::{AvroForm, AvroSchema, AvroType, Linking, ParseError};
use crate::lang::resolution::Resolution;
use crate::model::{ErrorKind, InputError, Location, Origin, Version};
use crate::vfs::lfs_pointer_error;
use crate::wording;

/// The source of a possibly invalid Avro schema, plus the files that define the types it uses.
#[derive(Clone, Debug)]
pub struct AvroDocument {
    /// The main file, followed by its imports.
    files: Arc<[AvroFile]>,
    /// Caches [`Self::schema`].
    schema: OnceLock<Result<Arc<AvroSchema>, ParseError>>,
    /// Whether the schema is a single type extracted from the sources.
    is_extracted: bool,
    linking: Linking,
    missing_imports: Arc<[MissingImport]>,
    has_ambiguous_import: bool,
    invalid_types: Arc<HashMap<String, Arc<InputError>>>,
    resolutions: Arc<[Resolution]>,
    /// See [`AvroImports::left_out`].
    left_out: Arc<[String]>,
    /// See [`AvroImports::index`].
    index: Option<Arc<dyn TypeIndex>>,
}

/// The files from which a schema can take types.
pub trait TypeIndex: std::fmt::Debug + Send + Sync {
    fn defines(&self, full_name: &str) -> bool;
}

/// The result of searching for the files that a schema needs.
#[derive(Default)]
pub struct AvroImports {
    pub files: Vec<AvroFile>,
    /// The files that were searched. `None` if the schema needs no other file.
    pub index: Option<Arc<dyn TypeIndex>>,
    pub missing: Vec<MissingImport>,
    /// Only set for a schema that is a version by itself.
    pub resolutions: Vec<Resolution>,
    /// Whether an import was skipped because several files match it.
    pub is_ambiguous: bool,
    /// The types that only an invalid file defines, each with that file's error.
    pub invalid_types: HashMap<String, Arc<InputError>>,
    /// The types whose files were left out on purpose. They do not count as unresolved.
    pub left_out: Vec<String>,
}

/// An import statement that matches no file.
#[derive(Debug)]
pub struct MissingImport {
    pub path: String,
    /// The error to report, unless the imported file was also missing from the previous version.
    pub error: InputError,
}

impl AvroDocument {
    /// Creates a document without parsing it. The schema in `main` can use types from `imports`.
    pub fn new(main: AvroFile, imports: Vec<AvroFile>) -> Self {
        Self {
            files: std::iter::once(main).chain(imports).collect(),
            schema: OnceLock::new(),
            is_extracted: false,
            linking: Linking::Complete,
            missing_imports: Arc::default(),
            has_ambiguous_import: false,
            invalid_types: Arc::default(),
            resolutions: Arc::default(),
            left_out: Arc::default(),
            index: None,
        }
    }

    /// Like [`Self::new`], but leaves undefined types unresolved.
    pub fn partial(main: AvroFile, imports: AvroImports) -> Self {
        let complete = Self::new(main, imports.files);

        // Only the loader can redact errors in confidential files. Require complete linking for
        // those files, so that an undefined type fails during loading.
        let is_confidential = complete.files.iter().any(|file| file.is_confidential);
        Self {
            linking: if is_confidential {
                Linking::Complete
            } else {
                Linking::Partial
            },
            missing_imports: imports.missing.into(),
            has_ambiguous_import: imports.is_ambiguous,
            invalid_types: imports.invalid_types.into(),
            resolutions: imports.resolutions.into(),
            left_out: imports.left_out.into(),
            index: imports.index,
            ..complete
        }
    }

    pub fn missing_imports(&self) -> &[MissingImport] {
        &self.missing_imports
    }

    pub fn has_ambiguous_import(&self) -> bool {
        self.has_ambiguous_import
    }

    pub fn resolutions(&self) -> &[Resolution] {
        &self.resolutions
    }

    /// Returns the types that `other`, another version of this schema, may declare without using them: in
    /// another file, or beside its `--root`.
    pub fn types_shared_with(&self, other: &Self) -> Vec<&str> {
        let (Some(index), Ok(schema), Ok(other_schema)) =
            (&self.index, self.schema(), other.schema())
        else {
            return Vec::new();
        };
        let other_names: HashSet<_> = other_schema
            .types
            .iter()
            .filter_map(AvroType::short_name)
            .collect();
        let is_shared = |used: &&AvroType| {
            let (name, is_imported) = (used.label(), used.offset > self.main().text.len());
            if let Some(other) = &other.index
                && !Arc::ptr_eq(other, index)
            {
                return (is_imported || self.is_extracted)
                    && other.defines(name) == index.defines(name);
            }
            // No index tells the versions apart. Assume that they share their imports, unless `other` is from a
            // registry, or each has its own namespace: `v1.Money` and `v2.Money`.
            is_imported
                && other.linking == Linking::Partial
                && !other_names.contains(wording::simple_name(name))
        };
        let shared = schema.types.iter().filter(is_shared);
        shared.filter_map(AvroType::full_name).collect()
    }

    pub fn unresolved_names(&self) -> impl Iterator<Item = &str> {
        self.schema()
            .into_iter()
            .flat_map(|schema| schema.unresolved_names())
            .filter(|name| !self.leaves_out(name))
    }

    fn leaves_out(&self, name: &str) -> bool {
        self.left_out.iter().any(|left_out| left_out == name)
    }

    /// Fails if an import or a type is unresolved. A registry needs the whole schema.
    pub fn require_complete(&self, version: &Version) -> Result<(), InputError> {
        match self.missing_imports.first() {
            Some(import) => Err(import.error.clone()),
            None => self.reject_unresolved(version, |_| false),
        }
    }

    /// Fails if the main file starts with a byte order mark, which a registry rejects.
    pub fn reject_byte_order_mark(&self, version: &Version) -> Result<(), InputError> {
        let checked = self.main().as_text().reject_byte_order_mark();
        checked.map_err(|error| self.input_error(&error, version))
    }

    /// Fails at the first unresolved type that is not external.
    pub fn reject_unresolved(
        &self,
        version: &Version,
        is_external: impl Fn(&str) -> bool,
    ) -> Result<(), InputError> {
        let Ok(schema) = self.schema() else {
            return Ok(());
        };
        let is_external = |name: &str| self.leaves_out(name) || is_external(name);
        let mut undefined = schema.unresolved_names().filter(|name| !is_external(name));
        if let Some(error) = undefined.find_map(|name| self.invalid_types.get(name)) {
            return Err(InputError::clone(error));
        }
        schema
            .reject_unresolved(is_external)
            .map_err(|error| self.input_error(&error, version))
    }

    /// Parses the schema and caches the result. Field defaults are not validated.
    pub fn schema(&self) -> Result<&Arc<AvroSchema>, &ParseError> {
        let parse = || {
            let texts = self.files.iter().map(AvroFile::as_text).collect_vec();
            AvroSchema::parse_texts(&texts, self.linking).map(Arc::new)
        };
        self.schema.get_or_init(parse).as_ref()
    }

    /// Fails if the schema cannot be parsed. The error is attributed to `version`.
    pub fn validate(&self, version: &Version) -> Result<(), InputError> {
        match self.schema() {
            Ok(_) => Ok(()),
            Err(error) => Err(self.input_error(error, version)),
        }
    }

    /// Describes the first invalid field default, if the schema is otherwise valid.
    pub fn invalid_default(&self) -> Option<String> {
        let error = self.schema().ok()?.check_defaults().err()?;
        Some(wording::shorten(self.explain(&error)))
    }

    /// Returns the schema's full name, or `None` if it is unnamed or cannot be parsed.
    pub fn name(&self) -> Option<&str> {
        self.schema().ok()?.name()
    }

    /// Returns the contents of all files, main file first. They can be in any form.
    pub fn texts(&self) -> Vec<&[u8]> {
        self.files.iter().map(|file| &*file.text).collect()
    }

    /// Returns the origins of all files, main file first.
    pub fn origins(&self) -> impl Iterator<Item = &Origin> {
        self.files.iter().map(|file| &file.origin)
    }

    /// Maps an offset in the parsed schema to a file and line.
    pub fn locate(&self, offset: usize) -> Option<Location> {
        let (file, offset) = self.file_at(offset)?;
        Some(file.locate_token(offset))
    }

    /// Maps an offset in the parsed schema to a file and a file-relative offset.
    pub fn file_at(&self, mut offset: usize) -> Option<(&AvroFile, usize)> {
        for file in self.files.iter() {
            if offset <= file.text.len() {
                return Some((file, offset));
            }
            // Offsets are assigned as if all files were joined by newlines.
            offset -= file.text.len() + 1;
        }
        None
    }

    /// Formats a parse error with its position inline, for messages that have no location.
    pub fn explain(&self, error: &ParseError) -> String {
        match self.locate(error.offset) {
            Some(location) => error.with_position(&location),
            None => error.message.clone(),
        }
    }

    /// Converts a parse error to a user-facing error with a source location.
    pub fn input_error(&self, error: &ParseError, version: &Version) -> InputError {
        let origin = &version.origin;
        let kind = ErrorKind::InvalidSchema;
        let mut input_error = self
            .file_at(error.offset)
            .and_then(|(file, _)| lfs_pointer_error(&file.text, &file.origin, kind))
            .unwrap_or_else(|| InputError::new(kind, origin, &error.message));
        input_error.location = self.locate(error.offset);

        // A numbered version is already registered, so adding a file would not help.
        if error.lacks_type && version.number.is_none() {
            let help = match self.main().form {
                AvroForm::Schema => {
                    "add the `.avsc` file that defines it, or pass its directory with `-I DIR`"
                }
                AvroForm::Protocol => "add it to the protocol's `types`",
                AvroForm::Idl => "declare it, or import the file that declares it",
            };
            input_error.help = Some(match self.missing_imports.first() {
                Some(MissingImport { path, .. }) => format!(
                    "it may be in the import `{}`, which was not found: pass its directory with `-I DIR`",
                    wording::cut(path)
                ),
                None => help.to_owned(),
            });
        }
        input_error
    }

    pub fn main(&self) -> &AvroFile {
        &self.files[0]
    }
}
