//! Distinguishes a renamed package from an additional one, such as the next major version of an
//! API.

use std::hash::Hash;
use std::sync::Arc;

use foldhash::HashMap;

use super::file_set::FileSet;
use crate::compiler::schema::File;

/// A package among production files, or among the others. A fixture does not keep a package alive.
#[derive(Debug, Default, PartialEq, Eq, Hash)]
pub struct Package {
    name: Arc<str>,
    is_auxiliary: bool,
}

impl Package {
    pub fn of(file: &File) -> Self {
        Self {
            name: Arc::clone(&file.package),
            is_auxiliary: file.is_test_or_third_party(),
        }
    }
}

/// The range of versions in which each package and file existed.
#[derive(Debug, Default)]
pub struct PackageHistory {
    packages: Lifetimes<Package>,
    files: Lifetimes<Arc<str>>,
}

impl PackageHistory {
    /// Records each version's own files. `versions` must be ordered from oldest to newest.
    pub fn new<'f>(versions: impl Iterator<Item = &'f FileSet>) -> Self {
        let mut history = Self::default();
        for (version, files) in versions.enumerate() {
            for &id in files.own_files() {
                let file = &files.pool()[id];
                history.packages.record(Package::of(file), version);
                history.files.record(Arc::clone(&file.name), version);
            }
        }
        history
    }

    /// Whether two packages ever coexisted, like `v1` and `v2` of an API, which rules out a rename.
    pub fn existed_together(&self, one: &Package, other: &Package) -> bool {
        self.packages.overlap(one, other)
    }

    /// Like [`Self::existed_together`], but for file names.
    pub fn files_existed_together(&self, one: &str, other: &str) -> bool {
        self.files.overlap(&one.into(), &other.into())
    }
}

#[derive(Debug, Default)]
struct Lifetimes<K>(HashMap<K, Lifetime>);

/// The indices of the first and last versions in which a name appears.
#[derive(Debug)]
struct Lifetime {
    first: usize,
    last: usize,
}

impl<K: Eq + Hash> Lifetimes<K> {
    fn record(&mut self, name: K, version: usize) {
        let lifetime = self.0.entry(name).or_insert(Lifetime {
            first: version,
            last: version,
        });
        lifetime.last = version;
    }

    fn overlap(&self, one: &K, other: &K) -> bool {
        match (self.0.get(one), self.0.get(other)) {
            (Some(one), Some(other)) => one.first <= other.last && other.first <= one.last,
            _ => false,
        }
    }
}
