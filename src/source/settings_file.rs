//! Finds and reads the settings file. With `--staged`, the staged settings count, because they apply to the next commit.

use std::env;
use std::path::{Path, PathBuf};

use super::disk;
use super::environment::Environment;
use super::git::{Repositories, Snapshot};
use super::max_size::MaxSize;
use crate::model::Result;

/// The settings of a project, not parsed yet.
#[derive(Clone, Debug)]
pub struct SettingsFile {
    /// Relative to the working directory, unless the user named an absolute path.
    pub path: PathBuf,
    /// The content.
    pub bytes: Vec<u8>,
    /// How the file differs from the one that will be committed.
    pub notices: Vec<String>,
}

impl SettingsFile {
    /// Finds the file with this name in the working directory or in the nearest directory above it.
    pub fn find(name: &str, staged: bool, environment: &Environment) -> Result<Option<Self>> {
        let mut path = PathBuf::from(name);
        for _ in 0..env::current_dir().map_or(1, |working| working.ancestors().count()) {
            if disk::file_type(&path)?.is_some_and(|found| !found.is_dir()) {
                return Self::read(&path, staged, environment).map(Some);
            }
            path = Path::new("..").join(path);
        }
        Ok(None)
    }

    /// Reads the file at this path.
    pub fn read(path: &Path, staged: bool, environment: &Environment) -> Result<Self> {
        let mut file =
            Self { path: path.to_owned(), bytes: disk::read(path, MaxSize::default())?, notices: Vec::new() };
        let found = if staged { Repositories::new(environment).around(path)? } else { None };
        let Some((repository, inside)) = found else { return Ok(file) };
        let (index, name) = (Snapshot::of_index(&repository)?, path.display());
        if !index.exists(&inside)? {
            file.notices.push(format!("`{name}` is used, but will not be committed: run `git add {name}`"));
            return Ok(file);
        }
        let on_disk = std::mem::replace(&mut file.bytes, index.read(&inside, MaxSize::default())?);
        // Git may convert line endings.
        if !String::from_utf8_lossy(&on_disk).lines().eq(String::from_utf8_lossy(&file.bytes).lines()) {
            file.notices.push(format!("the changes to `{name}` do not count yet: run `git add {name}`"));
        }
        Ok(file)
    }
}
