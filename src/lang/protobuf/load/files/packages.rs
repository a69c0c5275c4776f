//! Distinguishes a renamed package from an additional one, such as the next major version of an
//! API.

use std::hash::Hash;
use std::sync::Arc;

use foldhash::{HashMap, HashSet};

use super::file_set::FileSet;
use crate::compiler::schema::{File, Pool};
use crate::model::{OldNew, file_name};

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

/// The packages that one version renamed, by their new names. This tells what a type that neither version has would have
/// been called.
pub struct RenamedPackages(HashMap<Arc<str>, Arc<str>>);

impl RenamedPackages {
    /// Takes a new package for a renamed one if it has a file of the same name as a package that is gone.
    pub fn between(pools: OldNew<&Pool>) -> Self {
        let packages = pools
            .map(|pool| -> HashSet<_> { pool.files.iter().map(|file| &file.package).collect() });
        let gone: HashMap<_, _> = pools
            .old
            .files
            .iter()
            .filter(|file| !packages.new.contains(&file.package))
            .map(|file| (file_name(&file.name), &file.package))
            .collect();

        let mut renamed = HashMap::default();
        for file in &pools.new.files {
            if !packages.old.contains(&file.package)
                && let Some(&former) = gone.get(file_name(&file.name))
            {
                renamed.insert(Arc::clone(&file.package), Arc::clone(former));
            }
        }
        Self(renamed)
    }

    /// Returns the full `name` of a type in the old version.
    pub fn former_name(&self, name: &str) -> Arc<str> {
        for (dot, _) in name.rmatch_indices('.') {
            if let Some(former) = self.0.get(&name[..dot]) {
                return format!("{former}{}", &name[dot..])
                    .trim_start_matches('.')
                    .into();
            }
        }
        name.into()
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
