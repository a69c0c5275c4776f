//! The texts of one Avro schema, and where they come from.
//!
//! An [`AvroSchema`] only knows offsets. Findings and errors need files and lines, so an
//! [`AvroDocument`] keeps the texts next to their parsed form.

use std::sync::{Arc, OnceLock};

use itertools::Itertools;

use super::error::ParseError;
use super::parse::{AvroForm, AvroOutline, AvroText};
use super::schema::{AvroSchema, AvroType};
use crate::model::{ErrorKind, InputError, Lines, Location, Origin, Version};
use crate::wording;

/// The bytes that end a JSON key or a simple value.
const JSON_TOKEN_ENDS: &[u8] = b",:]}\n";

/// The bytes that end a name or a simple value in IDL.
const IDL_TOKEN_ENDS: &[u8] = b",;=?(){}<> \t\r\n";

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

    /// Returns a document with the same texts, whose schema is the named type `name` in them.
    /// `None` if they are invalid, or have no such type.
    pub fn with_root(&self, name: &str) -> Option<Self> {
        let schema = self.schema().ok()?.extract(name)?;
        Some(Self {
            files: Arc::clone(&self.files),
            schema: OnceLock::from(Ok(Arc::new(schema))),
            is_extracted: true,
        })
    }

    /// Whether it is IDL or a protocol, and none of its types has been chosen.
    pub fn is_collection(&self) -> bool {
        !self.is_extracted && self.main().form.is_collection()
    }

    /// Returns the type of a collection that the user has named as the `root`. Its namespace can be
    /// left out if that is not ambiguous. `origin` is what an error is about.
    pub fn with_named_root(&self, root: &str, origin: &Origin) -> Result<Self, InputError> {
        let names = self.type_names();
        let full_name = root.strip_prefix('.').unwrap_or(root);
        let namesakes = names
            .iter()
            .filter(|name| wording::simple_name(name) == root);
        let chosen = self
            .with_root(full_name)
            .or_else(|| self.with_root(namesakes.exactly_one().ok()?));

        chosen.ok_or_else(|| {
            let message = format!("`{origin}` has no type `{}`", wording::cut(root));
            let help = format!("its types are {}", wording::list(&names));
            InputError::new(ErrorKind::UnknownRoot, origin, message).help(help)
        })
    }

    /// Returns the schema of a collection that is compared with one whose full name is `other`: the
    /// type that has this name, or has it as an alias, or else the schema that the collection stands
    /// for. `origin` is what an error is about.
    pub fn with_root_like(&self, other: Option<&str>, origin: &Origin) -> Result<Self, InputError> {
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
                files: Arc::clone(&self.files),
                schema: self.schema.clone(),
                is_extracted: true,
            });
        }

        let names = self.type_names();
        if names.is_empty() {
            let message = format!("`{origin}` declares no type");
            return Err(InputError::new(ErrorKind::NoSchema, origin, message));
        }
        let message = match other {
            Some(other) => format!(
                "`{origin}` has several types, and none is `{}`",
                wording::cut(other)
            ),
            None => format!("`{origin}` has several types, but only one can be compared"),
        };
        let help = format!("name one with `--root`: {}", wording::list(&names));
        Err(InputError::new(ErrorKind::UnknownRoot, origin, message).help(help))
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

    /// Parses the schema, without checking the default values of its fields. The result is kept
    /// for the next call.
    pub fn schema(&self) -> Result<&Arc<AvroSchema>, &ParseError> {
        let parse = || {
            let texts = self.files().map(AvroFile::as_text).collect_vec();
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
        self.files().map(|file| &*file.text).collect()
    }

    /// Returns where the texts were read, starting with the main one.
    pub fn origins(&self) -> impl Iterator<Item = &Origin> {
        self.files().map(|file| &file.origin)
    }

    /// Finds the file and the line of an offset in the parsed schema.
    pub fn locate(&self, mut offset: usize) -> Option<Location> {
        for file in self.files() {
            if offset <= file.text.len() {
                return Some(file.locate_token(offset));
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

    /// Turns an error in these texts into one for the user, which points at the mistake.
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

    fn main(&self) -> &AvroFile {
        &self.files[0]
    }

    fn files(&self) -> impl Iterator<Item = &AvroFile> {
        self.files.iter()
    }
}

impl ParseError {
    /// Returns the message, followed by the line and the column of the error's `location`.
    pub fn with_position(&self, location: &Location) -> String {
        let Location { line, column, .. } = location;
        format!("{} (line {line}, column {column})", self.message)
    }
}

/// One text of an [`AvroDocument`]: a file, or what a registry has for a subject.
#[derive(Debug)]
pub struct AvroFile {
    /// Where it was read.
    origin: Origin,
    form: AvroForm,
    text: Vec<u8>,
    /// The lines of the text, once a position was needed.
    lines: OnceLock<Lines>,
}

impl AvroFile {
    /// Wraps the JSON of a schema, without parsing it.
    pub fn new(origin: Origin, text: Vec<u8>) -> Self {
        Self::in_form(AvroForm::Schema, origin, text)
    }

    /// Wraps a text in any form, without parsing it.
    pub fn in_form(form: AvroForm, origin: Origin, text: Vec<u8>) -> Self {
        Self {
            origin,
            form,
            text,
            lines: OnceLock::new(),
        }
    }

    /// Returns the range from a byte offset in the text to the end of the token there.
    pub fn locate_token(&self, start: usize) -> Location {
        let token_ends = match self.form {
            AvroForm::Schema | AvroForm::Protocol => JSON_TOKEN_ENDS,
            AvroForm::Idl => IDL_TOKEN_ENDS,
        };
        let rest = self.text.iter().skip(start);
        let length = rest.take_while(|byte| !token_ends.contains(byte)).count();

        let lines = self.lines.get_or_init(|| Lines::new(&self.text));
        lines.locate(&self.origin, &self.text, start..start + length)
    }

    fn has_schema_statement(&self) -> bool {
        let header = AvroOutline::new(self.form, &self.text).header;
        header.is_some_and(|header| header.names_schema())
    }

    fn as_text(&self) -> AvroText<'_> {
        AvroText {
            form: self.form,
            bytes: &self.text,
        }
    }
}
