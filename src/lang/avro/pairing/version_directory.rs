//! The version that the directories around a file state, as in `v7/order.avsc`.

use std::ffi::OsStr;
use std::path::Path;

/// The directories around a file, of which some may be only a version, such as `v7` or `7/1`.
#[derive(Default)]
pub struct VersionDirectory<'a> {
    /// The names of the directories that are no version.
    pub layout: Vec<&'a OsStr>,
    /// The numbers in the others, the most significant one first.
    pub numbers: Vec<u64>,
}

impl<'a> VersionDirectory<'a> {
    /// Takes the path of a file apart.
    pub fn around(file: &'a Path) -> Self {
        let mut directory = Self::default();
        for name in file.parent().into_iter().flatten() {
            match name.to_str().and_then(version_numbers) {
                Some(numbers) => directory.numbers.extend(numbers),
                None => directory.layout.push(name),
            }
        }
        directory
    }
}

fn version_numbers(name: &str) -> Option<Vec<u64>> {
    let digits = name.strip_prefix(['v', 'V']).unwrap_or(name);
    let parts = digits.split(['-', '_', '.', 'T']);
    parts.map(|part| part.parse().ok()).collect()
}
