//! Gives the Protobuf versions at different paths each a [`VersionRoot`].
//!
//! A commit has its own copy of a tracked `-I` directory, but a directory on disk does not. Without roots,
//! `check new/a.proto --against old/a.proto -I new` would read the imports of both versions from `new`,
//! and miss a break in one of them.

use std::iter::zip;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use itertools::Itertools;

use super::directories::layout::series_names;
use super::job::{Job, PlannedVersion, VersionSource};
use crate::history::FormerState;
use crate::lang::{ImportPathOwner, Language, VersionRoot};
use crate::vfs::{TreePath, path_below};

/// Sets the roots of a job's versions, including its former state, unless all would be the same.
pub(super) fn assign(job: &mut Job, import_paths: &[PathBuf]) {
    let Some(last) = job.versions.last().cloned() else {
        return;
    };
    let former = match &mut job.former_state {
        Some(FormerState::Unedited(version) | FormerState::Predecessor(version)) => Some(version),
        Some(FormerState::Baseline(_)) | None => None,
    };
    let all = job.versions.iter_mut().chain(former);
    let (versions, directories): (Vec<_>, Vec<_>) = all
        .filter_map(|version| source_directory(version).map(|directory| (version, directory)))
        .unzip();
    if directories.iter().map(TreePath::location).all_equal() {
        return;
    }

    let roots = choose_roots(&versions, directories);
    let locations: Arc<[_]> = roots.iter().map(TreePath::location).collect();
    let enclosing = import_paths
        .iter()
        .map(|path| innermost(&locations, path))
        .collect_vec();
    for (index, (version, root)) in versions.into_iter().zip(&roots).enumerate() {
        let location = root.location();
        let owners = zip(import_paths, &enclosing)
            .map(|(path, &enclosing)| owner_of(path, enclosing, version, &location))
            .collect_vec();
        let is_last = last.version == version.version;
        let earlier = if is_last { &roots[..index] } else { &[] };

        // The note on live imports asks for copies, so the version must be able to use them. The entry of a
        // history can, once it is a directory.
        let is_in_history = job.ordered_by.is_some();
        let live_directory = if is_in_history || !is_shadowed(&location, import_paths, &owners) {
            live_directory(version, &last)
        } else {
            None
        };
        version.root = Some(VersionRoot {
            path: root.path.clone(),
            import_path_owners: owners,
            compared: Arc::clone(&locations),
            earlier: earlier.iter().flat_map(TreePath::locations).collect(),
            live_directory,
        });
    }
}

/// Whether an `-I` directory around `root` takes precedence over the copies in `root`. In
/// `check proto --against released -I .`, both versions read `proto/heat.proto` for that import, even if
/// `released/proto/heat.proto` exists.
fn is_shadowed(root: &Path, import_paths: &[PathBuf], owners: &[ImportPathOwner]) -> bool {
    zip(import_paths, owners).any(|(path, owner)| {
        *owner == ImportPathOwner::ThisVersion && path_below(path, root).is_some()
    })
}

/// Returns the [`VersionRoot::live_directory`] of `version`, which is `None` for the `last` one itself.
///
/// A commit imports its own files. `history/v2/` is not live beside `history/v1/`, whether or not the user names
/// the history: two saved versions can share a file on purpose.
fn live_directory(version: &PlannedVersion, last: &PlannedVersion) -> Option<PathBuf> {
    let (old, new) = (version.source.place()?, last.source.place()?);
    let is_last_saved =
        last.is_history_directory || series_names(&[&old.location(), &new.location()]).is_some();
    if old == new || !old.tree.is_disk_or_index() || is_last_saved {
        return None;
    }
    source_directory(last)?.locations().pop()
}

/// Returns the roots of `versions`, given their source `directories`. In a history, these are the roots.
fn choose_roots(versions: &[&mut PlannedVersion], mut directories: Vec<TreePath>) -> Vec<TreePath> {
    if versions.iter().any(|version| version.is_history_directory) {
        return directories;
    }
    while let Some(parents) = without_shared_name(&directories) {
        directories = parents;
    }
    directories
}

/// Classifies an `-I` directory for the `version` at `root`. `enclosing` is the innermost root of any version
/// that contains the directory.
fn owner_of(
    import_path: &Path,
    enclosing: Option<&Path>,
    version: &PlannedVersion,
    root: &Path,
) -> ImportPathOwner {
    match enclosing {
        Some(enclosing) if enclosing == root => ImportPathOwner::ThisVersion,
        Some(enclosing) => ImportPathOwner::OtherVersion(enclosing.to_owned()),
        // With `-I .`, a history inside the repository must still import its own files.
        None if version.is_history_directory => ImportPathOwner::Nobody,
        None if path_below(import_path, root).is_some() => ImportPathOwner::ThisVersion,
        None => ImportPathOwner::Nobody,
    }
}

/// Returns the directory with the sources of a version, as an [absolute](crate::vfs::FileTree::absolute)
/// path. Returns `None` for other inputs, and for a revision, which has its own copy of the whole repository.
fn source_directory(version: &PlannedVersion) -> Option<TreePath> {
    let (tree, directory) = match &version.source {
        VersionSource::Directory(TreePath { tree, path }) => (tree, &**path),
        VersionSource::File(TreePath { tree, path }) if Language::Protobuf.owns(path) => {
            (tree, path.parent()?)
        }
        _ => return None,
    };
    let has_root = version.is_history_directory || tree.is_disk_or_index();
    has_root.then(|| tree.at(tree.absolute(directory)))
}

/// Drops the last component if all `directories` share it: `proto/shop` and `released/shop` become `proto` and
/// `released`. Returns `None` if one is the top of a repository, which imports must not leave, or would become `/`.
fn without_shared_name(directories: &[TreePath]) -> Option<Vec<TreePath>> {
    let name = directories.first()?.path.file_name();
    let mut parents = Vec::new();
    for TreePath { tree, path } in directories {
        let parent = path.parent()?;
        let is_top = tree.root_around(path).as_ref() == Some(path);
        let is_file_system_root = parent.has_root() && parent.parent().is_none();
        if path.file_name() != name || is_top || is_file_system_root {
            return None;
        }
        parents.push(tree.at(parent));
    }
    Some(parents)
}

/// Returns the innermost of the `directories` that contains `path`.
fn innermost<'d>(directories: &'d [PathBuf], path: &Path) -> Option<&'d Path> {
    let depths = directories.iter().filter_map(|directory| {
        let depth = path_below(directory, path)?.components().count();
        Some((depth, &**directory))
    });
    Some(depths.min()?.1)
}
