//! Lets the versions of a history share what they have in common.
//!
//! An audit keeps all releases in memory, and each one changes a few messages in one or two files.

use std::mem;
use std::path::Path;
use std::sync::{Arc, Mutex, Weak};

use super::files::{FileSet, TextContent};
use crate::compiler::schema::Pool;
use crate::model::Result;
use crate::parallel::lock;
use crate::vfs::{Cache, ContentKey, FileTree, MaxSize};

/// What a [`Loader`](crate::lang::Loader) has read so far. It keeps nothing alive, because many texts are only scanned.
#[derive(Default)]
pub struct ProtobufCache {
    texts: Cache<ContentKey, Weak<TextContent>>,
    last_pool: Mutex<Weak<Pool>>,
}

impl ProtobufCache {
    /// Reads a file, unless another commit has it too.
    pub(super) fn read(
        &self,
        tree: &FileTree,
        path: &Path,
        max_size: MaxSize,
    ) -> Result<Arc<TextContent>> {
        let Some(key) = tree.blob_key(path) else {
            return tree.read(path, max_size).map(TextContent::kept);
        };
        if let Some(content) = lock(&self.texts).get(&key).and_then(Weak::upgrade) {
            return Ok(content);
        }
        let content = TextContent::kept(tree.read(path, max_size)?);
        lock(&self.texts).insert(key, Arc::downgrade(&content));
        Ok(content)
    }

    /// Lets `files` share messages with the set before it. Versions are read in order, so that is the most similar one.
    pub(super) fn share_messages(&self, files: &mut FileSet) {
        let last = mem::take(&mut *lock(&self.last_pool));
        if let Some(last) = last.upgrade() {
            files.share_messages_with(&last);
        }
        *lock(&self.last_pool) = Arc::downgrade(files.pool());
    }
}
