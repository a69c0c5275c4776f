//! Finds the files that a team sends to its registry: to `pulsar-admin schemas upload`, or as the body of a request to
//! Confluent's API.
//!
//! Such a file wraps the schema of one topic or subject in JSON. A directory is read as a collection of types, in which an
//! upload is at best a reference to a type called `AVRO`. So each needs a job of its own.

use std::path::Path;

use serde_json::Value;

use crate::model::extensions;
use crate::registry::pulsar::envelope::to_utf8;
use crate::source::formats::is_request;
use crate::vfs::{FileChange, MaxSize, TreeDiff, TreePath, is_file_of_type};

pub fn may_be_upload(file: &Path) -> bool {
    is_file_of_type(file, ".json") || is_file_of_type(file, extensions::AVRO_SCHEMA)
}

/// An unreadable file does not count, because a partial clone lacks many unrelated `.json` files.
pub fn is_upload_at(file: &TreePath) -> bool {
    may_be_upload(&file.path)
        && file
            .read(MaxSize::default())
            .is_ok_and(|text| is_request(&text))
}

/// Whether a request to Confluent's API takes types from other subjects. Only the registry has those, so such a file
/// cannot be compared.
pub fn has_references(file: &TreePath) -> bool {
    let lists_any = |text: &[u8]| {
        serde_json::from_slice::<Value>(&to_utf8(text))
            .is_ok_and(|json| json["references"][0].is_object())
    };
    file.read(MaxSize::default())
        .is_ok_and(|text| lists_any(&text))
}

/// Returns the path that the upload at `old` has after the change. It can have moved with an edit, which git does not
/// recognize as a rename, because the whole schema is on one line.
pub fn successor<'d>(diff: &'d TreeDiff, old: &'d Path) -> Option<&'d Path> {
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
