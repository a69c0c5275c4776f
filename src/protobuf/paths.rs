//! What the path of a file says about it. Repositories often contain several files that declare the same names.

use std::path::Path;

use super::schema::File;

/// Whether a file is in a directory for tests or third-party code. A directory that belongs to the package is neither: the files
/// of `shop.test.v1` are in `shop/test/v1`.
pub fn is_test_or_third_party(path: &str, package: &str) -> bool {
    const DIRECTORIES: [&str; 5] = ["test", "tests", "testdata", "vendor", "third_party"];
    let mut directories = path.rsplit('/').skip(1);
    directories
        .any(|name| DIRECTORIES.contains(&name) && !package.split('.').any(|part| part == name))
}

impl File {
    /// Whether its name is that of a test or of third-party code.
    pub fn is_test(&self) -> bool {
        is_test_or_third_party(&self.name, &self.package)
    }
}

/// How many parts two paths share, and how many of those are at their ends. A moved file usually keeps most of them.
pub fn shared_parts(one: &Path, other: &Path) -> (usize, usize) {
    /// Keeps very deep paths from taking long.
    const LAST_PARTS: usize = 16;
    let [one, other] =
        [one, other].map(|path| path.iter().rev().take(LAST_PARTS).collect::<Vec<_>>());
    let anywhere = one.iter().filter(|part| other.contains(part));
    (
        anywhere.count(),
        one.iter()
            .zip(&other)
            .take_while(|(one, other)| one == other)
            .count(),
    )
}
