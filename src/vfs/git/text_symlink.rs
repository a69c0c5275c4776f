//! Follows symlinks that git checked out as text.
//!
//! With `core.symlinks=false`, the default on Windows, a symlink becomes a regular file that
//! contains the path of its target. Only the index still records it as a symlink.

use std::fs;
use std::path::{Path, PathBuf};

use super::discovery::{LocatedPath, Repositories};
use super::snapshot::Snapshot;
use crate::model::Result;
use crate::vfs::paths::repository_top;

/// The maximum size of a file that can be a symlink checked out as text.
const MAX_TARGET_BYTES: u64 = 1024;

impl Repositories {
    /// Resolves text symlinks in an on-disk path. Returns `None` if it contains none or the target
    /// is not in the index.
    pub fn follow_text_symlinks(&self, path: &Path) -> Result<Option<PathBuf>> {
        let existing = path
            .components()
            .as_path()
            .ancestors()
            .find(|ancestor| ancestor.exists());
        if !existing.is_some_and(may_be_text_symlink) || repository_top(path).is_none() {
            return Ok(None);
        }
        let Some(LocatedPath { repository, path }) = self.try_locate(path)? else {
            return Ok(None);
        };

        if repository.supports_symlinks()? {
            return Ok(None);
        }

        match Snapshot::of_index(&repository)?.real_path(&path)? {
            Some(target) if target != path => Ok(repository.display_path(&target)),
            _ => Ok(None),
        }
    }
}

/// Whether a file is small and has no final newline. This rules out most files without running git.
fn may_be_text_symlink(path: &Path) -> bool {
    let is_small_file = path
        .symlink_metadata()
        .is_ok_and(|metadata| metadata.is_file() && metadata.len() <= MAX_TARGET_BYTES);
    if !is_small_file {
        return false;
    }
    fs::read(path).is_ok_and(|text| !text.ends_with(b"\n"))
}
