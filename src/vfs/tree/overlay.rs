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
    /// The directories around them, and git's diffs, still show the commit.
    pub fn with_overlay(&self, path: PathBuf, files: TreePath) -> Result<Self> {
        self.with_partly_listed_overlay(path, files, &[PathBuf::new()])
    }

    /// Like [`Self::with_overlay`], but only adds the `listed` paths of `files` to the index, if they exist. The other
    /// files can still be read. The directory around an export can be `/tmp`, which must not be searched.
    pub fn with_partly_listed_overlay(
        &self,
        path: PathBuf,
        files: TreePath,
        listed: &[PathBuf],
    ) -> Result<Self> {
        let index = self.index(Path::new(""))?.files;
        let mut names = index.files().to_vec();
        names.retain(|name| !Path::new(name).starts_with(&path));
        for part in listed {
            let (part, name) = (
                below(&files, part),
                path.iter().chain(part).collect::<PathBuf>(),
            );
            if part.is_dir()? {
                let found = part.tree.files_below(&part.path)?.into_iter();
                names.extend(found.map(|file| with_slashes(&name.join(file.name))));
            } else if part.exists()? {
                names.push(with_slashes(&name));
            }
        }
        names.sort_unstable();
        names.dedup();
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
            superproject: None,
        })))
    }

    /// Returns where `path` is read from, if an overlay replaces it.
    pub(super) fn overlaid(&self, path: &Path) -> Option<TreePath> {
        self.0.overlays.iter().rev().find_map(|(replaced, files)| {
            let path = without_dots(path)?;
            Some(below(files, path.strip_prefix(replaced).ok()?))
        })
    }
}

/// Joining an empty path would end the path of a file with a slash.
fn below(files: &TreePath, path: &Path) -> TreePath {
    if path.as_os_str().is_empty() {
        files.clone()
    } else {
        files.join(path)
    }
}
