//! Directory trees searched for imports, and locations within them.
//!
//! The same file can be reached by a relative path, an absolute path or an `-I` directory. A
//! [`TreePlace`] normalizes all of these, so each file is read only once.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use crate::vfs::FileTree;

/// The index of the tree that contains the input. All other trees are `-I` directories outside it.
pub(super) const INPUT_TREE: usize = 0;

/// The index of buf's cache, which is the same in every version.
pub(super) const CACHE_TREE: usize = usize::MAX;

/// The normalized location of a file or directory.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct TreePlace {
    /// An index into the resolver's `trees`.
    pub(super) tree: usize,
    /// The `/`-separated path relative to the tree root. Empty for the root itself.
    pub path: Arc<str>,
    /// For a file in buf's cache, the directory of the workspace that imports it. Another workspace can pin other
    /// commits for the imports of the same file.
    pub(super) workspace: Option<Arc<PathBuf>>,
}

impl TreePlace {
    /// Creates the location of `directory/file` in `tree`.
    pub(super) fn new(tree: usize, directory: &str, file: &str) -> Self {
        let path = if directory.is_empty() {
            file.into()
        } else {
            [directory, "/", file].concat().into()
        };
        Self::in_tree(tree, path)
    }

    pub(super) fn in_tree(tree: usize, path: Arc<str>) -> Self {
        Self {
            tree,
            path,
            workspace: None,
        }
    }

    /// Returns the root of `tree`.
    pub(super) fn top_of(tree: usize) -> Self {
        Self::in_tree(tree, Arc::default())
    }

    pub(super) fn in_input_tree(path: impl Into<Arc<str>>) -> Self {
        Self::in_tree(INPUT_TREE, path.into())
    }

    pub(super) fn in_cache(module: &str, file: &str, workspace: &Arc<PathBuf>) -> Self {
        Self {
            workspace: Some(Arc::clone(workspace)),
            ..Self::new(CACHE_TREE, module, file)
        }
    }

    pub fn join(&self, file: &str) -> Self {
        Self::new(self.tree, &self.path, file)
    }

    /// Whether this location is in the input's tree rather than an external `-I` directory.
    pub fn is_in_input_tree(&self) -> bool {
        self.tree == INPUT_TREE
    }

    /// Returns this path relative to `directory`, or `None` if it is outside `directory`.
    pub(super) fn path_from(&self, directory: &Self) -> Option<&str> {
        if self.tree != directory.tree {
            return None;
        }
        if directory.path.is_empty() {
            return Some(&self.path);
        }
        self.path.strip_prefix(&*directory.path)?.strip_prefix('/')
    }
}

/// A directory tree on disk, in git or in memory.
pub(super) struct ImportTree {
    pub(super) files: FileTree,
    /// The root directory, as an [absolute](FileTree::absolute) path.
    pub(super) top: PathBuf,
    /// Whether paths are shown relative to the working directory.
    is_relative: bool,
}

impl ImportTree {
    /// Creates a tree rooted at `top`. If the user's `typed_path` is relative, paths are displayed
    /// relative to the working directory.
    pub(super) fn new(files: FileTree, top: PathBuf, typed_path: &Path) -> Self {
        Self {
            files,
            top,
            is_relative: typed_path.is_relative(),
        }
    }

    /// Converts a root-relative path to the path used for reading and display.
    pub(super) fn path_to_read(&self, file: &str) -> PathBuf {
        let path = self.top.join(file);
        if self.is_relative {
            self.files.relative(&path)
        } else {
            path
        }
    }

    /// Converts `path` to a `/`-separated path relative to the root. Returns `None` if it is
    /// outside the tree or not UTF-8.
    pub(super) fn path_from_top(&self, path: &Path) -> Option<Arc<str>> {
        let relative = self.files.path_below(&self.top, path)?;
        let parts: Option<Vec<&str>> = relative.iter().map(|part| part.to_str()).collect();
        Some(parts?.join("/").into())
    }
}
