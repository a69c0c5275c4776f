//! Conventions for the layout of repositories: test and vendor directories, and similar paths.

use std::ffi::OsStr;
use std::path::Path;

/// The usual names of directories for tests.
const TEST_DIRECTORIES: [&str; 3] = ["test", "tests", "testdata"];

/// The usual names of directories for third-party code.
const THIRD_PARTY_DIRECTORIES: [&str; 2] = ["vendor", "third_party"];

/// How many parts at the end of two paths are compared. It keeps very deep paths from taking long.
const MAX_COMPARED_PARTS: usize = 16;

/// Whether a file is in a directory for tests or third-party code.
///
/// A directory that is named after a part of the package does not count. For example,
/// `shop/test/v1` is just the usual place for the package `shop.test.v1`.
pub fn is_test_or_third_party(path: &str, package: &str) -> bool {
    // In the layout of Maven and Gradle, the directories of packages start further down.
    if path.starts_with("src/test/") || path.contains("/src/test/") {
        return true;
    }

    let directories = path.rsplit('/').skip(1);
    directories
        .filter(|name| TEST_DIRECTORIES.contains(name) || THIRD_PARTY_DIRECTORIES.contains(name))
        .any(|directory| !package.split('.').any(|part| part == directory))
}

/// Whether a path leads into a directory for tests. Such a file is often a copy of a real one, and
/// must not take its place for those outside.
pub fn is_for_tests(path: impl AsRef<Path>) -> bool {
    let mut names = path.as_ref().iter().filter_map(OsStr::to_str);
    names.any(|name| TEST_DIRECTORIES.contains(&name))
}

/// How similar two paths are. A greater value means more similar.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct SharedParts {
    /// How many parts of the first path also occur in the second one.
    anywhere: usize,
    /// How many parts at the end of both paths are equal. This breaks ties in `anywhere`.
    at_end: usize,
}

/// Counts the parts that two paths share. A file that is moved usually keeps most of them.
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

/// The name of a file, followed by those of the directories around it, from the inside out.
fn last_parts(path: &Path) -> Vec<&OsStr> {
    path.iter().rev().take(MAX_COMPARED_PARTS).collect()
}

/// A schema file, as seen by the policy for test and vendor directories.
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
}

impl SourceFile {
    pub fn new(path: impl Into<String>, namespace: impl Into<String>) -> Self {
        Self {
            path: path.into(),
            namespace: namespace.into(),
        }
    }

    pub fn is_test_or_third_party(&self) -> bool {
        is_test_or_third_party(&self.path, &self.namespace)
    }
}
