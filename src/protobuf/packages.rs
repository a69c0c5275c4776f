//! Distinguishes a renamed package from an additional one, such as the next major version of an API.

use std::sync::Arc;

use foldhash::{HashMap, HashMapExt};

use super::FileSet;

/// For each package, the first and the last version of a history that has it.
#[derive(Debug, Default)]
pub struct PackageHistory(HashMap<Arc<str>, [usize; 2]>);

impl PackageHistory {
    /// Looks at versions from the oldest to the newest.
    pub fn new<'f>(versions: impl Iterator<Item = &'f FileSet>) -> Self {
        let mut spans: HashMap<Arc<str>, [usize; 2]> = HashMap::new();
        for (at, files) in versions.enumerate() {
            for file in files.own_files() {
                spans
                    .entry(Arc::clone(&files.pool()[*file].package))
                    .or_insert([at; 2])[1] = at;
            }
        }
        Self(spans)
    }

    /// Whether two packages existed side by side, like `v1` and `v2` of an API. Then neither is a new name for the other.
    pub(super) fn existed_together(&self, one: &str, other: &str) -> bool {
        let spans = self.0.get(one).zip(self.0.get(other));
        spans.is_some_and(|(one, other)| one[0] <= other[1] && other[0] <= one[1])
    }
}
