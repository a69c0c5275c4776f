//! Prepares a job for a change of `buf.lock`.
//!
//! Each version resolves its imports alone. But only two versions together show that a dependency was updated, or has
//! replaced a vendored library. The job is then loaded a second time.

use itertools::Itertools;

use crate::history::{History, LoadedVersion};
use crate::lang::protobuf::FileSet;
use crate::lang::{DependencyHints, Language};
use crate::model::OldNew;
use crate::source::plan::{ChangeScope, Job, VersionSource};
use crate::vfs::buf::LOCK_FILE;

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
    diff.files
        .all()
        .find(|(file, _)| file.ends_with(LOCK_FILE))?;

    let mut job = job.clone();
    // A directory without files is only loaded in the languages of its move candidates.
    job.move_candidates.push(source.to_owned());
    job.versions.last_mut()?.source = VersionSource::Directory(place.clone());
    Some(job)
}
