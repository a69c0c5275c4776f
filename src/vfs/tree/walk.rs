//! Lists a directory recursively, without git.

use std::path::{Path, PathBuf};

use super::FileTree;
use crate::model::{ErrorKind, InputError, Result};
use crate::vfs::disk;
use crate::vfs::paths::{Child, FileFilter};

/// The maximum directory depth within one schema.
const MAX_DEPTH: usize = 64;

/// The maximum number of directory entries visited for one schema.
const MAX_NAMES: usize = 1_000_000;

/// A directory that [`walk_files`] has yet to list.
struct PendingDirectory {
    path: PathBuf,
    /// The path relative to the walk's root, with a trailing `/`. Empty for the root itself.
    prefix: String,
    depth: usize,
}

/// Returns the sorted relative paths of the matching files under `start`. Skips hidden files and
/// symlinked directories, which could form a cycle.
pub fn walk_files(tree: &FileTree, start: &Path, filter: FileFilter) -> Result<Vec<String>> {
    let mut found = Vec::new();
    let mut name_count = 0;
    let mut pending = vec![PendingDirectory {
        path: start.to_owned(),
        prefix: String::new(),
        depth: 0,
    }];

    while let Some(directory) = pending.pop() {
        let children = tree.list(&directory.path)?;
        name_count += children.len();
        if directory.depth > MAX_DEPTH || name_count > MAX_NAMES {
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

        for Child { name, path, is_dir } in children {
            if name.starts_with('.') || (is_dir && tree.is_symlink(&path)?) {
                continue;
            }
            let relative = [&*directory.prefix, &name].concat();
            if is_dir {
                let prefix = relative + "/";
                let depth = directory.depth + 1;
                pending.push(PendingDirectory {
                    path,
                    prefix,
                    depth,
                });
                continue;
            }

            if !filter(&path) {
                continue;
            }
            // If `path` doesn't end with the listed name, that name was not valid UTF-8 and was
            // converted lossily.
            if !path.ends_with(&relative) {
                return Err(disk::not_utf8(&tree.origin(&path)));
            }
            found.push(relative);
        }
    }
    found.sort();
    Ok(found)
}
