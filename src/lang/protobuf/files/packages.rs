//! Distinguishes a renamed package from an additional one, such as the next major version of an
//! API.

use std::sync::Arc;

use foldhash::{HashMap, HashMapExt};

use super::file_set::FileSet;

/// When each package existed in a history of versions.
#[derive(Debug, Default)]
pub struct PackageHistory(HashMap<Arc<str>, PackageLifetime>);

/// The indices of the first and the last version that have a package.
#[derive(Debug)]
struct PackageLifetime {
    first: usize,
    last: usize,
}

impl PackageHistory {
    /// Records the packages of each version's own files. `versions` go from oldest to newest.
    pub fn new<'f>(versions: impl Iterator<Item = &'f FileSet>) -> Self {
        let mut lifetimes = HashMap::new();
        for (version, files) in versions.enumerate() {
            for &file in files.own_files() {
                let package = Arc::clone(&files.pool()[file].package);
                let lifetime = lifetimes.entry(package).or_insert(PackageLifetime {
                    first: version,
                    last: version,
                });
                lifetime.last = version;
            }
        }
        Self(lifetimes)
    }

    /// Whether two packages existed side by side, like `v1` and `v2` of an API. Then neither is a
    /// new name for the other.
    pub fn existed_together(&self, one: &str, other: &str) -> bool {
        match (self.0.get(one), self.0.get(other)) {
            (Some(one), Some(other)) => one.first <= other.last && other.first <= one.last,
            _ => false,
        }
    }
}
