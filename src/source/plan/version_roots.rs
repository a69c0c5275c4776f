//! Gives the versions at different paths each a [`VersionRoot`].
//!
//! A commit has its own copy of a tracked `-I` directory, but a directory on disk does not. Without roots,
//! `check new/a.proto --against old/a.proto -I new` would read the imports of both versions from `new`,
//! and miss a break in one of them.

use std::iter::zip;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use itertools::Itertools;

use super::job::{Job, PlannedVersion, VersionSource};
use crate::history::FormerState;
use crate::lang::{ImportPathOwner, VersionRoot, is_schema};
use crate::model::Exclusions;
use crate::source::arguments::Inputs;
use crate::vfs::{TreePath, path_below};

/// Sets the roots of a job's versions, including its former state, unless all would be the same.
pub(super) fn assign(job: &mut Job, inputs: &Inputs, exclusions: &Exclusions) {
    let import_paths = &inputs.proto_paths;
    // A descriptor set has its own imports, so even a single directory must not take them from today's `-I`.
    let is_set_proposed = job
        .proposed()
        .is_some_and(|proposed| match &proposed.source {
            VersionSource::File(file) => !is_schema(&file.path),
            source => *source == VersionSource::Stdin,
        });
    let former = match &mut job.former_state {
        Some(FormerState::Unedited(version) | FormerState::Predecessor(version)) => Some(version),
        Some(FormerState::Baseline(_)) | None => None,
    };
    let all = job.versions.iter_mut().chain(former);
    let (versions, directories): (Vec<_>, Vec<_>) = all
        .filter_map(|version| source_directory(version).map(|directory| (version, directory)))
        .unzip();
    if directories.iter().map(TreePath::location).all_equal() && !is_set_proposed {
        return;
    }

    let roots = choose_roots(&versions, directories);
    let locations: Arc<[_]> = roots.iter().map(TreePath::location).collect();
    let enclosing = import_paths
        .iter()
        .map(|path| innermost(&locations, path))
        .collect_vec();
    let above_project = roots.iter().find_map(|root| way_to_project(root, inputs));
    let has_repository = roots.iter().any(is_in_git);
    for (version, root) in versions.into_iter().zip(&roots) {
        if let Some(directory) = &above_project {
            let current = version.exclusions.as_deref().unwrap_or(exclusions);
            version.exclusions = Some(Arc::new(current.only_below(directory)));
        }
        let location = root.location();
        let owners = zip(import_paths, &enclosing)
            .map(|(path, &enclosing)| owner_of(path, enclosing, version, &location))
            .collect_vec();
        version.root = Some(VersionRoot {
            is_searched: !has_repository || !is_file_in(version, root),
            path: root.path.clone(),
            import_path_owners: owners,
            compared: Arc::clone(&locations),
        });
    }
}

/// Returns the path from `root` down to the project, if that is outside git. In
/// `check proto --against ../../../old/internal/api/proto`, it is `internal/api`, and `internal/` must not exclude it.
fn way_to_project(root: &TreePath, inputs: &Inputs) -> Option<PathBuf> {
    let path = path_below(&root.location(), &inputs.project_directory)?;
    (!is_in_git(root) && !path.as_os_str().is_empty()).then_some(path)
}

fn is_in_git(place: &TreePath) -> bool {
    place.tree.root_around(&place.path).is_some()
}

/// Whether `version` is a single file directly in `directory`.
fn is_file_in(version: &PlannedVersion, directory: &TreePath) -> bool {
    matches!(version.source, VersionSource::File(_))
        && source_directory(version).as_ref() == Some(directory)
}

/// Returns the roots of `versions`, given their source `directories`. In a history, these are the roots.
fn choose_roots(versions: &[&mut PlannedVersion], mut directories: Vec<TreePath>) -> Vec<TreePath> {
    if versions.len() == 1 || versions.iter().any(|version| version.is_history_directory) {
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
        VersionSource::File(TreePath { tree, path }) if is_schema(path) => (tree, path.parent()?),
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
