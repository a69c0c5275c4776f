//! A common interface to files on disk, in memory, in a commit or in the git index.

use std::path::{Path, PathBuf};

use super::git::{Repositories, Snapshot, SnapshotId};
use super::max_size::MaxSize;
use super::memory::MemoryFiles;
use super::paths::{Child, FileFilter};
use super::{confinement, disk};
use crate::model::{Origin, Result};

/// Where files are read from.
#[derive(Clone, Debug)]
pub enum FileTree {
    /// The file system. Paths are absolute or relative to the working directory.
    Disk,
    /// In-memory files, with the paths supplied by the caller.
    Memory(MemoryFiles),
    /// A commit or the index. Paths are relative to the repository root.
    Git(Snapshot),
}

/// A handle to a [`FileTree`] that holds no git process and can be sent between threads.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum FileTreeId {
    Disk,
    Memory(MemoryFiles),
    Git(SnapshotId),
}

/// A path within a specific tree.
#[derive(Clone, Debug)]
pub struct TreePath {
    pub tree: FileTree,
    pub path: PathBuf,
}

impl FileTree {
    /// Returns the tree for `snapshot`, or the disk if it is `None`.
    pub fn of_snapshot(snapshot: Option<&Snapshot>) -> Self {
        match snapshot {
            Some(snapshot) => Self::Git(snapshot.clone()),
            None => Self::Disk,
        }
    }

    pub fn snapshot(&self) -> Option<&Snapshot> {
        match self {
            Self::Git(snapshot) => Some(snapshot),
            Self::Disk | Self::Memory(_) => None,
        }
    }

    pub fn is_disk(&self) -> bool {
        matches!(self, Self::Disk)
    }

    /// Returns a handle for reopening this tree.
    pub fn id(&self) -> FileTreeId {
        match self {
            Self::Disk => FileTreeId::Disk,
            Self::Memory(files) => FileTreeId::Memory(files.clone()),
            Self::Git(snapshot) => FileTreeId::Git(snapshot.id()),
        }
    }

    /// Resolves symlinks. Returns `None` if the path is known not to exist.
    pub fn real_path(&self, path: &Path) -> Result<Option<PathBuf>> {
        match self {
            Self::Disk => disk::real(path),
            Self::Memory(_) => Ok(Some(path.to_owned())),
            Self::Git(snapshot) => snapshot.real_path(path),
        }
    }

    /// Whether `path` is a directory, following symlinks.
    pub fn is_dir(&self, path: &Path) -> Result<bool> {
        match self {
            Self::Disk => disk::is_dir(path),
            Self::Memory(files) => Ok(files.is_dir(path)),
            Self::Git(snapshot) => snapshot.is_dir(path),
        }
    }

    /// Whether the last component of `path` is a symlink.
    pub fn is_symlink(&self, path: &Path) -> Result<bool> {
        match self {
            Self::Disk => Ok(disk::file_type(path)?.is_some_and(|found| found.is_symlink())),
            Self::Memory(_) => Ok(false),
            Self::Git(snapshot) => snapshot.is_symlink(path),
        }
    }

    /// Lists a directory, sorted by name.
    pub fn list(&self, directory: &Path) -> Result<Vec<Child>> {
        let mut children = match self {
            Self::Disk => disk::list(directory)?,
            Self::Memory(files) => files.list(directory),
            Self::Git(snapshot) => snapshot.list(directory)?,
        };
        children.sort_unstable();
        Ok(children)
    }

    /// Reads a regular file. Fails if it is too large.
    pub fn read(&self, path: &Path, max_size: MaxSize) -> Result<Vec<u8>> {
        match self {
            Self::Disk => disk::read(path, max_size),
            Self::Memory(files) => files.read(path, max_size),
            Self::Git(snapshot) => snapshot.read(path, max_size),
        }
    }

    /// Fails if `path` traverses an escaping symlink. Symlinks in snapshots can never escape.
    pub fn reject_escaping_symlinks(&self, path: &Path) -> Result<()> {
        match self {
            Self::Disk => confinement::reject_escaping_symlinks(path),
            Self::Memory(_) | Self::Git(_) => Ok(()),
        }
    }

    /// Like `reject_escaping_symlinks`, but also fails if a tracked symlink points to an untracked
    /// file.
    pub fn reject_symlinks_to_secrets(&self, path: &Path) -> Result<()> {
        self.reject_escaping_symlinks(path)?;
        match self {
            Self::Disk => confinement::reject_symlinks_to_secrets(path),
            Self::Memory(_) | Self::Git(_) => Ok(()),
        }
    }

    /// Whether errors must avoid quoting a file. Snapshots contain only tracked files, which are
    /// safe to quote.
    pub fn is_confidential(&self, path: &Path, is_schema: FileFilter) -> Result<bool> {
        match self {
            Self::Disk => confinement::is_confidential(path, is_schema),
            Self::Memory(_) | Self::Git(_) => Ok(false),
        }
    }

    pub fn origin(&self, path: &Path) -> Origin {
        match self {
            Self::Disk | Self::Memory(_) => Origin::from(path),
            Self::Git(snapshot) => snapshot.origin(path),
        }
    }

    /// Returns the origin to use for source locations. Staged files map to their editable working
    /// tree copy.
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

impl FileTreeId {
    pub fn open(&self, repositories: &Repositories) -> Result<FileTree> {
        Ok(match self {
            Self::Disk => FileTree::Disk,
            Self::Memory(files) => FileTree::Memory(files.clone()),
            Self::Git(snapshot) => FileTree::Git(snapshot.open(repositories)?),
        })
    }
}
