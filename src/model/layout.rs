//! Repository layout heuristics: test and vendor directories, and path similarity.

use std::ffi::OsStr;
use std::path::Path;

/// Conventional names for test directories.
const TEST_DIRECTORIES: [&str; 4] = ["__tests__", "test", "tests", "testdata"];

/// Conventional names for directories of third-party code.
const THIRD_PARTY_DIRECTORIES: [&str; 2] = ["vendor", "third_party"];

/// The maximum number of trailing path components to compare. Bounds the cost of very deep paths.
const MAX_COMPARED_PARTS: usize = 16;

/// Whether a file is in a test or third-party directory.
///
/// Directories named after a package component are ignored. For example, `shop/test/v1` is just the
/// conventional location of the package `shop.test.v1`.
pub fn is_test_or_third_party(path: &str, package: &str) -> bool {
    // In Maven and Gradle projects, package directories start below `src/test/`.
    if path.starts_with("src/test/") || path.contains("/src/test/") {
        return true;
    }

    let directories = path.rsplit('/').skip(1);
    directories
        .filter(|name| TEST_DIRECTORIES.contains(name) || THIRD_PARTY_DIRECTORIES.contains(name))
        .any(|directory| !package.split('.').any(|part| part == directory))
}

/// Whether a path is inside a test directory. Test files are often copies of real files, and must
/// not shadow the originals for code outside the tests.
pub fn is_for_tests(path: impl AsRef<Path>) -> bool {
    let mut names = path.as_ref().iter().filter_map(OsStr::to_str);
    names.any(|name| TEST_DIRECTORIES.contains(&name))
}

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
