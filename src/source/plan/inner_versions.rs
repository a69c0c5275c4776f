//! Keeps one version from reading another as its own.
//!
//! A version is *inner* if the directory of another version in the same job lists its schema files, as `.`
//! lists those of `released` in `check . --against released`. A deleted service would then seem to have moved
//! to `released/`, and `--fix` would edit the release.
//!
//! Only the user can say which files are the sources: skipping `history/v2` would still leave `history/v1`
//! among them. So an overlap is an error until the user excludes the inner version. Its files are then left
//! out altogether, unlike other excluded files, to which a type can still move.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use super::git::moves::TypeFlow;
use super::inventory::layout::{DeclaredTypes, is_named_like_version};
use super::job::{ChangeScope, Job, PlannedVersion, VersionSource};
use super::named_versions::SchemaPaths;
use crate::lang::is_schema;
use crate::model::{ErrorKind, InputError, OldNew, Result};
use crate::source::arguments::Source;
use crate::source::context::LoadContext;
use crate::vfs::{FileTree, TreePath};

/// A version strictly below a directory, which may or may not list its files.
struct VersionBelow {
    tree: FileTree,
    /// Relative to the directory.
    name: PathBuf,
}

/// Sets [`PlannedVersion::files_of_other_versions`] in each of the `jobs`. Fails as [`files_to_omit`] does.
pub(super) fn omit(context: &LoadContext<'_>, jobs: &mut [Job]) -> Result<()> {
    // A revision without a path only yields an earlier state of the checked path.
    if Source::are_bare_revisions(&context.inputs.against) {
        return Ok(());
    }
    jobs.iter_mut()
        .try_for_each(|job| omit_in(context, &mut job.versions))
}

fn omit_in(context: &LoadContext<'_>, versions: &mut [PlannedVersion]) -> Result<()> {
    let by_directory = group_by_ancestor(versions);
    for outer in versions {
        // A deployment of `history/v2/order.proto` is compared with all of `history`, including `v2`.
        if outer.is_history_directory {
            continue;
        }
        let VersionSource::Directory(directory) = &outer.source else {
            continue;
        };
        let context = &context.for_version(outer.exclusions.as_ref());
        let locations = directory.locations();
        for below in locations.iter().filter_map(|path| by_directory.get(path)) {
            let files = files_to_omit(context, directory, below)?;
            outer.files_of_other_versions.extend(files);
        }
    }
    Ok(())
}

/// Maps the location of each directory to the versions below it, both as written and with symlinks resolved.
/// A descriptor set does not count, because a directory of sources never reads one.
fn group_by_ancestor(versions: &[PlannedVersion]) -> BTreeMap<PathBuf, Vec<VersionBelow>> {
    let mut by_directory: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for version in versions {
        let place = match &version.source {
            VersionSource::Directory(directory) => directory,
            VersionSource::File(file) if is_schema(&file.path) => file,
            _ => continue,
        };
        for location in place.locations() {
            for directory in location.ancestors().skip(1) {
                let tree = place.tree.clone();
                let name = location.iter().skip(directory.iter().count()).collect();
                let below = by_directory.entry(directory.to_owned()).or_default();
                below.push(VersionBelow { tree, name });
            }
        }
    }
    by_directory
}

/// Returns the files of the excluded `versions`, relative to `outer`, and the other files of each pattern
/// that excludes a whole version. With `history/`, naming `history/v2` thus also leaves out `history/v1`.
///
/// Fails if an inner version is not excluded, or if no file remains. A version from another tree is no error:
/// in `check . --against git:main:proto`, it is the earlier state of the sources, unless it [`hides_removal`].
fn files_to_omit(
    context: &LoadContext<'_>,
    outer: &TreePath,
    versions: &[VersionBelow],
) -> Result<BTreeSet<PathBuf>> {
    let Some(SchemaPaths { directory, files }) = SchemaPaths::list(context, outer) else {
        return Ok(BTreeSet::new());
    };
    let patterns_for = |name: &Path| context.exclusions().patterns_for_entry(&directory, name);
    let names = files.iter().flat_map(|file| file.strip_prefix(&directory));
    let listed: BTreeSet<&Path> = names.collect();

    let mut omitted = BTreeSet::new();
    let mut whole_patterns = BTreeSet::new();
    for VersionBelow { tree, name } in versions {
        let following = listed.range(name.as_path()..).copied();
        let inside: Vec<_> = following
            .take_while(|file| file.starts_with(name))
            .collect();
        if let Some(patterns) = covering_patterns(name, &inside, patterns_for) {
            whole_patterns.extend(patterns);
            omitted.extend(inside.into_iter().map(Path::to_owned));
        } else if *tree == outer.tree || hides_removal(context, outer, tree, name)? {
            return Err(overlap_error(context, outer, name));
        }
    }
    for file in listed {
        let is_whole = |pattern| whole_patterns.contains(&pattern);
        if !omitted.contains(file) && patterns_for(file).into_iter().any(is_whole) {
            omitted.insert(file.to_owned());
        }
    }

    if omitted.len() == files.len() {
        let (origin, message) = (outer.origin(), "contains only excluded schema files");
        return Err(InputError::new(ErrorKind::NoSchema, &origin, message));
    }
    Ok(omitted)
}

/// Whether the files around the version `name` have lost one of its types since the `earlier` commit. In
/// `check . --against git:main:released`, a service that was deleted from `proto/` would seem to be unchanged.
fn hides_removal(
    context: &LoadContext<'_>,
    outer: &TreePath,
    earlier: &FileTree,
    name: &Path,
) -> Result<bool> {
    let paths = OldNew {
        old: earlier.at(""),
        new: outer.clone(),
    };
    let Some(ChangeScope { diff, checked }) = ChangeScope::between(&paths)? else {
        return Ok(false);
    };
    let inner = checked.join(name);
    let is_around = |file: &Path| {
        is_schema(file)
            && file.starts_with(&checked)
            && !file.starts_with(&inner)
            && !context.exclusions().excludes_file(file, &checked)
    };
    let gone = TypeFlow::total(context, &diff, is_around)?.gone();
    if gone.is_empty() {
        return Ok(false);
    }
    let declared = DeclaredTypes::scan(context, &diff.roots.old.join(&inner))?;
    Ok(gone.iter().any(|name| declared.has_full_name(name)))
}

/// Returns the indices of the patterns that each exclude all `files` of a `version`, or `None` if a file is
/// not excluded. The list is empty if it takes several patterns to exclude them all.
fn covering_patterns(
    version: &Path,
    files: &[&Path],
    patterns_for: impl Fn(&Path) -> Vec<usize>,
) -> Option<Vec<usize>> {
    // `--staged` lists no file of an untracked `history/v3`, but `history/` still covers it.
    let mut common = patterns_for(files.first().unwrap_or(&version));
    for file in files {
        let patterns = patterns_for(file);
        if patterns.is_empty() {
            return None;
        }
        common.retain(|pattern| patterns.contains(pattern));
    }
    Some(common)
}

/// The help suggests no pattern, because the parent of a version can also contain the sources.
fn overlap_error(context: &LoadContext<'_>, outer: &TreePath, name: &Path) -> InputError {
    let TreePath { tree, path } = outer;
    let inner = tree.editable(&path.strip_prefix(".").unwrap_or(path).join(name));
    let outer = tree.editable(path);
    let message = format!("`{outer}` contains `{inner}`, so those files would be in both versions");

    let entry = Path::new(name.iter().next().unwrap_or_default());
    let remedy = if context.inputs.invocation.is_proposed_by_settings {
        "name one version on each side in `proposed` and `against`"
    } else if is_schema(name) || is_named_like_version(entry) {
        "name one version on each side"
    } else {
        "name only the directory of the sources"
    };
    let help = if context.exclusions().includes_named_directory() {
        "name one version on each side".to_owned()
    } else {
        format!("{remedy}, or `exclude` all saved versions by a path with a `/`")
    };
    InputError::new(ErrorKind::InvalidInput, &outer, message).help(help)
}
