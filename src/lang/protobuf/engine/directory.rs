//! Reads the files beside a single checked file, which may declare the services that use it.
//!
//! If `service.proto` imports `messages.proto`, a check of only the second file does not load the first. It would not
//! know that a new required field is in a request, or that HTTP clients see a renamed one.

use std::path::Path;
use std::sync::Arc;

use memchr::memmem;

use super::ProtobufEngine;
use super::history_search::link_texts;
use crate::compiler::schema::Pool;
use crate::lang::protobuf::load::is_proto;
use crate::model::{OldNew, with_slashes};
use crate::vfs::{ArchivedText, FileTree, MaxSize};

/// The number of bytes after which no further file of a directory is read.
const MAX_BYTES: usize = 64 << 20;

impl ProtobufEngine {
    /// Returns both versions of the directory of a single checked file, if another file in it has a service.
    ///
    /// The baseline must be in git. The files beside a saved version, such as `v2.proto`, are other versions.
    pub(super) fn directory(&self, indices: OldNew<usize>) -> Option<OldNew<Arc<Pool>>> {
        let files = self.files_of_both(indices)?;
        let trees = self.options.trees_of(indices).both()?;
        let checked = &self.options.versions[indices.new].origin;
        if files.new.is_tree || trees.old.is_disk_or_index() {
            return None;
        }

        let in_git = trees.old.path_of(checked)?;
        let old = read_beside(trees.old, &in_git, self.options.max_size);
        let new = read_beside(trees.new, checked.path().as_ref(), self.options.max_size);
        let has_service = |text: &ArchivedText| {
            Path::new(&*text.path).file_name() != in_git.file_name()
                && memmem::find(&text.bytes, b"service").is_some()
        };
        if !old.iter().chain(&new).any(has_service) {
            return None;
        }
        Some(OldNew { old, new }.map(|texts| Arc::clone(link_texts(texts).pool())))
    }
}

/// Reads the sources in the directory of `file`. The user did not ask to check them, so one that cannot be read is left out.
fn read_beside(tree: &FileTree, file: &Path, max_size: MaxSize) -> Vec<ArchivedText> {
    let directory = file.parent().unwrap_or(file);
    let mut texts = Vec::new();
    let mut total = 0;
    for child in tree.list(directory).unwrap_or_default() {
        if total < MAX_BYTES
            && !child.is_dir
            && is_proto(&child.path)
            && let Ok(bytes) = tree.read(&child.path, max_size)
        {
            total += bytes.len();
            let path = with_slashes(&child.path).into();
            texts.push(ArchivedText { path, bytes });
        }
    }
    texts
}
