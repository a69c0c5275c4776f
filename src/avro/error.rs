//! Why a text is not a schema.

/// An error in a text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ParseError {
    /// What is wrong.
    pub message: String,
    /// A byte offset in the text.
    pub at: usize,
    /// Whether a type is not defined, so that another file could help.
    pub lacks_type: bool,
}

pub(super) type Result<T> = std::result::Result<T, ParseError>;

pub(super) fn error<T>(at: usize, message: impl Into<String>) -> Result<T> {
    Err(ParseError { message: message.into(), at, lacks_type: false })
}
