//! Errors that prevent an input from being checked.
//!
//! Unlike a finding, an error says nothing about compatibility. Errors are never discarded, so a
//! check cannot pass merely because an input was unreadable.

use std::fmt;

use super::location::Location;
use super::origin::Origin;
use crate::wording;

/// The result of reading an input.
pub(crate) type Result<T, E = InputError> = std::result::Result<T, E>;

/// The machine-readable category of an input error.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, serde::Serialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum ErrorKind {
    /// An error in `protoward.toml`.
    Config,
    /// The sources conflict with each other or with an option.
    Usage,
    /// A file or directory does not exist.
    NotFound,
    /// A file or directory exists, but cannot be read.
    Unreadable,
    /// A file or directory contains no schema.
    NoSchema,
    /// A schema has a syntax error, or cannot be linked.
    InvalidSchema,
    /// A descriptor set, a registry response or a directory of versions is malformed, or the format
    /// is not supported.
    InvalidInput,
    /// The path is not in a usable repository, or git is not installed.
    NoRepository,
    /// The baseline revision is unknown or has not been fetched.
    NoRevision,
    /// A git command failed.
    Git,
    /// A live registry is unreachable, rejected a request or returned an unusable response.
    Registry,
    /// No root message was specified, and there is no unique candidate.
    NoRoot,
    /// The root message does not exist.
    UnknownRoot,
    /// There is no version, file or message to compare.
    NothingToCompare,
    /// The input exceeds a limit.
    TooLarge,
}

/// An error that prevents an input from being checked.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub struct InputError {
    /// The category of the error.
    pub kind: ErrorKind,
    /// The error message, in lowercase and without a trailing period.
    pub message: String,
    /// A suggestion for fixing the error.
    pub help: Option<String>,
    /// The file or directory that cannot be checked.
    pub input: Origin,
    /// The location of the error, if known.
    pub location: Option<Location>,
    /// Whether the schema may have been valid with another version of a file that is not part of the
    /// input, such as a library in an `-I` directory.
    pub(crate) may_be_from_dependency: bool,
    /// Whether Git LFS has not downloaded the file, whose contents are probably valid.
    pub(crate) is_lfs_pointer: bool,
}

impl InputError {
    /// Returns the file that has the error, which can be an import of the input.
    pub(crate) fn file(&self) -> &Origin {
        self.location
            .as_ref()
            .map_or(&self.input, |location| &location.file)
    }

    /// Creates an error with no help text or location. Very long messages are truncated.
    pub(crate) fn new(kind: ErrorKind, input: &Origin, message: impl Into<String>) -> Self {
        Self {
            kind,
            message: wording::shorten(message.into()),
            help: None,
            input: input.clone(),
            location: None,
            may_be_from_dependency: false,
            is_lfs_pointer: false,
        }
    }

    /// Sets the help text, truncating it if it is very long.
    pub(crate) fn help(mut self, help: impl Into<String>) -> Self {
        self.help = Some(wording::shorten(help.into()));
        self
    }
}

/// An error from parsing a source, topic or size. The message describes the expected format.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct InvalidValue(pub(crate) String);

/// Lets `?` propagate a single error from a function that returns several.
impl From<InputError> for Vec<InputError> {
    fn from(error: InputError) -> Self {
        vec![error]
    }
}

impl fmt::Display for InputError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let message = &self.message;
        match &self.location {
            Some(Location {
                file, line, column, ..
            }) => {
                write!(formatter, "{file}:{line}:{column}: {message}")
            }
            None => write!(formatter, "{}: {message}", self.input),
        }
    }
}

impl std::error::Error for InputError {}
