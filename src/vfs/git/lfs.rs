//! Reads the file that a [pointer] of Git LFS stands for.
//!
//! Commits and the index only hold the pointer. The contents are in a store beside git's objects, if they were added
//! or pulled in this clone. Nothing is downloaded.
//!
//! [pointer]: https://github.com/git-lfs/git-lfs/blob/main/docs/spec.md#the-pointer

use super::repository::Repository;
use crate::model::{ErrorKind, InputError, Origin, Result};
use crate::vfs::disk;
use crate::vfs::max_size::MaxSize;

pub fn is_lfs_pointer(bytes: &[u8]) -> bool {
    bytes.starts_with(b"version https://git-lfs.github.com/spec/")
}

/// Returns the error for a `file` whose `bytes` are a pointer. For a source, it takes the place of the syntax errors,
/// and has their `kind`.
pub fn lfs_pointer_error(bytes: &[u8], file: &Origin, kind: ErrorKind) -> Option<InputError> {
    if !is_lfs_pointer(bytes) {
        return None;
    }
    let help = match kind {
        _ if !file.is_in_git() => "download the file with `git lfs pull`",
        ErrorKind::InvalidSchema => "download the contents with `git lfs fetch --all`",
        _ => "download the contents with `git lfs fetch --all`, or compare with the sources",
    };
    let error = InputError::new(kind, file, "this is a Git LFS pointer, not the file itself");
    Some(InputError {
        is_lfs_pointer: true,
        ..error.help(help)
    })
}

/// Returns the SHA-256 in a pointer. It becomes part of a path, so it must be nothing else.
fn object_id(bytes: &[u8]) -> Option<&str> {
    if !is_lfs_pointer(bytes) {
        return None;
    }
    let mut lines = str::from_utf8(bytes).ok()?.lines();
    let id = lines.find_map(|line| line.strip_prefix("oid sha256:"))?;
    (id.len() == 64 && id.bytes().all(|byte| byte.is_ascii_hexdigit())).then_some(id)
}

impl Repository {
    /// Returns the contents that `blob` points to. Returns `blob` itself if it is no pointer, or the clone lacks them.
    pub(super) fn with_lfs_contents(
        &self,
        blob: Vec<u8>,
        origin: impl Fn() -> Origin,
        max_size: MaxSize,
    ) -> Result<Vec<u8>> {
        let Some(id) = object_id(&blob) else {
            return Ok(blob);
        };
        // All working trees of a clone share one store.
        let shared = self.output(&["rev-parse", "--git-common-dir"])?;
        let configured = self.query(&["config", "--type=path", "lfs.storage"])?;
        let store = self.directory().join(shared.trim_end());
        let store = store
            .join(configured.as_deref().unwrap_or("lfs"))
            .join("objects");
        let file = store.join(&id[..2]).join(&id[2..4]).join(id);
        let Some(metadata) = disk::symlink_metadata(&file)? else {
            return Ok(blob);
        };
        max_size.check(metadata.len(), &origin())?;
        disk::read_with_metadata(&file, &metadata, max_size)
    }
}
