//! Field, method and extension errors that do not have a location yet.
//!
//! Building an element's name and path is expensive, so callers attach them only on failure.

use crate::compiler::schema::LinkError;

/// The maximum number of errors per file in each linking step.
pub(super) const MAX_ERRORS_PER_FILE: usize = 100;

/// An error in a field, method or extension.
#[derive(Debug)]
pub(super) struct ElementError {
    /// The offending part of the element, as a `descriptor.proto` field number. For example,
    /// `numbers::field::DEFAULT_VALUE` points the error at the default value.
    part: u32,
    /// The message without its subject, such as "is repeated and cannot have …".
    problem: String,
    help: Option<String>,
    undeclared_type: Option<String>,
}

impl ElementError {
    pub(super) fn new(part: u32, problem: impl Into<String>) -> Self {
        Self {
            part,
            problem: problem.into(),
            help: None,
            undeclared_type: None,
        }
    }

    pub(super) fn undeclared_type(part: u32, name: &str) -> Self {
        let problem = format!("uses `{name}`, which is not declared here or in any imported file");
        Self {
            undeclared_type: Some(name.to_owned()),
            ..Self::new(part, problem)
        }
    }

    pub(super) fn with_help(self, help: Option<String>) -> Self {
        Self { help, ..self }
    }

    /// Attaches a location. `path` is the element's descriptor path in `file`, and `subject` begins
    /// the message, as in "field `shop.Order.id`".
    pub(super) fn into_link_error(self, file: &str, path: &[u32], subject: &str) -> LinkError {
        let path = [path, &[self.part]].concat();
        let message = format!("{subject} {}", self.problem);
        LinkError {
            help: self.help,
            undeclared_type: self.undeclared_type,
            ..LinkError::new(file, &path, message)
        }
    }
}
