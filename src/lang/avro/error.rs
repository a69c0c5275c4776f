//! The error for a text that is not an Avro schema, whether its JSON or its meaning is at fault.

use crate::model::Location;

/// Why a text is not a valid Avro schema.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ParseError {
    /// What is wrong.
    pub message: String,
    /// Where it is wrong, as a byte offset in the text.
    pub offset: usize,
    /// Whether a type is not defined, so that another file could help.
    pub lacks_type: bool,
}

impl ParseError {
    /// Creates an error that no other file could help with.
    pub(super) fn new(offset: usize, message: impl Into<String>) -> Self {
        Self {
            message: message.into(),
            offset,
            lacks_type: false,
        }
    }

    /// Returns the message, followed by the line and the column of the error's `location`.
    pub fn with_position(&self, location: &Location) -> String {
        let Location { line, column, .. } = location;
        format!("{} (line {line}, column {column})", self.message)
    }
}
