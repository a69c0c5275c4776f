//! Reads files and directories, from disk or from git.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::file_index::FileIndex;
use super::git::{self, Repositories, Snapshot};
use super::read::read_file;
use super::{InputError, MaxSize};

/// The files on disk, or those of a git commit or of the git index.
#[derive(Clone, Debug)]
pub(super) enum FileTree {
    Disk,
    /// Paths start at the top of the repository.
    Git(Rc<Snapshot>),
}

impl FileTree {
    pub(super) fn snapshot(&self) -> Option<&Snapshot> {
        match self {
            Self::Disk => None,
            Self::Git(snapshot) => Some(snapshot),
        }
    }

    pub(super) fn exists(&self, path: &Path) -> bool {
        match self {
            Self::Disk => path.exists(),
            Self::Git(snapshot) => snapshot.exists(path),
        }
    }

    pub(super) fn is_dir(&self, path: &Path) -> bool {
        match self {
            Self::Disk => path.is_dir(),
            Self::Git(snapshot) => snapshot.is_dir(path),
        }
    }

    /// The sources that git knows. `None` if `top` is not the top of a repository.
    pub(super) fn known_sources(&self, top: &Path, repositories: &Repositories) -> Option<Rc<FileIndex>> {
        match self {
            Self::Disk if top.join(".git").exists() => git::work_tree_sources(top, repositories),
            Self::Disk => None,
            Self::Git(snapshot) => snapshot.sources(),
        }
    }

    pub(super) fn is_link(&self, path: &Path) -> bool {
        match self {
            Self::Disk => path.is_symlink(),
            Self::Git(snapshot) => snapshot.is_link(path),
        }
    }

    /// The names in a directory with their paths, and whether each leads to a directory. Sorted by name.
    pub(super) fn list(
        &self,
        directory: &Path,
        input: &str,
    ) -> Result<Vec<(String, PathBuf, bool)>, InputError> {
        let failed = |error: io::Error| InputError::from_io(&error, input, directory);
        let mut names = Vec::new();
        match self {
            Self::Disk => {
                for entry in fs::read_dir(directory).map_err(failed)? {
                    let entry = entry.map_err(failed)?;
                    let (kind, path) = (entry.file_type().map_err(failed)?, entry.path());
                    let is_dir = kind.is_dir() || kind.is_symlink() && path.is_dir();
                    names.push((entry.file_name().to_string_lossy().into_owned(), path, is_dir));
                }
            }
            Self::Git(snapshot) => {
                for name in snapshot.names(directory, input)? {
                    let path = directory.join(&name);
                    let is_dir = snapshot.is_dir(&path);
                    names.push((name, path, is_dir));
                }
            }
        }
        names.sort_unstable();
        Ok(names)
    }

    pub(super) fn read(&self, path: &Path, input: &str, max_size: MaxSize) -> Result<Vec<u8>, InputError> {
        match self {
            Self::Disk => read_file(path, input, max_size),
            Self::Git(snapshot) => snapshot.read(path, input, max_size),
        }
    }

    /// The path to show for a position in a file. For a staged file, this is the file in the work tree.
    pub(super) fn editable_path(&self, path: &Path) -> String {
        match self {
            Self::Disk => path.display().to_string(),
            Self::Git(snapshot) => snapshot.editable_path(path),
        }
    }

    /// A path as it is shown in messages.
    pub(super) fn shown(&self, path: &Path) -> String {
        match self {
            Self::Disk => path.display().to_string(),
            Self::Git(snapshot) => snapshot.shown(path),
        }
    }
}
