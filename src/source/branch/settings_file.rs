//! Finds and reads the settings file. With `--staged`, the staged settings count, because they apply to the next commit.

#![expect(
    clippy::disallowed_names,
    clippy::fn_params_excessive_bools,
    reason = "old style, to be replaced"
)]

use std::env;
use std::path::{Path, PathBuf};

use itertools::Itertools;

use crate::model::Result;
use crate::protobuf::is_test_or_third_party;
use crate::source::system::{Environment, MaxSize, disk, repository_top};
use crate::source::tree::{FileTree, LocatedPath, Repositories, Snapshot};

/// The settings of a project, not parsed yet.
#[derive(Clone, Debug)]
pub struct SettingsFile {
    /// Relative to the working directory, unless the user named an absolute path.
    pub path: PathBuf,
    /// The content.
    pub bytes: Vec<u8>,
    /// How the file differs from the one that will be committed.
    pub notice: Option<String>,
}

impl SettingsFile {
    /// Finds the file with this name in the working directory or in the nearest directory above it.
    pub fn find(name: &str, staged: bool, environment: &Environment) -> Result<Option<Self>> {
        let mut path = PathBuf::from(name);
        for _ in 0..env::current_dir().map_or(1, |working| working.ancestors().count()) {
            let is_on_disk = disk::file_type(&path)?.is_some_and(|found| !found.is_dir());
            if is_on_disk || (staged && read_staged(&path, environment)?.is_some()) {
                return Self::read(&path, staged, environment).map(Some);
            }
            path = Path::new("..").join(path);
        }
        Ok(None)
    }

    /// Reads the first file with one of these names in a directory. If there is none, does the same in its subdirectories, down to
    /// some depth. Hidden ones and those with other people's code are left out.
    pub fn below(directory: &Path, names: &[&str], depth: u32) -> Result<Vec<Self>> {
        for path in names.iter().map(|name| directory.join(name)) {
            if disk::exists(&path)? {
                return Ok(vec![Self::read(&path, false, &Environment::default())?]);
            }
        }
        let entries = if depth == 0 {
            Vec::new()
        } else {
            FileTree::DISK.list(&Path::new(".").join(directory))?
        };
        let is_foreign = |name: &str| {
            name.starts_with('.')
                || name == "node_modules"
                || is_test_or_third_party(&format!("{name}/"), "")
        };
        let own = entries
            .iter()
            .filter(|it| it.is_dir && !it.path.is_symlink() && !is_foreign(&it.name));
        own.map(|it| Self::below(&directory.join(&it.name), names, depth - 1))
            .flatten_ok()
            .collect()
    }

    /// Reads the file at this path.
    pub fn read(path: &Path, staged: bool, environment: &Environment) -> Result<Self> {
        let (on_disk, name) = (disk::read(path, MaxSize::default()), path.display());
        let is_in_repository = staged && repository_top(path).is_some();
        let Some(bytes) = staged
            .then(|| read_staged(path, environment))
            .transpose()?
            .flatten()
        else {
            let notice = is_in_repository.then(|| {
                format!("`{name}` is used, but will not be committed: run `git add {name}`")
            });
            return Ok(Self {
                path: path.to_owned(),
                bytes: on_disk?,
                notice,
            });
        };
        // Git may convert line endings.
        let staged = String::from_utf8_lossy(&bytes);
        let is_same =
            on_disk.is_ok_and(|it| String::from_utf8_lossy(&it).lines().eq(staged.lines()));
        let notice = (!is_same)
            .then(|| format!("the changes to `{name}` do not count yet: run `git add {name}`"));
        Ok(Self {
            path: path.to_owned(),
            bytes,
            notice,
        })
    }
}

/// The content of a file in the index, if it is there.
fn read_staged(path: &Path, environment: &Environment) -> Result<Option<Vec<u8>>> {
    let Some(LocatedPath {
        repository,
        path: inside,
    }) = Repositories::new(environment).try_locate(path)?
    else {
        return Ok(None);
    };
    let index = Snapshot::of_index(&repository)?;
    index
        .exists(&inside)?
        .then(|| index.read(&inside, MaxSize::default()))
        .transpose()
}
