//! Asks git which files may differ, so that the others are read only once.

use std::rc::Rc;

use foldhash::HashSet;

use crate::lang::loader::Loader;
use crate::model::{OldNew, Result};
use crate::vfs::{ChangedPath, FileTree, TreePath};

/// What git knows about the differences between two directories.
pub(super) enum GitChanges {
    /// Nothing, because they are not two states of one repository.
    Unknown,
    /// Only these paths may differ. They start at the top of the repository.
    Paths(HashSet<String>),
    /// A submodule has changed. Whether that matters depends on the imports of all files.
    Submodule,
}

impl GitChanges {
    /// Asks git, if the old directory is in a commit or the index, and the new one is in the same
    /// repository.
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

    /// Whether a path is known to have the same text in both versions.
    pub(super) fn vouch_for(&self, path: &str) -> bool {
        matches!(self, Self::Paths(changed) if !changed.contains(path))
    }
}
