//! Queries git for changed paths, so that unchanged files are read only once.

use std::rc::Rc;

use foldhash::HashSet;

use crate::lang::loader::Loader;
use crate::model::{OldNew, Result};
use crate::vfs::{ChangedPath, FileTree, TreePath};

/// The differences between two directories, according to git.
pub(super) enum GitChanges {
    /// The directories are not two states of the same repository.
    Unknown,
    /// The only paths that can differ, relative to the repository root.
    Paths(HashSet<String>),
    /// A submodule changed. Determining the impact requires the imports of every file.
    Submodule,
}

impl GitChanges {
    /// Queries git if the old directory is in a commit or the index and the new directory is in the
    /// same repository.
    pub(super) fn new(loader: &Loader, directories: &OldNew<TreePath>) -> Result<Self> {
        let OldNew { old, new } = directories;
        let Some(old) = old.tree.snapshot() else {
            return Ok(Self::Unknown);
        };
        let new_repository = match &new.tree {
            FileTree::Git(snapshot) => Some(Rc::clone(&snapshot.repository)),
            FileTree::Disk => {
                let located = loader.repositories.try_locate(&new.path)?;
                located.map(|located| located.repository)
            }
            FileTree::Memory(_) => None,
        };
        if !new_repository.is_some_and(|new| Rc::ptr_eq(&new, &old.repository)) {
            return Ok(Self::Unknown);
        }

        let new = new.tree.snapshot();
        if old.diff(new)?.iter().any(ChangedPath::was_submodule) {
            return Ok(Self::Submodule);
        }
        old.changed_in(new).map(Self::Paths)
    }

    /// Whether `path` is known to be identical in both versions.
    pub(super) fn vouch_for(&self, path: &str) -> bool {
        matches!(self, Self::Paths(changed) if !changed.contains(path))
    }
}
