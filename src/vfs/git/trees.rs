//! Lists the files of a commit from its tree objects.
//!
//! `git ls-tree -r` would read every tree again for each commit. Here, a commit only costs the trees that no earlier one
//! had, and a listing of its schemas only takes the memory of those.

use std::sync::Arc;

use super::objects::{EntryKind, RawEntry, Trees, raw_entries};
use super::processes::MAX_OUTPUT;
use super::repository::Repository;
use crate::model::{ErrorKind, InputError, Result};
use crate::parallel::lock;

/// The length of a record without its path: `100644 blob 8ab686e…<TAB>`.
const RECORD_BYTES: u64 = 54;

impl Repository {
    /// Lists the files, symlinks and submodules below `root` that are wanted, like `git ls-tree -r -z`.
    ///
    /// A few repeatedly nested trees can expand to billions of files, so this fails at [`MAX_OUTPUT`], and counts what
    /// is not wanted too.
    pub(super) fn list_tree(
        &self,
        root: &Arc<str>,
        is_wanted: impl Fn(EntryKind, &str) -> bool,
    ) -> Result<Arc<str>> {
        let mut trees = lock(&self.whole_trees);
        let missing = self.read_trees_below(root, &trees)?;
        trees.extend(missing);

        let entries_of = |id: &str| raw_entries(trees.get(id).map_or(&[], Vec::as_slice), id);
        // The directories that lead to the current entry, each with the length of its path.
        let mut open = vec![(entries_of(root), 0)];
        let (mut text, mut path) = (String::new(), String::new());
        let mut visited_bytes = 0;
        while let Some((entries, length)) = open.last_mut() {
            let Some(entry) = entries.next() else {
                open.pop();
                continue;
            };
            path.truncate(*length);
            path += &entry.name();

            visited_bytes += RECORD_BYTES + path.len() as u64;
            if visited_bytes > MAX_OUTPUT {
                return Err(self.too_large("the list of this commit's files"));
            }
            if entry.kind() == EntryKind::Directory {
                path.push('/');
                open.push((entries_of(&entry.id()), path.len()));
            } else if is_wanted(entry.kind(), &path) {
                text.extend([listed_mode(entry), &entry.id(), "\t", &path, "\0"]);
            }
        }
        Ok(text.into())
    }

    /// Reads the trees at and below `root` that are not `known`. All trees of one depth make one batch.
    fn read_trees_below(&self, root: &Arc<str>, known: &Trees) -> Result<Trees> {
        let mut trees = Trees::default();
        let mut bytes = 0;
        let mut level = vec![Arc::clone(root)];
        while !level.is_empty() {
            level.sort_unstable();
            level.dedup();
            level.retain(|id| !known.contains_key(id) && !trees.contains_key(id));

            let mut below = Vec::new();
            for (id, tree) in level.iter().zip(self.read_trees(&level)) {
                let tree = tree?;
                bytes += tree.len() as u64;
                if bytes > MAX_OUTPUT {
                    return Err(self.too_large("the list of this commit's files"));
                }
                let directories =
                    raw_entries(&tree, id).filter(|entry| entry.kind() == EntryKind::Directory);
                below.extend(directories.map(|entry| entry.id()));
                trees.insert(Arc::clone(id), tree);
            }
            level = below;
        }
        Ok(trees)
    }

    pub(super) fn too_large(&self, what: &str) -> InputError {
        let message = format!("{what} has more than {} MiB", MAX_OUTPUT >> 20);
        InputError::new(ErrorKind::TooLarge, &self.origin(), message)
    }
}

/// Returns the mode and the type that git lists for an entry. Early versions of git stored other permissions too.
fn listed_mode(entry: RawEntry<'_>) -> &'static str {
    match entry.kind() {
        EntryKind::Symlink => "120000 blob ",
        EntryKind::Submodule => "160000 commit ",
        _ if entry.mode.starts_with(b"1007") => "100755 blob ",
        _ => "100644 blob ",
    }
}
