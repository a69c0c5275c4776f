//! Builds and caches the [`FileIndex`] of a tree, from git's listing if possible, or else by walking a
//! directory.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use foldhash::HashSet;

use super::checkout::TrackedPath;
use super::walk::{walk_directory, walk_files};
use super::{FileTree, TreePath};
use crate::model::{Result, with_slashes};
use crate::vfs::cache::cached;
use crate::vfs::file_index::FileIndex;
use crate::vfs::file_names::FileFilter;

/// The files among which the imports of a directory are searched.
#[derive(Clone)]
pub struct TreeIndex {
    /// The indexed directory, as an [absolute](FileTree::absolute) path.
    pub top: TreePath,
    pub files: Arc<FileIndex>,
    /// The path for which the index was requested, relative to `top`. `None` unless git listed the files.
    pub path_in_git: Option<PathBuf>,
}

/// A file in a directory tree.
#[derive(Clone)]
pub struct DirectoryFile {
    /// The path relative to the directory, with `/` as the separator.
    pub name: String,
    /// The path relative to the repository, with symlinks resolved. `None` unless git listed it.
    pub path_in_git: Option<String>,
}

impl TrackedPath {
    /// Indexes the schemas of the whole repository.
    pub fn index(&self) -> Result<TreeIndex> {
        let top = self.top();
        let files = match &self.tree.0.listed {
            Some(listed) => Arc::clone(listed),
            None => cached_index(&top, || match self.tree.snapshot() {
                Some(snapshot) => snapshot.index_files(),
                None => self.repository.index_files(),
            })?,
        };
        Ok(TreeIndex {
            top,
            files,
            path_in_git: Some(self.path.clone()),
        })
    }
}

impl FileTree {
    /// Indexes the repository around `directory`. If git knows no schemas there, as in an ignored
    /// directory, indexes the inputs of all types in the directory itself.
    pub fn index(&self, directory: &Path) -> Result<TreeIndex> {
        if !self.contains(directory)? {
            return Err(self.missing(directory));
        }
        if let Some(tracked) = self.track(directory)? {
            let index = tracked.index()?;
            // The repository root is never ignored.
            if tracked.path.as_os_str().is_empty()
                || index.files.has_any_below(&with_slashes(&tracked.path))
            {
                return Ok(index);
            }
        }

        let top = self.at(self.absolute(directory));
        let files = cached_index(&top, || {
            let found = walk_directory(self, directory, self.repositories().file_types.is_input)?;
            let mut index = FileIndex::new(found.files, Vec::new());
            index.hidden = found.hidden;
            Ok(index)
        })?;
        Ok(TreeIndex {
            top,
            files,
            path_in_git: None,
        })
    }

    /// Lists the [indexed](Self::index) files under a directory, sorted by name.
    pub fn files_below(&self, directory: &Path) -> Result<Vec<DirectoryFile>> {
        let TreeIndex {
            files, path_in_git, ..
        } = self.index(directory)?;
        let prefix = path_in_git.as_deref().map(with_slashes);
        let found = files.below(prefix.as_deref().unwrap_or_default());
        Ok(found
            .into_iter()
            .map(|file| DirectoryFile {
                name: file.name.to_owned(),
                path_in_git: prefix.is_some().then(|| file.path.to_owned()),
            })
            .collect())
    }

    /// Like [`Self::files_below`], but lists a file only once if symlinks in git give it several names.
    pub fn distinct_files_below(&self, directory: &Path) -> Result<Vec<DirectoryFile>> {
        let mut files = self.files_below(directory)?;
        let mut seen = HashSet::default();
        files.retain(|file| {
            file.path_in_git
                .clone()
                .is_none_or(|real| seen.insert(real))
        });
        Ok(files)
    }
}

impl TreePath {
    /// Returns the hidden directories below this one that the [index](FileTree::index) skips, except those
    /// that are known to have no file that matches `filter`. An index from git's listing skips none.
    pub fn skipped_directories(&self, filter: FileFilter) -> Result<Vec<Self>> {
        let index = self.tree.index(&self.path)?.files;
        let is_empty = |hidden: &Self| {
            walk_files(&self.tree, &hidden.path, filter).is_ok_and(|files| files.is_empty())
        };
        let hidden = index.hidden.iter().map(|name| self.join(name));
        Ok(hidden.filter(|hidden| !is_empty(hidden)).collect())
    }

    /// Returns the locations of the files elsewhere in the repository that symlinks bring into this
    /// directory.
    pub fn linked_files(&self) -> Result<Vec<PathBuf>> {
        let TreeIndex {
            top,
            files,
            path_in_git: Some(directory),
        } = self.tree.index(&self.path)?
        else {
            return Ok(Vec::new());
        };
        let found = files.below(&with_slashes(&directory));
        let outside = found
            .iter()
            .filter(|file| !Path::new(file.path).starts_with(&directory));
        Ok(outside.map(|file| top.join(file.path).location()).collect())
    }
}

fn cached_index(
    top: &TreePath,
    build: impl FnOnce() -> Result<FileIndex>,
) -> Result<Arc<FileIndex>> {
    let key = (top.tree.0.storage.clone(), top.path.clone());
    cached(&top.tree.workspace().0.indexes, &key, || {
        build().map(Arc::new)
    })
}
