//! The directory trees in which imports are looked up, and the places in them.
//!
//! One file can be reached by many paths: relative or absolute ones, or through an `-I` directory.
//! A [`TreePlace`] spells them all the same way, so that the file is recognized and read only once.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use crate::vfs::{FileTree, path_below, relative_to, working_directory};

/// The index of the tree that contains the input. All other trees are `-I` directories outside it.
pub(super) const INPUT_TREE: usize = 0;

/// Where a file or directory is.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct TreePlace {
    /// The index of its tree among those of the resolver.
    pub(super) tree: usize,
    /// The path from the top of the tree, with `/` as the separator. Empty for the top itself.
    pub path: Arc<str>,
}

impl TreePlace {
    /// Returns the place of `file` below a `directory` of a tree.
    pub(super) fn new(tree: usize, directory: &str, file: &str) -> Self {
        let path = if directory.is_empty() {
            file.into()
        } else {
            [directory, "/", file].concat().into()
        };
        Self { tree, path }
    }

    /// Returns the top directory of a tree.
    pub(super) fn top_of(tree: usize) -> Self {
        Self {
            tree,
            path: Arc::default(),
        }
    }

    /// Returns the place with this path in the tree that contains the input.
    pub(super) fn in_input_tree(path: impl Into<Arc<str>>) -> Self {
        Self {
            tree: INPUT_TREE,
            path: path.into(),
        }
    }

    /// Returns the place of a file in this directory.
    pub fn join(&self, file: &str) -> Self {
        Self::new(self.tree, &self.path, file)
    }

    /// Whether it is in the same tree as the input, and not in an `-I` directory elsewhere.
    pub fn is_in_input_tree(&self) -> bool {
        self.tree == INPUT_TREE
    }

    /// Returns the path from `directory` to this place, or `None` if it is not below `directory`.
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

/// All files below a directory, in any tree.
pub(super) struct ImportTree {
    pub(super) files: FileTree,
    /// The directory. On disk, this is an absolute path. Elsewhere, it is empty.
    pub(super) top: PathBuf,
    /// The working directory, if paths are shown relative to it.
    working_directory: Option<PathBuf>,
}

impl ImportTree {
    /// Returns the tree of all files in memory, in a commit or in the git index.
    pub(super) fn whole(files: FileTree) -> Self {
        Self {
            files,
            top: PathBuf::new(),
            working_directory: None,
        }
    }

    /// Returns the tree below the directory `top`. Its paths are shown relative to the working
    /// directory if the path that the user typed is relative.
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

    /// Turns a path from the top into the path with which the file is read and shown.
    pub(super) fn path_to_read(&self, file: &str) -> PathBuf {
        match &self.working_directory {
            // This is the usual case, and much faster than the general one.
            Some(directory) if directory.as_os_str() == self.top => file.into(),
            Some(directory) => relative_to(directory, &self.top.join(file)),
            None => self.top.join(file),
        }
    }

    /// Returns the path from the top to a file or directory, with `/` as the separator. Returns
    /// `None` if it is outside of the tree, or if its path is not UTF-8.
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
