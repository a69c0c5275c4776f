//! Why a file cannot be linked.

use std::sync::Arc;

use crate::lang::protobuf::descriptor::numbers;

/// An error in a file, and where it is.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{file}: {message}")]
pub struct LinkError {
    /// The import path of the file.
    pub file: Arc<str>,
    /// The faulty element, as `google.protobuf.SourceCodeInfo` identifies it. An empty path stands
    /// for the whole file.
    pub path: Vec<i32>,
    /// What is wrong.
    pub message: String,
    /// What to do about it.
    pub help: Option<String>,
}

impl LinkError {
    /// Creates an error without help. `path` leads to the faulty element in the file's descriptor.
    pub fn new(file: &str, path: &[u32], message: impl Into<String>) -> Self {
        Self {
            file: file.into(),
            path: path.iter().copied().map(u32::cast_signed).collect(),
            message: message.into(),
            help: None,
        }
    }

    /// Adds what to do about the error.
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
