//! What the path of a file says about it.
//!
//! Repositories often contain several files that declare the same names. Their paths help to decide
//! which of them counts, and which old file became which new one.

use std::ffi::OsStr;
use std::path::Path;

use super::schema::File;

/// The usual names of directories for tests and third-party code.
const TEST_OR_THIRD_PARTY_DIRECTORIES: [&str; 5] =
    ["test", "tests", "testdata", "vendor", "third_party"];

/// How many parts at the end of two paths are compared. It keeps very deep paths from taking long.
const MAX_COMPARED_PARTS: usize = 16;

/// Whether a file is in a directory for tests or third-party code.
///
/// A directory that belongs to the package is neither: the files of `shop.test.v1` are in
/// `shop/test/v1`.
pub fn is_test_or_third_party(path: &str, package: &str) -> bool {
    let directories = path.rsplit('/').skip(1);
    directories
        .filter(|directory| TEST_OR_THIRD_PARTY_DIRECTORIES.contains(directory))
        .any(|directory| !package.split('.').any(|part| part == directory))
}

impl File {
    /// Whether the file is in a directory for tests or third-party code.
    pub fn is_test(&self) -> bool {
        is_test_or_third_party(&self.name, &self.package)
    }
}

/// How similar two paths are. A greater value means more similar.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct SharedParts {
    /// How many parts of the first path also occur in the second one.
    anywhere: usize,
    /// With how many equal parts both paths end. It only decides if `anywhere` is the same.
    at_end: usize,
}

/// Counts the parts that two paths share. A file that is moved usually keeps most of them.
pub fn shared_parts(first: &Path, second: &Path) -> SharedParts {
    let first = last_parts(first);
    let second = last_parts(second);

    let anywhere = first.iter().filter(|part| second.contains(part)).count();
    let pairs = first.iter().zip(&second);
    let at_end = pairs.take_while(|(first, second)| first == second).count();
    SharedParts { anywhere, at_end }
}

/// The name of a file, followed by those of the directories around it, from the inside out.
fn last_parts(path: &Path) -> Vec<&OsStr> {
    path.iter().rev().take(MAX_COMPARED_PARTS).collect()
}
