//! Compares two states of a repository as its build sees them.
//!
//! That is git's diff, except that a module which buf [replaces with a copy](super::buf::switched_files) has moved.

use std::sync::Arc;

use super::buf::switched_files;
use super::git::Snapshot;
use super::tree::{TrackedPath, TreeDiff, TreePath};
use crate::model::{OldNew, Result};

impl TrackedPath {
    /// Compares the whole repository with `old`.
    pub fn diff_since(&self, old: &Snapshot) -> Result<TreeDiff> {
        let mut diff = self.files_changed_since(old)?;
        let indexes = OldNew {
            old: &*self.in_snapshot(old).index()?.files,
            new: &*self.index()?.files,
        };
        let switched = switched_files(&diff, indexes);
        if !switched.old.is_empty() {
            diff.files = Arc::new(diff.files.with_switched(switched));
        }
        Ok(diff)
    }
}

impl TreeDiff {
    /// Compares the whole repository, if both paths are in the same repository, and the old path is in a
    /// commit or the git index.
    pub fn of_repository(paths: &OldNew<TreePath>) -> Result<Option<Self>> {
        if let Some(old) = paths.old.tree.snapshot()
            && let Some(new) = paths.new.tree.track(&paths.new.path)?
            && Arc::ptr_eq(&old.repository, &new.repository)
        {
            return new.diff_since(old).map(Some);
        }
        Ok(None)
    }
}
