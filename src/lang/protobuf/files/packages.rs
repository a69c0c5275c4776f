//! Distinguishes a renamed package from an additional one, such as the next major version of an
//! API.

use std::sync::Arc;

use foldhash::HashMap;

use super::file_set::FileSet;

/// The range of versions in which each package and file existed.
#[derive(Debug, Default)]
pub struct PackageHistory {
    packages: Lifetimes,
    files: Lifetimes,
}

impl PackageHistory {
    /// Records each version's own files. `versions` must be ordered from oldest to newest.
    pub fn new<'f>(versions: impl Iterator<Item = &'f FileSet>) -> Self {
        let mut history = Self::default();
        for (version, files) in versions.enumerate() {
            for &id in files.own_files() {
                let file = &files.pool()[id];
                history.packages.record(&file.package, version);
                history.files.record(&file.name, version);
            }
        }
        history
    }

    /// Whether two packages ever coexisted, like `v1` and `v2` of an API, which rules out a rename.
    pub fn existed_together(&self, one: &str, other: &str) -> bool {
        self.packages.overlap(one, other)
    }

    /// Like [`Self::existed_together`], but for file names.
    pub fn files_existed_together(&self, one: &str, other: &str) -> bool {
        self.files.overlap(one, other)
    }
}

#[derive(Debug, Default)]
struct Lifetimes(HashMap<Arc<str>, Lifetime>);

/// The indices of the first and last versions in which a name appears.
#[derive(Debug)]
struct Lifetime {
    first: usize,
    last: usize,
}

impl Lifetimes {
    fn record(&mut self, name: &Arc<str>, version: usize) {
        let lifetime = self.0.entry(Arc::clone(name)).or_insert(Lifetime {
            first: version,
            last: version,
        });
        lifetime.last = version;
    }

    fn overlap(&self, one: &str, other: &str) -> bool {
        match (self.0.get(one), self.0.get(other)) {
            (Some(one), Some(other)) => one.first <= other.last && other.first <= one.last,
            _ => false,
        }
    }
}
