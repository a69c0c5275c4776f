//! Prepares a job for a change of `buf.lock`, or of a copy of a dependency.
//!
//! Each version resolves its imports alone. But only two versions together show that a dependency was updated, or has
//! replaced a vendored library. The job is then loaded a second time.

use itertools::Itertools;

use crate::history::{History, LoadedVersion};
use crate::lang::protobuf::FileSet;
use crate::lang::{DependencyHints, Import, Language};
use crate::model::{OldNew, Origin};
use crate::source::context::LoadContext;
use crate::source::plan::{ChangeScope, Job, VersionSource};
use crate::vfs::buf::ModuleCache;
use crate::vfs::{FileChange, TreePath, is_lock};

pub(super) fn hints(history: &History) -> DependencyHints {
    let mut hints = DependencyHints::default();
    let versions = history.full_versions().iter();
    for (old, new) in versions
        .filter_map(LoadedVersion::protobuf_files)
        .tuple_windows()
    {
        FileSet::add_dependency_hints(OldNew { old, new }, &mut hints);
    }
    hints
}

/// Returns a file of the repository that may have changed, and matches an import which `history` took from buf's cache.
/// Programs that are built without buf use such a copy, as in `third_party/`.
pub(super) fn changed_copy(
    context: &LoadContext<'_>,
    job: &Job,
    history: &History,
) -> Option<Origin> {
    let cache = ModuleCache::locate(&context.inputs.environment)?;
    let cache = context.workspace().disk().absolute(&cache.top);
    let mut resolutions = history.versions.last()?.resolutions();
    resolutions.retain(|each| {
        each.file
            .as_ref()
            .is_some_and(|file| file.starts_with(&cache))
    });
    if resolutions.is_empty() {
        return None;
    }

    let proposed = job.proposed()?;
    let TreePath { tree, path } = proposed.source.place()?;
    let (index, saved) = (tree.track(path).ok()??.index().ok()?, job.saved_versions());
    let is_changed = |file: &&str| {
        if let Some(ChangeScope { diff, .. }) = &proposed.changes {
            let mut changes = diff.differing_below(file.as_ref());
            return changes.any(|(_, change)| change == FileChange::Edited);
        }
        // Nothing says what the copy was like when a baseline was saved.
        let location = index.top.join(file).location();
        !saved
            .iter()
            .any(|saved| location.starts_with(&saved.location))
    };
    let copy = resolutions.iter().find_map(|each| match &each.import {
        Import::Path(import) => index.files.matches(import).find(is_changed),
        Import::Type(_) => None,
    })?;
    Some(index.top.join(copy).origin())
}

/// Returns `job` with a directory in place of an empty proposed version, if a lock changed too. The deleted files may
/// have moved to a dependency, and an empty version has none.
pub(super) fn reopen_deleted_module(job: &Job) -> Option<Job> {
    let proposed = job.proposed()?;
    let (VersionSource::Emptied(place), Some(ChangeScope { diff, checked })) =
        (&proposed.source, &proposed.changes)
    else {
        return None;
    };
    let mut deleted = diff.files.below(checked).map(|(file, _)| file);
    let source = deleted.find(|file| Language::Protobuf.owns(file) && file != checked)?;
    diff.files.all().find(|(file, _)| is_lock(file))?;

    let mut job = job.clone();
    // A directory without files is only loaded in the languages of its move candidates.
    job.move_candidates.push(source.to_owned());
    job.versions.last_mut()?.source = VersionSource::Directory(place.clone());
    Some(job)
}
