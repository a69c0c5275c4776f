//! Holds the changed files of a job against those that loading has read.
//!
//! The two lists are made independently: one from the diff, and one from the listing and the selection of affected
//! files. So a file that the selection drops by mistake leaves the check undecided.

use std::path::Path;

use crate::history::{History, LoadedVersion};
use crate::lang::{LoadSelection, Schemas, is_schema};
use crate::model::{OldNew, Origin, with_slashes};
use crate::source::context::LoadContext;
use crate::source::plan::{ChangeScope, Job};
use crate::vfs::{FileChange, TreeDiff, origin_of};

/// Returns each changed schema in the directories that `job` compares, unless the last two
/// versions of `history` have it, or it is excluded or left to another job.
pub(super) fn find(
    context: &LoadContext<'_>,
    job: &Job,
    selection: OldNew<&LoadSelection>,
    history: &History,
) -> Vec<Origin> {
    let mut unread = Vec::new();
    let (Some(ChangeScope { diff, checked }), Some(directories), [.., old, new]) =
        (job.changes(), job.directories(), &history.versions[..])
    else {
        return unread;
    };

    // Git lists the files of a moved directory as added, although they are paired by name.
    let by_name = TreeDiff {
        roots: directories,
        ..diff.clone()
    };
    for (file, change) in diff.files.below(&checked) {
        let name = file.strip_prefix(&checked).unwrap_or(file);
        let (version, omitted) = match change {
            FileChange::Deleted => (old, &selection.old.omitted),
            FileChange::Added | FileChange::Edited => (new, &selection.new.omitted),
        };
        let is_settled = !(is_schema(file)
            || job.avro_in_json.contains(&diff.roots.new.join(file)))
            || has_read(version, name)
            || omitted.contains(name)
            || job
                .versions
                .iter()
                .any(|version| version.files_of_other_versions.contains(name))
            || is_symlink(&diff, file)
            || diff.files.is_mirrored(file)
            || context.exclusions().excludes_file(file, &checked)
            || !by_name.differs(name);
        if !is_settled {
            let location = diff.roots.new.join(file).location();
            unread.push(origin_of(&location));
        }
    }
    unread
}

fn has_read(version: &LoadedVersion, name: &Path) -> bool {
    let mut sets = version.schemas().into_iter().flat_map(Schemas::contents);
    sets.any(|set| set.has_file(&with_slashes(name)))
}

/// Whether either version of `file` is a symlink, which [`links`](super::links) accounts for.
/// After an error, the file stays unread, and so undecided.
fn is_symlink(diff: &TreeDiff, file: &Path) -> bool {
    let sides = [&diff.roots.old, &diff.roots.new].map(|root| root.join(file));
    sides
        .iter()
        .any(|side| side.tree.is_symlink(&side.path) == Ok(true))
}
