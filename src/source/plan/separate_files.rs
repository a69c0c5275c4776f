//! Finds the changed files below a checked directory that are a version by themselves.
//!
//! A directory is read as a collection of sources. That leaves out the [upload files](super::uploads) of Pulsar, and
//! descriptor sets. So each of those that changes needs a job of its own.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::job::{ChangeScope, Job, PlannedVersion};
use super::uploads::is_upload_at;
use crate::history::LoadedVersion;
use crate::model::{OldNew, is_test_or_third_party, with_slashes};
use crate::source::arguments::is_set_name;
use crate::source::context::LoadContext;
use crate::source::formats::Reader;
use crate::vfs::{FileChange, TreeDiff, TreePath};

/// The files that have changed, and that the job of their directory does not read.
#[derive(Default)]
pub(super) struct SeparateFiles {
    pub(super) paths: Vec<PathBuf>,
    /// Whether nothing else has changed, so that the directory needs no job.
    pub(super) are_all_changes: bool,
}

/// Finds those in the directory of the `whole` job, unless one of the `others` has them as a version.
pub(super) fn find(context: &LoadContext<'_>, whole: &Job, others: &[Job]) -> SeparateFiles {
    let Some(scope) = whole.proposed().and_then(|new| new.changes.as_ref()) else {
        return SeparateFiles::default();
    };
    let ChangeScope { diff, checked } = scope;
    let versions = others.iter().flat_map(|job| &job.versions);
    let places = versions.filter_map(|version| version.source.place());

    let mut paths = Vec::new();
    let mut names = BTreeSet::new();
    for (path, change) in diff.files.below(checked) {
        let name = path.strip_prefix(checked).unwrap_or(path);
        let file = diff.roots.new.join(path);
        if path != checked
            && !is_test_or_third_party(&with_slashes(name), "")
            && !context.exclusions().excludes_file(path, checked)
            && (is_upload_at(&file) || is_set_without_sources(context, diff, path, change))
            && diff.differs(path)
            && !places
                .clone()
                .any(|place| place.location() == file.location())
        {
            paths.push(file.path);
            names.insert(name.to_owned());
        }
    }
    // With several baseline commits, the diff starts at the latest one.
    let are_all_changes =
        !paths.is_empty() && whole.versions.len() <= 2 && !scope.has_changes_besides(&names);
    SeparateFiles {
        paths,
        are_all_changes,
    }
}

/// Whether the changed file at `path` is a descriptor set, and the only record of a schema.
///
/// Most committed sets are built from sources in the same repository, for reflection or as a saved baseline. Comparing
/// those would repeat the findings of the sources, and add the changes of every library in the set.
pub(super) fn is_set_without_sources(
    context: &LoadContext<'_>,
    diff: &TreeDiff,
    path: &Path,
    change: FileChange,
) -> bool {
    match change {
        _ if !is_set_name(path) => false,
        // A new set has no earlier version, unless it has moved.
        FileChange::Added if changed_sets(diff, FileChange::Deleted).next().is_none() => false,
        FileChange::Added | FileChange::Edited => {
            let top = &diff.roots.new;
            let names = top_files(context, &top.join(path));
            names.iter().any(|name| !has_source(top, name))
        }
        FileChange::Deleted => was_last_record(context, diff, path),
    }
}

/// Whether the deleted set at `path` had a schema that is now gone. It lives on if the set has moved, or was the
/// oldest version of a history.
fn was_last_record(context: &LoadContext<'_>, diff: &TreeDiff, path: &Path) -> bool {
    let OldNew { old, new } = &diff.roots;
    let mut lost = top_files(context, &old.join(path));
    lost.retain(|name| !has_source(old, name) && !has_source(new, name));
    if lost.is_empty() {
        return false;
    }

    let directory = new.join(path.with_file_name(""));
    let mut others =
        Vec::from_iter(changed_sets(diff, FileChange::Added).map(|file| new.join(file)));
    for child in new.tree.list(&directory.path).unwrap_or_default() {
        if is_set_name(&child.path) {
            others.push(new.tree.at(child.path));
        }
    }
    others
        .iter()
        .all(|other| top_files(context, other).is_disjoint(&lost))
}

fn changed_sets(diff: &TreeDiff, wanted: FileChange) -> impl Iterator<Item = &Path> {
    let files = diff.files.all();
    files.filter_map(move |(file, change)| (change == wanted && is_set_name(file)).then_some(file))
}

/// Returns the files of the set at `place` that no other one imports. The rest can be libraries that the build
/// downloads. Empty if the file is no set: many other formats use `.bin` and `.pb`, too.
fn top_files(context: &LoadContext<'_>, place: &TreePath) -> BTreeSet<Arc<str>> {
    let version = PlannedVersion::at(place, None).version;
    let history = Reader::new(context, place.tree.clone(), None, None).file(&place.path, &version);
    let versions = history.iter().flat_map(|history| &history.versions);

    let mut names = BTreeSet::new();
    for set in versions.filter_map(LoadedVersion::protobuf_files) {
        let files = set.own_files().iter().map(|id| &set.pool()[*id]);
        names.extend(files.clone().map(|file| Arc::clone(&file.name)));
        for import in files.flat_map(|file| &file.imports) {
            names.remove(&import.path);
        }
    }
    names
}

fn has_source(top: &TreePath, name: &str) -> bool {
    let index = top.tree.index(&top.path);
    index.is_ok_and(|index| index.files.matches(name).next().is_some())
}
