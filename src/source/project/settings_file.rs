//! Finds and reads protoward and buf settings files.
//!
//! Settings live next to the files they govern, so the search starts at the checked path.
//! `--staged` uses the staged settings, because they apply to the next commit.

use std::path::{Path, PathBuf};

use crate::model::{INSTALLED_PACKAGES, Result, is_test_or_third_party};
use crate::source::arguments::{Inputs, Source, place_of};
use crate::vfs::{
    LocatedPath, MaxSize, Snapshot, Workspace, absolute_path, relative_to_here, repository_top,
};

/// An unparsed settings file.
#[derive(Clone, Debug)]
pub struct SettingsFile {
    /// Absolute, or relative to the working directory.
    pub path: PathBuf,
    pub bytes: Vec<u8>,
}

impl SettingsFile {
    /// Searches `place` and its ancestors for a file called `name`. `place` need not exist.
    pub fn nearest(name: &str, place: &Path, inputs: &Inputs) -> Result<Option<PathBuf>> {
        let workspace = inputs.workspace();
        let disk = workspace.disk();
        let Some(start) = real_directory_around(place, &workspace)? else {
            return Ok(None);
        };

        for directory in start.ancestors() {
            let path = relative_to_here(&directory.join(name));

            let exists = if inputs.staged && repository_top(directory).is_some() {
                read_staged(&path, inputs)?.is_some()
            } else {
                // Match broken symlinks so that they cause an error instead of a fallback to
                // different settings.
                disk.is_symlink(&path)? || disk.real_file(&path)?.is_some()
            };
            if exists {
                return Ok(Some(path));
            }
        }
        Ok(None)
    }

    /// Reads the first of `names` found in `directory`. If there is no match, searches
    /// subdirectories up to `depth` levels deep, except symlinks and hidden, test or third-party directories.
    pub fn below(
        directory: &Path,
        names: &[&str],
        depth: u32,
        inputs: &Inputs,
    ) -> Result<Vec<Self>> {
        let disk = inputs.workspace().disk();
        for name in names {
            let path = directory.join(name);
            if disk.exists(&path)? {
                return Ok(vec![Self::read(&path, inputs)?]);
            }
        }
        if depth == 0 {
            return Ok(Vec::new());
        }

        let mut files = Vec::new();
        for child in disk.list(&Path::new(".").join(directory))? {
            if child.is_dir && !child.path.is_symlink() && !is_foreign_directory(&child.name) {
                files.extend(Self::below(
                    &directory.join(&child.name),
                    names,
                    depth - 1,
                    inputs,
                )?);
            }
        }
        Ok(files)
    }

    /// Reads a settings file. With `--staged`, prefers the contents in the index.
    pub fn read(path: &Path, inputs: &Inputs) -> Result<Self> {
        let staged = if inputs.staged {
            read_staged(path, inputs)?
        } else {
            None
        };
        let bytes = if let Some(staged) = staged {
            staged
        } else {
            inputs.workspace().disk().read(path, MaxSize::default())?
        };
        Ok(Self {
            path: path.to_owned(),
            bytes,
        })
    }
}

/// Returns the path at which the search for the settings of `source` starts.
///
/// For a path in a submodule, that is the directory around the submodule. A submodule's own settings only
/// apply to a check that runs inside it.
pub fn settings_place(source: &Source, inputs: &Inputs) -> Result<Option<PathBuf>> {
    let Some(place) = place_of(source) else {
        return Ok(None);
    };
    let top = repository_top(&place);
    if top.is_some()
        && top != repository_top(Path::new("."))
        && let Some(tracked) = inputs.workspace().try_track(&place)?
        && let Some(submodule) = tracked.enclosing_submodule()?
    {
        return Ok(tracked
            .repository
            .path_on_disk(&submodule.with_file_name("")));
    }
    Ok(Some(place))
}

/// Returns the nearest existing directory at or above `place`. Tracked symlinks are not followed.
/// Otherwise, a pull request could turn `proto/` into a symlink to a project with laxer settings.
fn real_directory_around(place: &Path, workspace: &Workspace) -> Result<Option<PathBuf>> {
    let Some(absolute) = absolute_path(place) else {
        return Ok(None);
    };
    for ancestor in absolute.ancestors() {
        if ancestor.is_dir() && workspace.disk().contains(ancestor)? {
            return workspace
                .repositories()
                .trusted_directory(ancestor)
                .map(Some);
        }
    }
    Ok(None)
}

/// Whether a directory is hidden or contains tests or third-party code.
fn is_foreign_directory(name: &str) -> bool {
    name.starts_with('.')
        || name == INSTALLED_PACKAGES
        || is_test_or_third_party(&format!("{name}/"), "")
}

/// Returns the staged contents of a file, if it is in the index.
fn read_staged(on_disk: &Path, inputs: &Inputs) -> Result<Option<Vec<u8>>> {
    let Some(LocatedPath { repository, path }) =
        inputs.workspace().repositories().try_locate(on_disk)?
    else {
        return Ok(None);
    };

    let index = Snapshot::of_index(&repository)?;
    if !index.exists(&path)? {
        return Ok(None);
    }
    index.read(&path, MaxSize::default()).map(Some)
}
