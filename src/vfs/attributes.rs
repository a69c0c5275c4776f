//! Keeps `.gitattributes` from hiding a change.
//!
//! Two attributes make git rewrite a file as it checks it out, without any configuration: `ident`
//! replaces everything between `$Id:` and `$`, and `working-tree-encoding` can turn one character
//! into another. The file on disk can then look like the baseline, although the commit differs.

use std::path::Path;

use memchr::memmem;

use super::disk;
use super::git::{Repositories, Snapshot};
use super::max_size::MaxSize;
use crate::model::{ErrorKind, InputError, Result};

const ENCODING: &str = "working-tree-encoding";

/// Whether the `.gitattributes` file in `directory` may rewrite files. This is a text search that avoids
/// running git, so it can have false positives.
pub(super) fn may_rewrite_files(directory: &Path) -> Result<bool> {
    let path = directory.join(".gitattributes");
    match disk::file_type(&path)? {
        Some(file_type) if file_type.is_file() => {}
        // During a checkout, git reads the text of a symlink as attributes, so assume that anything but a
        // regular file rewrites files.
        other => return Ok(other.is_some()),
    }

    // `.gitattributes` can rewrite itself, and so hide its attributes from the search. Invalid UTF-8, NUL
    // bytes and `$Id` are signs of that.
    let Ok(text) = String::from_utf8(disk::read(&path, MaxSize::default())?) else {
        return Ok(true);
    };
    Ok(["ident", "$Id", ENCODING, "\0"]
        .iter()
        .any(|word| text.contains(word)))
}

/// Returns the staged contents of a file if only `ident` can have changed them, and otherwise the contents
/// `on_disk`. Fails if the file differs from its staged version, and has a `working-tree-encoding` other than
/// UTF-8.
pub(super) fn undo_rewrites(
    repositories: &Repositories,
    path: &Path,
    on_disk: Vec<u8>,
    max_size: MaxSize,
) -> Result<Vec<u8>> {
    let Some(located) = repositories.try_locate(path)? else {
        return Ok(on_disk);
    };
    let index = Snapshot::of_index(&located.repository)?;
    let staged = match index.read(&located.path, max_size) {
        Ok(staged) => staged,
        // The file is untracked or has conflicts.
        Err(error) if matches!(error.kind, ErrorKind::NotFound | ErrorKind::Unreadable) => {
            return Ok(on_disk);
        }
        Err(error) => return Err(error),
    };

    if normalize(&staged) == normalize(&on_disk) {
        // The file is unedited, but `ident` may have replaced the text after `$Id:` on disk.
        let has_lost_text = memmem::find(&staged, b"$Id:").is_some();
        return Ok(if has_lost_text { staged } else { on_disk });
    }
    match located
        .repository
        .staged_attribute(&located.path, ENCODING)?
    {
        Some(encoding) if !encoding.eq_ignore_ascii_case("UTF-8") => {
            let message = format!(
                "`.gitattributes` converts this file to {encoding}, which can hide changes"
            );
            let error = InputError::new(
                ErrorKind::Unreadable,
                &located.repository.origin_on_disk(&located.path),
                message,
            );
            Err(error.help("check the committed text with `protoward check git:HEAD`"))
        }
        _ => Ok(on_disk),
    }
}

/// Removes carriage returns, and collapses each `$Id:…$` to `$Id$`.
fn normalize(text: &[u8]) -> Vec<u8> {
    let mut normalized = Vec::with_capacity(text.len());
    for line in text.split_inclusive(|byte| *byte == b'\n') {
        for (index, part) in line.split_inclusive(|byte| *byte == b'$').enumerate() {
            if index > 0 && part.starts_with(b"Id:") && part.ends_with(b"$") {
                normalized.extend(b"Id$");
            } else {
                normalized.extend(part.iter().filter(|byte| **byte != b'\r'));
            }
        }
    }
    normalized
}
