//! Finds and reads files with settings: ours, and those of buf.
//!
//! Settings go with the files that they are about, so the search starts at the checked path. With
//! `--staged`, the staged settings count, because they apply to the next commit.

use std::path::{Path, PathBuf};

use crate::model::{Result, is_test_or_third_party};
use crate::source::request::{Inputs, Source};
use crate::vfs::{
    FileTree, GitPath, LocatedPath, MaxSize, Repositories, Snapshot, absolute_path, disk,
    reject_escaping_symlinks, relative_to_here, repository_top,
};

/// The settings of a project, not parsed yet.
#[derive(Clone, Debug)]
pub struct SettingsFile {
    /// Where the file is. A relative path starts at the working directory.
    pub path: PathBuf,
    /// The content.
    pub bytes: Vec<u8>,
}

impl SettingsFile {
    /// Returns the path of the nearest file with this name at or above `place`, which is a file or
    /// directory that need not exist.
    pub fn nearest(name: &str, place: &Path, inputs: &Inputs) -> Result<Option<PathBuf>> {
        let Some(start) = real_directory_around(place)? else {
            return Ok(None);
        };

        for directory in start.ancestors() {
            let path = relative_to_here(&directory.join(name));

            let exists = if inputs.staged && repository_top(directory).is_some() {
                read_staged(&path, inputs)?.is_some()
            } else {
                // A broken symlink counts, so that it leads to an error and not to other settings.
                disk::file_type(&path)?.is_some_and(|found| !found.is_dir())
            };
            if exists {
                return Ok(Some(path));
            }
        }
        Ok(None)
    }

    /// Reads the first file with one of these names in a directory. If there is none, does the same
    /// in its subdirectories, down to some depth.
    pub fn below(directory: &Path, names: &[&str], depth: u32) -> Result<Vec<Self>> {
        for name in names {
            let path = directory.join(name);
            if disk::exists(&path)? {
                return Ok(vec![Self::read(&path, &Inputs::default())?]);
            }
        }
        if depth == 0 {
            return Ok(Vec::new());
        }

        let mut files = Vec::new();
        for child in FileTree::Disk.list(&Path::new(".").join(directory))? {
            if child.is_dir && !child.path.is_symlink() && !is_foreign_directory(&child.name) {
                files.extend(Self::below(&directory.join(&child.name), names, depth - 1)?);
            }
        }
        Ok(files)
    }

    /// Reads the file at this path.
    pub fn read(path: &Path, inputs: &Inputs) -> Result<Self> {
        // Errors and findings quote lines of the file.
        FileTree::Disk.reject_symlinks_to_secrets(path)?;

        let staged = if inputs.staged {
            read_staged(path, inputs)?
        } else {
            None
        };
        let bytes = if let Some(staged) = staged {
            staged
        } else {
            let target = Repositories::new(&inputs.environment).follow_text_symlinks(path)?;
            disk::read(target.as_deref().unwrap_or(path), MaxSize::default())?
        };
        Ok(Self {
            path: path.to_owned(),
            bytes,
        })
    }
}

/// Returns where a source is on disk or, if it is read from git, where it would be checked out.
/// Returns `None` if it has no path.
pub fn place_of(source: &Source) -> Option<PathBuf> {
    let Source::Git { path, .. } = source else {
        return source.path().map(Path::to_owned);
    };
    match path.as_ref()? {
        GitPath::OnDisk(path) => Some(path.clone()),
        GitPath::FromTop(path) => Some(repository_top(Path::new("."))?.join(path)),
    }
}

/// Returns the nearest existing directory at or above a path. Its links are resolved, so that all
/// ways to a directory lead to the same settings.
fn real_directory_around(place: &Path) -> Result<Option<PathBuf>> {
    let Some(absolute) = absolute_path(place) else {
        return Ok(None);
    };
    for ancestor in absolute.ancestors() {
        if disk::is_dir(ancestor)? {
            reject_escaping_symlinks(ancestor)?;
            return disk::real(ancestor);
        }
    }
    Ok(None)
}

/// Whether a directory is hidden, or has tests or other people's code.
fn is_foreign_directory(name: &str) -> bool {
    name.starts_with('.')
        || name == "node_modules"
        || is_test_or_third_party(&format!("{name}/"), "")
}

/// Returns the content of a file in the index, if it is there.
fn read_staged(on_disk: &Path, inputs: &Inputs) -> Result<Option<Vec<u8>>> {
    let repositories = Repositories::new(&inputs.environment);
    let Some(LocatedPath { repository, path }) = repositories.try_locate(on_disk)? else {
        return Ok(None);
    };

    let index = Snapshot::of_index(&repository)?;
    if !index.exists(&path)? {
        return Ok(None);
    }
    index.read(&path, MaxSize::default()).map(Some)
}
