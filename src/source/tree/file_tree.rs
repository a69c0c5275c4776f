//! Gives the disk, a commit and the git index one interface, so that all formats can be read from all of them.

#![expect(clippy::disallowed_names, reason = "old style, to be replaced")]

use std::path::{Path, PathBuf};

use itertools::Itertools;

use super::confinement;
use super::git::Snapshot;
use crate::model::{Origin, Result};
use crate::source::system::{MaxSize, disk};

/// The files of a snapshot, whose paths start at the top of the repository, or else those on disk.
#[derive(Clone, Debug)]
pub struct FileTree(pub Option<Snapshot>);

/// A file or directory in a listing.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Child {
    /// Differs from the end of `path` if that is not UTF-8.
    pub name: String,
    pub path: PathBuf,
    pub is_dir: bool,
}

impl FileTree {
    pub const DISK: Self = Self(None);

    pub fn snapshot(&self) -> Option<&Snapshot> {
        self.0.as_ref()
    }

    pub fn exists(&self, path: &Path) -> Result<bool> {
        self.snapshot()
            .map_or_else(|| disk::exists(path), |snapshot| snapshot.exists(path))
    }

    pub fn is_dir(&self, path: &Path) -> Result<bool> {
        self.snapshot()
            .map_or_else(|| disk::is_dir(path), |snapshot| snapshot.is_dir(path))
    }

    pub fn is_link(&self, path: &Path) -> Result<bool> {
        let on_disk = || Ok(disk::file_type(path)?.is_some_and(|it| it.is_symlink()));
        self.snapshot()
            .map_or_else(on_disk, |snapshot| snapshot.is_link(path))
    }

    /// What a directory contains, sorted by name.
    pub fn list(&self, directory: &Path) -> Result<Vec<Child>> {
        let paths = self.snapshot().map_or_else(
            || disk::list(directory),
            |snapshot| snapshot.list(directory),
        )?;
        let child = |(path, is_dir): (PathBuf, bool)| {
            let name = path
                .file_name()
                .unwrap_or_default()
                .to_string_lossy()
                .into_owned();
            Child { name, path, is_dir }
        };
        Ok(paths.into_iter().map(child).sorted_unstable().collect())
    }

    pub fn read(&self, path: &Path, max_size: MaxSize) -> Result<Vec<u8>> {
        self.snapshot().map_or_else(
            || disk::read(path, max_size),
            |snapshot| snapshot.read(path, max_size),
        )
    }

    /// Fails if a path passes a link that must not be followed. In a snapshot, no link leads out.
    pub fn refuse_escaping_links(&self, path: &Path) -> Result<()> {
        match self.snapshot() {
            Some(_) => Ok(()),
            None => confinement::refuse_escaping_links(path),
        }
    }

    /// Whether errors must not show the text of a file. All files of a snapshot are tracked.
    pub fn is_confidential(&self, path: &Path) -> Result<bool> {
        match self.snapshot() {
            Some(_) => Ok(false),
            None => confinement::is_confidential(path),
        }
    }

    pub fn origin(&self, path: &Path) -> Origin {
        self.snapshot()
            .map_or_else(|| path.into(), |snapshot| snapshot.origin(path))
    }

    /// The file that positions point to. For a staged file, this is the one in the work tree, which users can edit.
    pub fn editable(&self, path: &Path) -> Origin {
        let in_work_tree = self
            .snapshot()
            .filter(|it| it.is_index())
            .and_then(|it| it.repository.display_path(path));
        in_work_tree.map_or_else(|| self.origin(path), |path| Origin::from(&*path))
    }
}
