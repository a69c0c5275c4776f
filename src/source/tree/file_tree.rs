//! Gives the disk, a commit and the git index one interface, so that all formats can be read from
//! all of them.

use std::path::{Path, PathBuf};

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

    /// Whether a path leads to anything.
    pub fn exists(&self, path: &Path) -> Result<bool> {
        match self.snapshot() {
            Some(snapshot) => snapshot.exists(path),
            None => disk::exists(path),
        }
    }

    /// Whether a path leads to a directory.
    pub fn is_dir(&self, path: &Path) -> Result<bool> {
        match self.snapshot() {
            Some(snapshot) => snapshot.is_dir(path),
            None => disk::is_dir(path),
        }
    }

    /// Whether the last part of a path is a symbolic link.
    pub fn is_link(&self, path: &Path) -> Result<bool> {
        match self.snapshot() {
            Some(snapshot) => snapshot.is_link(path),
            None => Ok(disk::file_type(path)?.is_some_and(|found| found.is_symlink())),
        }
    }

    /// Returns what a directory contains, sorted by name.
    pub fn list(&self, directory: &Path) -> Result<Vec<Child>> {
        let paths = match self.snapshot() {
            Some(snapshot) => snapshot.list(directory)?,
            None => disk::list(directory)?,
        };

        let mut children = Vec::with_capacity(paths.len());
        for (path, is_dir) in paths {
            let name = path.file_name().unwrap_or_default();
            let name = name.to_string_lossy().into_owned();
            children.push(Child { name, path, is_dir });
        }
        children.sort_unstable();
        Ok(children)
    }

    /// Reads a regular file. Fails if it is too large.
    pub fn read(&self, path: &Path, max_size: MaxSize) -> Result<Vec<u8>> {
        match self.snapshot() {
            Some(snapshot) => snapshot.read(path, max_size),
            None => disk::read(path, max_size),
        }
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

    /// Returns a file as reports name it.
    pub fn origin(&self, path: &Path) -> Origin {
        match self.snapshot() {
            Some(snapshot) => snapshot.origin(path),
            None => Origin::from(path),
        }
    }

    /// Returns the file that positions point to. For a staged file, this is the one in the work tree,
    /// which users can edit.
    pub fn editable(&self, path: &Path) -> Origin {
        if let Some(snapshot) = self.snapshot()
            && snapshot.is_index()
            && let Some(in_work_tree) = snapshot.repository.display_path(path)
        {
            return Origin::from(&*in_work_tree);
        }
        self.origin(path)
    }
}
