//! The error type for schema parsing.

use crate::lang::json::JsonError;
use crate::model::Location;

/// A syntax or semantic error in an Avro schema.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ParseError {
    pub message: String,
    /// The byte offset of the error in the source.
    pub offset: usize,
    /// Whether the error is an undefined type, which another file could provide.
    pub lacks_type: bool,
}

impl ParseError {
    /// Creates an error with `lacks_type` unset.
    pub fn new(offset: usize, message: impl Into<String>) -> Self {
        Self {
            message: message.into(),
            offset,
            lacks_type: false,
        }
    }

    /// Returns the message followed by the line and column of `location`.
    pub fn with_position(&self, location: &Location) -> String {
        let Location { line, column, .. } = location;
        format!("{} (line {line}, column {column})", self.message)
    }
}

impl From<JsonError> for ParseError {
    fn from(error: JsonError) -> Self {
        Self::new(error.offset, error.message)
    }
}
