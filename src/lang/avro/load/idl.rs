//! Resolves Avro IDL import statements to files.
//!
//! An import path is tried relative to the importing file, then relative to each `-I` directory.
//! Unlike in Protobuf, it can contain `..`, but it must stay within the repository or an `-I`
//! directory and must not enter `.git`.

use std::path::{Component, Path, PathBuf};

use crate::lang::loader::{FileOptions, highest_importable_directory};
use crate::model::Result;
use crate::vfs::{FileTree, TreePath, disk, is_in_git_directory, reject_escaping_symlinks};

/// The import search path for the IDL files in one directory.
pub(super) struct IdlSearchPath {
    /// The `-I` directories, in order.
    directories: Vec<TreePath>,
    /// Canonical paths of the on-disk directories that imports are allowed to read from.
    allowed: Vec<PathBuf>,
}

impl IdlSearchPath {
    /// Creates the search path for files under `directory`.
    pub(super) fn new(tree: &FileTree, directory: &Path, options: &FileOptions) -> Result<Self> {
        let mut allowed = Vec::new();
        if tree.is_disk() {
            let top = highest_importable_directory(directory, options);
            allowed.extend(disk::real(&top)?);
        }

        let mut directories = Vec::new();
        for path in &options.import_paths {
            reject_escaping_symlinks(path)?;

            // A file from a commit imports files from the same commit.
            if let Some(snapshot) = tree.snapshot()
                && let Some(path) = snapshot.tracked_directory(path)?
            {
                let tree = tree.clone();
                directories.push(TreePath { tree, path });
            } else if let Some(path) = disk::real(path)? {
                allowed.push(path.clone());
                let tree = FileTree::Disk;
                directories.push(TreePath { tree, path });
            }
        }
        Ok(Self {
            directories,
            allowed,
        })
    }

    /// Resolves an import to a path with no symlinks. Returns `None` if the file is missing or
    /// outside the allowed directories.
    pub(super) fn find(&self, import: &str, importer: &TreePath) -> Result<Option<TreePath>> {
        if import.contains('\0') || Path::new(import).has_root() {
            return Ok(None);
        }

        let beside = TreePath {
            tree: importer.tree.clone(),
            path: importer.path.parent().unwrap_or(Path::new("")).to_owned(),
        };
        for TreePath { tree, path } in std::iter::once(&beside).chain(&self.directories) {
            if let Some(path) = self.real_file(tree, &path.join(import))? {
                let tree = tree.clone();
                return Ok(Some(TreePath { tree, path }));
            }
        }
        Ok(None)
    }

    fn real_file(&self, tree: &FileTree, path: &Path) -> Result<Option<PathBuf>> {
        match (tree, without_dots(path)) {
            (FileTree::Disk, _) => self.real_file_on_disk(path),
            (FileTree::Git(snapshot), Some(path)) => snapshot.real_file(&path),
            (FileTree::Memory(files), Some(path)) if files.is_file(&path) => Ok(Some(path)),
            (FileTree::Git(_) | FileTree::Memory(_), _) => Ok(None),
        }
    }

    fn real_file_on_disk(&self, path: &Path) -> Result<Option<PathBuf>> {
        let Some(real) = disk::real(path)? else {
            return Ok(None);
        };
        let mut from_allowed = self
            .allowed
            .iter()
            .filter_map(|top| real.strip_prefix(top).ok());
        if real.is_file() && from_allowed.any(|inside| !is_in_git_directory(inside)) {
            return Ok(Some(real));
        }
        Ok(None)
    }
}

/// Resolves `.` and `..` in a path. Returns `None` if the path escapes its base directory.
pub(super) fn without_dots(path: &Path) -> Option<PathBuf> {
    let mut resolved = PathBuf::new();
    for part in path.components() {
        match part {
            Component::CurDir => {}
            Component::ParentDir if resolved.pop() => {}
            Component::ParentDir => return None,
            part => resolved.push(part),
        }
    }
    Some(resolved)
}
