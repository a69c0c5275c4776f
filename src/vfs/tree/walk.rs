//! Lists a directory recursively, without git.

use std::path::{Path, PathBuf};

use super::FileTree;
use crate::model::{ErrorKind, InputError, Result};
use crate::parallel;
use crate::vfs::disk;
use crate::vfs::paths::{Child, FileFilter};

/// The maximum directory depth within one schema.
const MAX_DEPTH: usize = 64;

/// The maximum number of directory entries visited for one schema.
const MAX_NAMES: usize = 1_000_000;

/// The number of directories to list before checking the limits.
const BATCH_SIZE: usize = 64;

/// The number of directories per parallel task.
const DIRECTORIES_PER_TASK: usize = 16;

/// A directory that [`walk_files`] has yet to list.
struct PendingDirectory {
    path: PathBuf,
    /// The path relative to the walk's root, with a trailing `/`. Empty for the root itself.
    prefix: String,
    depth: usize,
    /// The real paths of the directories in which the walk followed a symlink to get here.
    linked_from: Vec<PathBuf>,
}

/// Returns the sorted relative paths of the matching files under `start`. Skips hidden files, and
/// symlinks that form a loop.
pub fn walk_files(tree: &FileTree, start: &Path, filter: FileFilter) -> Result<Vec<String>> {
    let mut found = Vec::new();
    let mut name_count = 0;
    let mut pending = vec![PendingDirectory {
        path: start.to_owned(),
        prefix: String::new(),
        depth: 0,
        linked_from: Vec::new(),
    }];

    while !pending.is_empty() {
        let batch = pending.split_off(pending.len().saturating_sub(BATCH_SIZE));
        let is_too_deep = batch.iter().any(|directory| directory.depth > MAX_DEPTH);
        for contents in parallel::map(batch, DIRECTORIES_PER_TASK, |directory| {
            directory.list(tree, filter)
        }) {
            let contents = contents?;
            name_count += contents.name_count;
            found.extend(contents.files);
            pending.extend(contents.directories);
        }

        if is_too_deep || name_count > MAX_NAMES {
            let message = format!(
                "contains more than {MAX_NAMES} entries or more than {MAX_DEPTH} nested \
                 directories"
            );
            return Err(InputError::new(
                ErrorKind::TooLarge,
                &tree.origin(start),
                message,
            ));
        }
    }
    found.sort_unstable();
    Ok(found)
}

/// What one directory contributes to the walk.
#[derive(Default)]
struct DirectoryContents {
    files: Vec<String>,
    directories: Vec<PendingDirectory>,
    /// Includes the skipped entries.
    name_count: usize,
}

impl PendingDirectory {
    fn list(&self, tree: &FileTree, filter: FileFilter) -> Result<DirectoryContents> {
        let mut contents = DirectoryContents::default();
        for Child { name, path, is_dir } in tree.list(&self.path)? {
            contents.name_count += 1;
            if name.starts_with('.') {
                continue;
            }

            let relative = [&*self.prefix, &name].concat();
            if is_dir {
                contents
                    .directories
                    .extend(self.enter(tree, path, relative + "/")?);
            } else if filter(&path) {
                // If `path` doesn't end with the listed name, that name was not valid UTF-8 and was
                // converted lossily.
                if !path.ends_with(&relative) {
                    return Err(disk::not_utf8(&tree.origin(&path)));
                }
                contents.files.push(relative);
            }
        }
        Ok(contents)
    }

    /// Returns a subdirectory, unless it is a symlink to a directory that contains the way here.
    fn enter(&self, tree: &FileTree, path: PathBuf, prefix: String) -> Result<Option<Self>> {
        let mut linked_from = self.linked_from.clone();
        if tree.is_symlink(&path)? {
            linked_from.extend(tree.real_path(&self.path.join("."))?);
            let target = tree.real_path(&path)?.unwrap_or_default();
            if linked_from.iter().any(|outer| outer.starts_with(&target)) {
                return Ok(None);
            }
        }
        Ok(Some(Self {
            path,
            prefix,
            depth: self.depth + 1,
            linked_from,
        }))
    }
}
