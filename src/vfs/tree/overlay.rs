//! A commit in which some paths are read from another tree.
//!
//! A version that was saved without its imports needs its own files as they are on disk, and the rest of the
//! repository as it was when the version was saved. With such a tree, no language needs to know about that.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::{FileTree, Tree, TreePath};
use crate::model::{Result, with_slashes};
use crate::vfs::file_index::FileIndex;
use crate::vfs::paths::without_dots;

impl FileTree {
    /// Returns this commit with the file or directory at `path` replaced by `files`. The commit need not have
    /// that path.
    ///
    /// The files can be read, imported and found in the [index](Self::index), and keep their own origins.
    /// [`Self::list`] and git's diffs still show the commit.
    pub fn with_overlay(&self, path: PathBuf, files: TreePath) -> Result<Self> {
        let index = self.index(Path::new(""))?.files;
        let mut names = index.files().to_vec();
        names.retain(|name| !Path::new(name).starts_with(&path));
        if files.is_dir()? {
            let below = files.tree.files_below(&files.path)?.into_iter();
            names.extend(below.map(|file| with_slashes(&path.join(file.name))));
        } else {
            names.push(with_slashes(&path));
        }
        let mut symlinks = index.symlinks().to_vec();
        symlinks.retain(|symlink| !Path::new(&symlink.path).starts_with(&path));

        let mut overlays = self.0.overlays.clone();
        overlays.push((path, files));
        Ok(Self(Arc::new(Tree {
            workspace: self.workspace().clone(),
            storage: self.0.storage.clone(),
            changed_on_disk: None,
            listed: Some(Arc::new(FileIndex::new(names, symlinks))),
            overlays,
        })))
    }

    /// Returns where `path` is read from, if an overlay replaces it.
    pub(super) fn overlaid(&self, path: &Path) -> Option<TreePath> {
        self.0.overlays.iter().rev().find_map(|(replaced, files)| {
            let path = without_dots(path)?;
            let inside = path.strip_prefix(replaced).ok()?;
            // Joining an empty path would end a file's path with a slash.
            Some(if inside.as_os_str().is_empty() {
                files.clone()
            } else {
                files.join(inside)
            })
        })
    }
}
