//! Why an input cannot be checked.

use std::fmt;

use super::location::Location;
use super::origin::Origin;
use crate::wording;

/// The result of reading an input.
pub(crate) type Result<T, E = InputError> = std::result::Result<T, E>;

/// What went wrong, as far as a program needs to tell.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, serde::Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum ErrorKind {
    /// A mistake in `protoward.toml`.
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
    /// A descriptor set, a registry response or a directory of versions is malformed, or the format is not supported.
    InvalidInput,
    /// The path is in no repository that can be used, or git is not installed.
    NoRepository,
    /// The revision to compare with is unknown, or was not fetched.
    NoRevision,
    /// A git command failed.
    Git,
    /// A live registry cannot be reached, refuses a request, or gives an answer that cannot be used.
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
pub struct InputError {
    /// What went wrong.
    pub kind: ErrorKind,
    /// What happened. Lowercase, without a period.
    pub message: String,
    /// What to do about it.
    pub help: Option<String>,
    /// The file or directory.
    pub input: Origin,
    /// The position in a file.
    pub location: Option<Location>,
}

impl InputError {
    pub(crate) fn new(kind: ErrorKind, input: &Origin, message: impl Into<String>) -> Self {
        let message = wording::shorten(message.into());
        Self {
            kind,
            message,
            help: None,
            input: input.clone(),
            location: None,
        }
    }

    pub(crate) fn help(self, help: impl Into<String>) -> Self {
        Self {
            help: Some(wording::shorten(help.into())),
            ..self
        }
    }
}

/// Lets `?` fail with one error where there can be several.
impl From<InputError> for Vec<InputError> {
    fn from(error: InputError) -> Self {
        vec![error]
    }
}

impl fmt::Display for InputError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.location {
            Some(at) => write!(f, "{}:{}:{}: {}", at.file, at.line, at.column, self.message),
            None => write!(f, "{}: {}", self.input, self.message),
        }
    }
}

impl std::error::Error for InputError {}
