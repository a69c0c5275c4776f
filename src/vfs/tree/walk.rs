//! Lists a directory recursively, without git.

use std::path::{Path, PathBuf};

use super::FileTree;
use crate::model::{ErrorKind, InputError, Result};
use crate::parallel;
use crate::vfs::disk;
use crate::vfs::file_names::{Child, FileFilter};
use crate::vfs::linked_files::is_in_node_modules;
use crate::vfs::paths::is_in_git_directory;

/// The maximum directory depth of one walk.
const MAX_DEPTH: usize = 64;

/// The maximum number of directory entries that one walk visits.
const MAX_ENTRIES: usize = 1_000_000;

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
    is_behind_symlink: bool,
}

/// What stays the same during a walk.
struct DirectoryWalk<'a> {
    tree: &'a FileTree,
    filter: FileFilter,
    /// The real paths of the directories that a symlink may lead into.
    bounds: Vec<PathBuf>,
}

/// Returns the sorted relative paths of the matching files under `start`. Skips hidden files and
/// directories.
///
/// A symlink to a directory is only followed if its target is inside `start` or the repository (outside a
/// repository, the working directory). Other symlinks, such as `bazel-out`, do not lead to the project's
/// files. Symlinks in `node_modules`, behind another symlink, or to an ancestor are skipped too.
pub fn walk_files(tree: &FileTree, start: &Path, filter: FileFilter) -> Result<Vec<String>> {
    Ok(walk_directory(tree, start, filter)?.files)
}

/// The result of a walk. Paths are relative to its start.
pub(super) struct WalkedPaths {
    pub(super) files: Vec<String>,
    /// The directories that were skipped because they are hidden. Callers search these for schemas, so this
    /// omits `.git`, and symlinks, which could lead anywhere.
    pub(super) hidden: Vec<String>,
}

pub(super) fn walk_directory(
    tree: &FileTree,
    start: &Path,
    filter: FileFilter,
) -> Result<WalkedPaths> {
    let project = tree.root_around(start).unwrap_or_else(|| ".".into());
    let bounds = [tree.real_path(start)?, tree.real_path(&project)?];
    let walk = DirectoryWalk {
        tree,
        filter,
        bounds: bounds.into_iter().flatten().collect(),
    };

    let mut hidden = Vec::new();
    let mut found = Vec::new();
    let mut entry_count = 0;
    let mut pending = vec![PendingDirectory {
        path: start.to_owned(),
        prefix: String::new(),
        depth: 0,
        is_behind_symlink: false,
    }];

    while !pending.is_empty() {
        let batch = pending.split_off(pending.len().saturating_sub(BATCH_SIZE));
        let is_too_deep = batch.iter().any(|directory| directory.depth > MAX_DEPTH);
        for contents in parallel::map(batch, DIRECTORIES_PER_TASK, |directory| {
            walk.list(&directory)
        }) {
            let contents = contents?;
            entry_count += contents.entry_count;
            found.extend(contents.files);
            hidden.extend(contents.hidden);
            pending.extend(contents.directories);
        }

        if is_too_deep || entry_count > MAX_ENTRIES {
            let message = format!(
                "contains more than {MAX_ENTRIES} entries or more than {MAX_DEPTH} nested \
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
    Ok(WalkedPaths {
        files: found,
        hidden,
    })
}

/// What one directory contributes to the walk.
#[derive(Default)]
struct DirectoryContents {
    hidden: Vec<String>,
    files: Vec<String>,
    directories: Vec<PendingDirectory>,
    /// Includes the skipped entries.
    entry_count: usize,
}

impl DirectoryWalk<'_> {
    fn list(&self, directory: &PendingDirectory) -> Result<DirectoryContents> {
        let Self { tree, filter, .. } = self;
        let mut contents = DirectoryContents::default();
        for Child { name, path, is_dir } in tree.list(&directory.path)? {
            contents.entry_count += 1;
            if name.starts_with('.') {
                if is_dir && name != ".git" && !tree.is_symlink(&path)? {
                    contents.hidden.push([&*directory.prefix, &name].concat());
                }
                continue;
            }

            let relative = [&*directory.prefix, &name].concat();
            if is_dir {
                let is_symlink = tree.is_symlink(&path)?;
                if is_symlink
                    && (is_in_node_modules(relative.as_ref())
                        || !self.should_follow(&path, directory)?)
                {
                    continue;
                }
                contents.directories.push(PendingDirectory {
                    path,
                    prefix: relative + "/",
                    depth: directory.depth + 1,
                    is_behind_symlink: is_symlink || directory.is_behind_symlink,
                });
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

    /// Whether to descend into a symlink to a directory. Its target must be within `bounds`, outside
    /// `.git`, and not an ancestor of the symlink. As in `linked_files`, at most one symlink is followed
    /// per path.
    fn should_follow(&self, symlink: &Path, parent: &PendingDirectory) -> Result<bool> {
        if parent.is_behind_symlink {
            return Ok(false);
        }
        let Some(target) = self.tree.real_path(symlink)? else {
            return Ok(false);
        };
        let parent = self.tree.real_path(&parent.path.join("."))?;
        let is_loop = parent.is_some_and(|parent| parent.starts_with(&target));
        let is_within_bounds = self.bounds.iter().any(|bound| target.starts_with(bound));
        Ok(is_within_bounds && !is_loop && !is_in_git_directory(&target))
    }
}
