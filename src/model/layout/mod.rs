//! What the path of a file says about it: its language, the kind of its directory, and which other paths it resembles.

mod directories;
pub mod extensions;

use std::ffi::OsStr;
use std::path::Path;

pub use directories::{
    INSTALLED_PACKAGES, further_copy_directories, is_archived, is_downloaded, is_for_tests,
    is_in_copy_directory, is_in_release, is_named_like_copy, is_test_or_third_party,
};

/// The maximum number of trailing path components to compare. Bounds the cost of very deep paths.
const MAX_COMPARED_PARTS: usize = 16;

/// Returns the last part of a path that has `/` as its separator.
pub fn file_name(path: &str) -> &str {
    path.rsplit_once('/').map_or(path, |(_, name)| name)
}

/// How similar two paths are. A greater value means more similar.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct SharedParts {
    /// The number of components of the first path that also occur in the second.
    anywhere: usize,
    /// The number of equal trailing components. Breaks ties in `anywhere`.
    at_end: usize,
}

/// Counts the components that two paths share. A moved file usually keeps most of them.
pub fn shared_parts(first: &Path, second: &Path) -> SharedParts {
    let first_parts = last_parts(first);
    let second_parts = last_parts(second);

    let anywhere = first_parts
        .iter()
        .filter(|part| second_parts.contains(part))
        .count();
    let pairs_from_end = first_parts.iter().zip(&second_parts);
    let at_end = pairs_from_end
        .take_while(|(one, other)| one == other)
        .count();
    SharedParts { anywhere, at_end }
}

/// Returns the trailing components of a path in reverse order, starting with the file name.
fn last_parts(path: &Path) -> Vec<&OsStr> {
    path.iter().rev().take(MAX_COMPARED_PARTS).collect()
}

/// A schema file's path and package, which determine whether it is test or third-party code.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[expect(
    unnameable_types,
    reason = "it only seems reachable, through private methods of `OldNew`"
)]
pub struct SourceFile {
    /// The path relative to the checked directory, with `/` as the separator.
    pub path: String,
    /// The package or namespace. May be empty.
    pub namespace: String,
    /// Whether the settings select the file, which outranks the names of its directories.
    pub is_declared: bool,
}

impl SourceFile {
    pub fn new(path: impl Into<String>, namespace: impl Into<String>) -> Self {
        Self {
            path: path.into(),
            namespace: namespace.into(),
            is_declared: false,
        }
    }

    pub fn is_test_or_third_party(&self) -> bool {
        !self.is_declared && is_test_or_third_party(&self.path, &self.namespace)
    }
}
