//! Resolves Avro IDL import statements to files.
//!
//! An import path is tried relative to the importing file, then relative to each `-I` directory.
//! Unlike in Protobuf, it can contain `..`, but it must stay within the repository, its version's root or
//! an `-I` directory, and must not enter `.git`.

use std::path::{Path, PathBuf};

use crate::lang::loader::{FileOptions, VersionRoot, highest_importable_directory};
use crate::model::Result;
use crate::vfs::{FileTree, TreePath, is_in_git_directory, without_dots};

/// The import search path for the IDL files in one directory.
pub(super) struct IdlSearchPath {
    /// The `-I` directories, in order.
    directories: Vec<TreePath>,
    /// Canonical paths of the directories that imports are allowed to read from.
    allowed: Vec<TreePath>,
}

impl IdlSearchPath {
    /// Creates the search path for files under `directory`.
    pub(super) fn new(
        tree: &FileTree,
        directory: &Path,
        root: Option<&VersionRoot>,
        options: &FileOptions,
    ) -> Result<Self> {
        let mut directories = Vec::new();
        for (index, path) in options.import_paths.iter().enumerate() {
            if let Some(root) = root {
                directories.extend(own_copy(tree, root, index, path)?);
            }
            directories.extend(tree.import_directory(path)?);
        }

        let top = tree.at(highest_importable_directory(tree, directory, options));
        let root = root.map(|root| tree.at(&root.path));
        let mut allowed = Vec::new();
        for TreePath { tree, path } in directories.iter().chain([&top]).chain(&root) {
            allowed.extend(tree.real_path(path)?.map(|real| tree.at(real)));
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
        // Git does not track empty directories, so `..` may follow one that is missing.
        let real = match (tree.real_file(path)?, without_dots(path)) {
            (None, Some(plain)) => tree.real_file(&plain)?,
            (real, _) => real,
        };
        let Some(real) = real else {
            return Ok(None);
        };
        let allowed = self.allowed.iter().filter(|top| top.tree == *tree);
        let mut from_allowed = allowed.filter_map(|top| real.strip_prefix(&top.path).ok());
        let is_allowed = from_allowed.any(|inside| !is_in_git_directory(inside));
        Ok(is_allowed.then_some(real))
    }
}

/// Returns the counterpart in `root` of the `-I` directory at `index`, if that is in another version. The user did not
/// name the counterpart, so a symlink must not lead it out of the root.
fn own_copy(
    tree: &FileTree,
    root: &VersionRoot,
    index: usize,
    on_disk: &Path,
) -> Result<Option<TreePath>> {
    let Some(inside) = root.import_path_owners[index].path_in_other_version(on_disk) else {
        return Ok(None);
    };
    let copy = tree.real_path(&root.path.join(inside))?;
    let Some((copy, top)) = copy.zip(tree.real_path(&root.path)?) else {
        return Ok(None);
    };
    Ok(copy.starts_with(top).then(|| tree.at(copy)))
}
