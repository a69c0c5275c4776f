//! Errors in a field, method or extension, before it is known where that element is.
//!
//! Building the name and the path of an element takes time, so it is left to the caller, and only
//! done if there is an error.

use crate::lang::protobuf::schema::LinkError;

/// How many errors one step of linking reports for a file.
pub(super) const MAX_ERRORS_PER_FILE: usize = 100;

/// What is wrong with a field, method or extension.
#[derive(Debug)]
pub(super) struct ElementError {
    /// Which part of the element is wrong, as a field number of `descriptor.proto`. For example,
    /// `numbers::field::DEFAULT_VALUE` makes a report point at the default value.
    part: u32,
    /// The rest of a sentence that starts with the element: "is repeated and cannot have …".
    problem: String,
    help: Option<String>,
}

impl ElementError {
    pub(super) fn new(part: u32, problem: impl Into<String>) -> Self {
        Self {
            part,
            problem: problem.into(),
            help: None,
        }
    }

    /// Adds what to do about the error, if anything is known.
    pub(super) fn with_help(self, help: Option<String>) -> Self {
        Self { help, ..self }
    }

    /// Completes the error. `path` leads to the element in the descriptor of `file`, and `subject`
    /// starts the sentence, as in "field `shop.Order.id`".
    pub(super) fn into_link_error(self, file: &str, path: &[u32], subject: &str) -> LinkError {
        let path = [path, &[self.part]].concat();
        let message = format!("{subject} {}", self.problem);
        LinkError {
            help: self.help,
            ..LinkError::new(file, &path, message)
        }
    }
}
