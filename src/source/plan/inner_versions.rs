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

use super::directories::entries::other_entries;
use super::directories::layout::{DeclaredTypes, Intent, Series, VersionEntry};
use super::job::{PlannedVersion, VersionRole, VersionSource};
use super::named_versions::{SchemaPaths, exclusions_within};
use crate::lang::{Language, is_schema};
use crate::model::{ErrorKind, InputError, Result};
use crate::source::arguments::Source;
use crate::source::context::LoadContext;
use crate::vfs::{FileTree, TreePath};

/// A version strictly below a directory, which may or may not list its files.
struct VersionBelow {
    tree: FileTree,
    /// Relative to the directory.
    name: PathBuf,
}

/// Sets [`PlannedVersion::inner_files`] for the `versions` of a job. Fails as [`files_to_omit`] does, except
/// for a history that is compared with its own versions.
pub(super) fn omit(context: &LoadContext<'_>, versions: &mut [PlannedVersion]) -> Result<()> {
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
        let is_proposed = outer.role == VersionRole::Proposed;
        let locations = directory.locations();
        for below in locations.iter().filter_map(|path| by_directory.get(path)) {
            match files_to_omit(context, directory, below) {
                Ok(mut files) => outer.inner_files.append(&mut files),
                Err(_) if is_proposed && is_history_of(context, directory, below)? => {}
                Err(error) => return Err(error),
            }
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
/// in `check . --against git:main:proto`, it is the earlier state of the sources.
fn files_to_omit(
    context: &LoadContext<'_>,
    outer: &TreePath,
    versions: &[VersionBelow],
) -> Result<BTreeSet<PathBuf>> {
    let Some(SchemaPaths { directory, files }) = SchemaPaths::list(context, outer) else {
        return Ok(BTreeSet::new());
    };
    let patterns_for = |name| context.exclusions().patterns_for_entry(&directory, name);
    let names = files.iter().flat_map(|file| file.strip_prefix(&directory));
    let listed: BTreeMap<&Path, _> = names.map(|name| (name, patterns_for(name))).collect();

    let mut omitted = Vec::new();
    let mut whole_patterns = BTreeSet::new();
    for VersionBelow { tree, name } in versions {
        let following = listed.range(name.as_path()..);
        let inside = following.take_while(|(file, _)| file.starts_with(name));
        let (names, patterns): (Vec<&Path>, Vec<_>) = inside.unzip();
        if patterns.iter().all(|of_file| !of_file.is_empty()) {
            // `--staged` lists no file of an untracked `history/v3`, but `history/` still covers it.
            let mut common = patterns_for(names.first().unwrap_or(&name.as_path()));
            common.retain(|pattern| patterns.iter().all(|of_file| of_file.contains(pattern)));
            whole_patterns.extend(common);
            omitted.extend(names);
        } else if *tree == outer.tree {
            return Err(overlap_error(context, outer, name));
        }
    }
    for (file, patterns) in listed {
        if patterns.iter().any(|index| whole_patterns.contains(index)) {
            omitted.push(file);
        }
    }

    let omitted: BTreeSet<_> = omitted.into_iter().map(Path::to_owned).collect();
    if omitted.len() == files.len() {
        let (origin, message) = (outer.origin(), "contains only excluded schema files");
        return Err(InputError::new(ErrorKind::NoSchema, &origin, message));
    }
    Ok(omitted)
}

/// Whether the proposed `directory` is the history that `versions` belong to, as in
/// `check history --against history/v1`. It is not if it also holds the sources, as `api/{current,v1,v2}` does.
fn is_history_of(
    context: &LoadContext<'_>,
    directory: &TreePath,
    versions: &[VersionBelow],
) -> Result<bool> {
    // `v1.proto` would be compared with itself, and a break in `v2.proto` would only warn.
    let is_proto_file = |inner: &VersionBelow| Language::Protobuf.owns(&inner.name);
    if versions.iter().any(is_proto_file) || context.inputs.proposed.iter().any(Source::is_tree) {
        return Ok(false);
    }

    let mut histories = Series::in_directory(context, directory, Intent::Named, |_| true)?;
    histories.retain(Series::is_history);
    let entries = histories.iter().flat_map(|history| &history.entries);
    let forms: Vec<_> = entries.flat_map(VersionEntry::forms).collect();
    let is_entry = |name: &Path| forms.iter().any(|form| name.starts_with(&form.label));
    if !versions.iter().all(|inner| is_entry(&inner.name)) {
        return Ok(false);
    }

    for other in other_entries(directory, forms.iter().map(|form| &form.place))? {
        let other = directory.tree.at(other.path);
        let types = DeclaredTypes::scan(context, &other)?;
        let is_included = exclusions_within(context, &other).is_none();
        if is_included && histories.iter().any(|history| history.overlaps(&types)) {
            return Ok(false);
        }
    }
    Ok(true)
}

/// The help suggests no pattern, because the parent of a version can also contain the sources.
fn overlap_error(context: &LoadContext<'_>, outer: &TreePath, name: &Path) -> InputError {
    let TreePath { tree, path } = outer;
    let inner = tree.editable(&path.strip_prefix(".").unwrap_or(path).join(name));
    let outer = tree.editable(path);
    let message = format!("`{outer}` contains `{inner}`, so those files would be in both versions");

    let remedy = if context.inputs.is_proposed_by_settings {
        "set `proposed` and `against` to separate directories"
    } else if is_schema(name) {
        "name one file on each side"
    } else {
        "name only the directory of the sources"
    };
    let help = format!("{remedy}, or `exclude` all saved versions by a path with a `/`");
    InputError::new(ErrorKind::InvalidInput, &outer, message).help(help)
}
