//! Link errors.

use std::sync::Arc;

use crate::compiler::descriptor::numbers;

/// A link error and its location.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{file}: {message}")]
pub struct LinkError {
    /// The import path of the file.
    pub file: Arc<str>,
    /// The `google.protobuf.SourceCodeInfo` path of the offending element. An empty path refers to
    /// the whole file.
    pub path: Vec<i32>,
    pub message: String,
    pub help: Option<String>,
    /// The name of the type, if the error is about one that neither the file nor its imports declare.
    pub undeclared_type: Option<String>,
}

impl LinkError {
    /// Creates an error with no help text. `path` is the descriptor path of the offending element.
    pub fn new(file: &str, path: &[u32], message: impl Into<String>) -> Self {
        Self {
            file: file.into(),
            path: path.iter().copied().map(u32::cast_signed).collect(),
            message: message.into(),
            help: None,
            undeclared_type: None,
        }
    }

    pub fn help(self, help: &str) -> Self {
        Self {
            help: Some(help.to_owned()),
            ..self
        }
    }

    /// Whether the error points at an `import` statement.
    pub fn is_in_import(&self) -> bool {
        self.path.first() == Some(&numbers::file::DEPENDENCY.cast_signed())
    }
}
