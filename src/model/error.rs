//! Why an input cannot be checked.
//!
//! An error is no finding: it says nothing about compatibility. But it is never dropped either, so
//! that a check cannot pass because it could not read something.

use std::fmt;

use super::location::Location;
use super::origin::Origin;
use crate::wording;

/// The result of reading an input.
pub(crate) type Result<T, E = InputError> = std::result::Result<T, E>;

/// What went wrong, as far as a program needs to tell.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, serde::Serialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum ErrorKind {
    /// An error in `protoward.toml`.
    Config,
    /// The sources do not fit together, or do not fit an option.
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
    /// The path is in no repository that can be used, or git is not installed.
    NoRepository,
    /// The revision to compare with is unknown, or was not fetched.
    NoRevision,
    /// A git command failed.
    Git,
    /// A live registry cannot be reached, rejects a request, or gives an answer that cannot be
    /// used.
    Registry,
    /// No root message was named, and there is not exactly one.
    NoRoot,
    /// The root message does not exist.
    UnknownRoot,
    /// There is no version, file or message to compare.
    NothingToCompare,
    /// The input exceeds a limit.
    TooLarge,
}

/// An input that cannot be checked.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub struct InputError {
    /// What went wrong.
    pub kind: ErrorKind,
    /// What happened. Lowercase, without a period.
    pub message: String,
    /// What to do about it.
    pub help: Option<String>,
    /// The file or directory that cannot be checked.
    pub input: Origin,
    /// The position of the error in a file, if it is known.
    pub location: Option<Location>,
}

impl InputError {
    /// Makes an error without a help text or a position. A very long message is shortened.
    pub(crate) fn new(kind: ErrorKind, input: &Origin, message: impl Into<String>) -> Self {
        Self {
            kind,
            message: wording::shorten(message.into()),
            help: None,
            input: input.clone(),
            location: None,
        }
    }

    /// Adds what to do about the error. A very long text is shortened.
    pub(crate) fn help(mut self, help: impl Into<String>) -> Self {
        self.help = Some(wording::shorten(help.into()));
        self
    }
}

/// The error for a text that is no source, topic or size. It says what is expected instead.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct InvalidValue(pub(crate) String);

/// Lets `?` fail with one error where there can be several.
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
