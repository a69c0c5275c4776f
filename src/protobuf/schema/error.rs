//! Why a file cannot be linked.

use std::sync::Arc;

/// An error in a file, and where it is.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{file}: {message}")]
pub struct LinkError {
    /// The import path of the file.
    pub file: Arc<str>,
    /// The element, as `google.protobuf.SourceCodeInfo` identifies it; empty for the whole file.
    pub path: Vec<i32>,
    /// What is wrong.
    pub message: String,
    /// What to do about it.
    pub help: Option<String>,
}

impl LinkError {
    /// An error without help.
    pub fn new(file: &str, path: Vec<i32>, message: impl Into<String>) -> Self {
        Self {
            file: file.into(),
            path,
            message: message.into(),
            help: None,
        }
    }

    /// Adds what to do.
    pub fn help(self, help: &str) -> Self {
        Self {
            help: Some(help.to_owned()),
            ..self
        }
    }
    /// Adds the name and the path of the enclosing element.
    pub fn inside(self, element: &str, path: &[i32]) -> Self {
        Self {
            path: [path, &self.path].concat(),
            message: format!("{element} {}", self.message),
            ..self
        }
    }
}
