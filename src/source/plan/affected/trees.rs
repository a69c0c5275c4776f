//! Finds the two directories of a check, if each of its sides is one.

use std::rc::Rc;

use foldhash::HashSet;

use crate::model::{OldNew, Result};
use crate::source::imports::LoadContext;
use crate::source::read::{directory, proposed};
use crate::source::request::Source;
use crate::source::tree::{ChangedPath, FileTree, TrackedPath, TreePath};

/// Returns the directories of both versions, or `None` if one is anything else, such as a file or a
/// list of versions.
pub(super) fn find(
    context: &LoadContext<'_>,
    proposed: &Source,
    existing: &Source,
) -> Result<Option<OldNew<TreePath>>> {
    let Some(new) = proposed_directory(context, proposed)? else {
        return Ok(None);
    };
    let Some(old) = existing_directory(context, proposed, existing)? else {
        return Ok(None);
    };

    if existing.may_list_versions() {
        let children = new.tree.list(&new.path)?;
        let names: Vec<String> = children.into_iter().map(|child| child.name).collect();
        if !directory::mirrors(&old.tree.list(&old.path)?, &names) {
            return Ok(None);
        }
    }
    Ok(Some(OldNew { old, new }))
}

fn proposed_directory(context: &LoadContext<'_>, source: &Source) -> Result<Option<TreePath>> {
    match proposed::locate(context, source)? {
        Some(place) => if_directory(place),
        None => Ok(None),
    }
}

/// Returns the directory that the existing `source` names. Returns `None` if it is no directory, or
/// a revision that is not exactly one commit.
fn existing_directory(
    context: &LoadContext<'_>,
    proposed: &Source,
    source: &Source,
) -> Result<Option<TreePath>> {
    let Source::Git { revision, path, .. } = source else {
        return proposed_directory(context, source);
    };

    let repositories = &context.repositories;
    let tracked = match path {
        Some(path) => TrackedPath::in_work_tree(path, Some(proposed), repositories)?,
        None => TrackedPath::find(proposed, repositories)?,
    };
    let snapshots = tracked.history(revision)?.snapshots;
    let [snapshot] = &snapshots[..] else {
        return Ok(None);
    };
    if proposed.path().is_some() {
        snapshot.prefetch();
    }

    // Without a path of its own, a revision follows the proposed directory to where it was.
    let path = match path {
        Some(_) => tracked.path,
        None => tracked.old_paths(&snapshots)?.remove(0),
    };
    let tree = FileTree::Git(snapshot.clone());
    if_directory(TreePath { tree, path })
}

/// Returns a place unless it has no directory.
fn if_directory(place: TreePath) -> Result<Option<TreePath>> {
    place.tree.refuse_escaping_links(&place.path)?;
    if !place.tree.is_dir(&place.path)? {
        return Ok(None);
    }
    Ok(Some(place))
}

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
    pub(super) fn new(context: &LoadContext<'_>, directories: &OldNew<TreePath>) -> Result<Self> {
        let OldNew { old, new } = directories;
        let Some(old) = old.tree.snapshot() else {
            return Ok(Self::Unknown);
        };
        let new_repository = match &new.tree {
            FileTree::Git(snapshot) => Some(Rc::clone(&snapshot.repository)),
            FileTree::Disk => {
                let located = context.repositories.try_locate(&new.path)?;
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
