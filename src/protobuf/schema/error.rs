//! Why a file cannot be linked.

use std::fmt;
use std::sync::Arc;

/// An error in a file, and where it is.
#[derive(Clone, Debug, PartialEq, Eq)]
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

impl fmt::Display for LinkError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.file, self.message)
    }
}

impl LinkError {
    /// Adds the name and the path of the enclosing element.
    pub fn inside(self, element: &str, path: &[i32]) -> Self {
        Self { path: [path, &self.path].concat(), message: format!("{element} {}", self.message), ..self }
    }
}
