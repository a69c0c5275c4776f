//! Detects checks that compare one directory with another.

use crate::model::{OldNew, Result};
use crate::source::context::LoadContext;
use crate::source::read::{directory, proposed};
use crate::source::request::Source;
use crate::source::tracked::TrackedPath;
use crate::vfs::{FileTree, TreePath};

/// Returns the old and new directories, or `None` if either side is something else, such as a file
/// or a list of versions.
pub fn compared_directories(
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

/// Resolves the existing `source` to a directory. Returns `None` if it is not a directory or its
/// revision is not a single commit.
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

    // If `git:REF` has no path, follow renames to find where the proposed directory was in that
    // commit.
    let path = match path {
        Some(_) => tracked.path,
        None => tracked.old_paths(&snapshots)?.remove(0),
    };
    let tree = FileTree::Git(snapshot.clone());
    if_directory(TreePath { tree, path })
}

fn if_directory(place: TreePath) -> Result<Option<TreePath>> {
    place.tree.reject_escaping_symlinks(&place.path)?;
    if !place.tree.is_dir(&place.path)? {
        return Ok(None);
    }
    Ok(Some(place))
}
