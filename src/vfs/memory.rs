//! In-memory files supplied by library users.

use std::collections::BTreeMap;
use std::ops::Bound;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use itertools::Itertools;

use super::file_names::Child;
use super::max_size::MaxSize;
use crate::model::{ErrorKind, InputError, Origin, Result};

/// In-memory files, keyed by path. Directories are implied by the files they contain. Cheap to
/// clone.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct MemoryFiles(Arc<BTreeMap<PathBuf, Vec<u8>>>);

impl MemoryFiles {
    /// Creates a file set from `(path, contents)` pairs.
    pub fn new(files: impl IntoIterator<Item = (PathBuf, Vec<u8>)>) -> Self {
        Self(Arc::new(files.into_iter().collect()))
    }

    pub(crate) fn is_file(&self, path: &Path) -> bool {
        self.0.contains_key(path)
    }

    pub(crate) fn is_dir(&self, path: &Path) -> bool {
        self.below(path).next().is_some()
    }

    pub(crate) fn list(&self, directory: &Path) -> Vec<Child> {
        let names = self.below(directory).filter_map(|path| path.iter().next());

        let mut children = Vec::new();
        for name in names.dedup() {
            let path = directory.join(name);
            let name = Child::name_of(&path);
            let is_dir = self.is_dir(&path);
            children.push(Child { name, path, is_dir });
        }
        children
    }

    /// Returns a copy of the file's contents. Fails if it is missing or too large.
    pub(crate) fn read(&self, path: &Path, max_size: MaxSize) -> Result<Vec<u8>> {
        let origin = Origin::from(path);
        let Some(bytes) = self.0.get(path) else {
            return Err(InputError::new(
                ErrorKind::NotFound,
                &origin,
                "no such file",
            ));
        };
        max_size.check(bytes.len() as u64, &origin)?;
        Ok(bytes.clone())
    }

    /// Returns the sorted relative paths of all files under `directory`.
    fn below<'a>(&'a self, directory: &'a Path) -> impl Iterator<Item = &'a Path> {
        let after_directory = (Bound::Excluded(directory), Bound::Unbounded);
        let later_files = self.0.range::<Path, _>(after_directory);
        later_files.map_while(move |(path, _)| path.strip_prefix(directory).ok())
    }
}
