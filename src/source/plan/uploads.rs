//! Finds the changed files for `pulsar-admin schemas upload` below a checked directory.
//!
//! Such a file wraps the schema of one topic in JSON. A directory is read as a collection of types, in which an
//! upload is at best a reference to a type called `AVRO`. So each needs a job of its own.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use serde_json::Value;

use super::job::{ChangeScope, Job};
use crate::model::{is_test_or_third_party, with_slashes};
use crate::registry::pulsar::envelope::to_utf8;
use crate::source::context::LoadContext;
use crate::source::formats::is_upload;
use crate::vfs::{FileChange, MaxSize, TreeDiff, TreePath, is_file_of_type};

pub(super) fn may_be_upload(file: &Path) -> bool {
    is_file_of_type(file, ".json") || is_file_of_type(file, ".avsc")
}

/// An unreadable file does not count, because a partial clone lacks many unrelated `.json` files. Neither does a
/// `schema` that is no string, as in many a configuration with `"type": "JSON"`.
pub(super) fn is_upload_at(file: &TreePath) -> bool {
    let has_text = |text: &[u8]| {
        serde_json::from_slice::<Value>(&to_utf8(text)).is_ok_and(|json| json["schema"].is_string())
    };
    may_be_upload(&file.path)
        && file
            .read(MaxSize::default())
            .is_ok_and(|text| is_upload(&text) && has_text(&text))
}

/// Returns the path that the upload at `old` has after the change. It can have moved with an edit, which git does not
/// recognize as a rename, because the whole schema is on one line.
pub(super) fn successor<'d>(diff: &'d TreeDiff, old: &'d Path) -> Option<&'d Path> {
    if !diff.files.is_deleted(old) {
        return Some(old);
    }
    let added = diff.files.all().filter(|&(path, change)| {
        change == FileChange::Added && path.file_name() == old.file_name()
    });
    added
        .map(|(path, _)| path)
        .find(|path| is_upload_at(&diff.roots.new.join(path)))
}

/// The uploads that a change adds or edits.
#[derive(Default)]
pub(super) struct ChangedUploads {
    pub(super) paths: Vec<PathBuf>,
    /// Whether nothing else has changed, so that the directory needs no job.
    pub(super) are_all_changes: bool,
}

/// Finds those in the directory of the `whole` job, unless one of the `others` has them as a version.
pub(super) fn changed(context: &LoadContext<'_>, whole: &Job, others: &[Job]) -> ChangedUploads {
    let Some(scope) = whole.proposed().and_then(|new| new.changes.as_ref()) else {
        return ChangedUploads::default();
    };
    let ChangeScope { diff, checked } = scope;
    let versions = others.iter().flat_map(|job| &job.versions);
    let places = versions.filter_map(|version| version.source.place());

    let mut paths = Vec::new();
    let mut names = BTreeSet::new();
    for (path, change) in diff.files.below(checked) {
        let name = path.strip_prefix(checked).unwrap_or(path);
        let file = diff.roots.new.join(path);
        if change != FileChange::Deleted
            && path != checked
            && is_upload_at(&file)
            && diff.differs(path)
            && !is_test_or_third_party(&with_slashes(name), "")
            && !context.exclusions().excludes_file(path, checked)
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
    ChangedUploads {
        paths,
        are_all_changes,
    }
}
