//! Finds the file that an import statement of Avro IDL means.
//!
//! Its path starts at the importing file, or else at an `-I` directory. Unlike in Protobuf, it may
//! contain `..`. But it cannot leave the repository and the `-I` directories, nor enter `.git`.

use std::path::{Component, Path, PathBuf};

use crate::lang::loader::{FileOptions, highest_importable_directory};
use crate::model::Result;
use crate::vfs::{FileTree, TreePath, disk, is_in_git_directory, reject_escaping_symlinks};

/// Where the IDL files of one directory can import from.
pub(super) struct IdlSearchPath {
    /// The `-I` directories, in order.
    directories: Vec<TreePath>,
    /// The real paths of the directories on disk whose files may be read.
    allowed: Vec<PathBuf>,
}

impl IdlSearchPath {
    /// Prepares the search for the files in `directory` and below it.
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

    /// Returns the file that the `importer` means, by its path without links. `None` if there is
    /// none that it may read.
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

/// Resolves `.` and `..` in a path. `None` if it leads above the place where it starts.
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
