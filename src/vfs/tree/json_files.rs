//! Keeps the contents of small JSON files in memory.
//!
//! Such a file can be Avro, a JSON Schema, an image, an upload or mere data. Each of those questions reads it again,
//! and a branch can add or move thousands of fixtures. Other files show their kind in their names.

use std::ffi::OsString;
use std::path::Path;
use std::sync::atomic::{AtomicUsize, Ordering};

use super::{FileTree, Storage};
use crate::model::Result;
use crate::parallel::lock;
use crate::vfs::cache::Cache;
use crate::vfs::max_size::MaxSize;

/// For a larger file, opening it is a small part of the cost.
const MAX_FILE_BYTES: usize = 64 << 10;
const MAX_TOTAL_BYTES: usize = 16 << 20;

#[derive(Debug, Default)]
pub(super) struct JsonFiles {
    contents: Cache<Request, Vec<u8>>,
    total_bytes: AtomicUsize,
}

#[derive(Debug, PartialEq, Eq, Hash)]
struct Request {
    storage: Storage,
    path: OsString,
    /// The copy of a commit's file in the working tree can have other line endings.
    is_from_disk: bool,
    max_bytes: u64,
}

impl JsonFiles {
    /// Errors are not kept, because they name the revision, and one commit can have several names.
    pub(super) fn read(&self, tree: &FileTree, path: &Path, max_size: MaxSize) -> Result<Vec<u8>> {
        let request = Request {
            storage: tree.0.storage.clone(),
            path: path.into(),
            is_from_disk: tree.is_read_from_disk(path),
            max_bytes: max_size.bytes(),
        };
        if let Some(bytes) = lock(&self.contents).get(&request) {
            return Ok(bytes.clone());
        }

        let bytes = tree.read_from_storage(path, max_size)?;
        if bytes.len() <= MAX_FILE_BYTES
            && self.total_bytes.fetch_add(bytes.len(), Ordering::Relaxed) < MAX_TOTAL_BYTES
        {
            lock(&self.contents).insert(request, bytes.clone());
        }
        Ok(bytes)
    }
}
