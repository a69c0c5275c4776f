//! Directory trees searched for imports, and locations within them.
//!
//! The same file can be reached by a relative path, an absolute path or an `-I` directory. A
//! [`TreePlace`] normalizes all of these, so each file is read only once.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use crate::vfs::{FileTree, path_below, relative_to, working_directory};

/// The index of the tree that contains the input. All other trees are `-I` directories outside it.
pub(super) const INPUT_TREE: usize = 0;

/// The normalized location of a file or directory.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct TreePlace {
    /// An index into the resolver's `trees`.
    pub(super) tree: usize,
    /// The `/`-separated path relative to the tree root. Empty for the root itself.
    pub path: Arc<str>,
}

impl TreePlace {
    /// Creates the location of `directory/file` in `tree`.
    pub(super) fn new(tree: usize, directory: &str, file: &str) -> Self {
        let path = if directory.is_empty() {
            file.into()
        } else {
            [directory, "/", file].concat().into()
        };
        Self { tree, path }
    }

    /// Returns the root of `tree`.
    pub(super) fn top_of(tree: usize) -> Self {
        Self {
            tree,
            path: Arc::default(),
        }
    }

    pub(super) fn in_input_tree(path: impl Into<Arc<str>>) -> Self {
        Self {
            tree: INPUT_TREE,
            path: path.into(),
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
    /// The root directory: an absolute path for trees on disk, and empty otherwise.
    pub(super) top: PathBuf,
    /// The working directory, if paths are shown relative to it.
    working_directory: Option<PathBuf>,
}

impl ImportTree {
    /// Wraps an entire in-memory tree, commit or git index.
    pub(super) fn whole(files: FileTree) -> Self {
        Self {
            files,
            top: PathBuf::new(),
            working_directory: None,
        }
    }

    /// Creates a tree rooted at `top`. If the user's `typed_path` is relative, paths are displayed
    /// relative to the working directory.
    pub(super) fn on_disk(top: PathBuf, typed_path: &Path) -> Self {
        let working_directory = if typed_path.is_absolute() {
            None
        } else {
            working_directory()
        };
        Self {
            files: FileTree::Disk,
            top,
            working_directory,
        }
    }

    /// Converts a root-relative path to the path used for reading and display.
    pub(super) fn path_to_read(&self, file: &str) -> PathBuf {
        match &self.working_directory {
            // Fast path: the working directory is usually the tree root, so the path needs no
            // conversion.
            Some(directory) if directory.as_os_str() == self.top => file.into(),
            Some(directory) => relative_to(directory, &self.top.join(file)),
            None => self.top.join(file),
        }
    }

    /// Converts `path` to a `/`-separated path relative to the root. Returns `None` if it is
    /// outside the tree or not UTF-8.
    pub(super) fn path_from_top(&self, path: &Path) -> Option<Arc<str>> {
        let relative = if self.files.is_disk() {
            path_below(&self.top, path)?
        } else {
            path.to_owned()
        };
        let parts: Option<Vec<&str>> = relative.iter().map(|part| part.to_str()).collect();
        Some(parts?.join("/").into())
    }
}
