//! Resolves the symlinks in one state of the repository.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use itertools::Itertools;

use crate::lang::{Schemas, SetContents, is_schema};
use crate::model::Result;
use crate::vfs::{FileIndex, TrackedPath, TreePath, without_dots};

/// The schemas behind a link, by their paths from the repository root.
#[derive(Default)]
pub struct HeldSchemas {
    pub files: Vec<PathBuf>,
    /// Whether there may be more schemas than `files`, in a submodule that cannot be read.
    pub is_incomplete: bool,
    /// Whether a symlink leads to a directory outside the repository, which is never read.
    pub is_outside: bool,
}

impl HeldSchemas {
    pub fn may_exist(&self) -> bool {
        self.is_outside || self.may_be_inside()
    }

    pub fn may_be_inside(&self) -> bool {
        self.is_incomplete || !self.files.is_empty()
    }
}

/// A symlink, which gives everything at its target a second path.
pub struct SymlinkPath {
    pub path: PathBuf,
    pub target: PathBuf,
}

impl SymlinkPath {
    /// Returns the path of `file` through this symlink, or `None` if `file` is not at or below the target.
    pub fn path_of(&self, file: &Path) -> Option<PathBuf> {
        let rest = file.strip_prefix(&self.target).ok()?;
        Some(self.path.iter().chain(rest).collect())
    }
}

/// The old or the new state of the repository.
pub struct RepositoryState {
    pub tracked: TrackedPath,
    pub index: Arc<FileIndex>,
}

impl RepositoryState {
    /// Returns `None` if `root` is not in a repository.
    pub fn at(root: &TreePath) -> Result<Option<Self>> {
        let Some(tracked) = root.tree.track(&root.path)? else {
            return Ok(None);
        };
        let index = tracked.index()?.files;
        Ok(Some(Self { tracked, index }))
    }

    /// Whether `path` is a symlink that leads to no schema in git, for example because its target is
    /// missing, ignored or in a submodule.
    pub fn is_unknown(&self, path: &str) -> Result<bool> {
        Ok(match self.index.real_file(path) {
            Some(file) if self.index.contains(file) => false,
            Some(file) => !self.tracked.all_files()?.paths().contains(&file),
            None => {
                self.index.symlink_to_file_or_directory(path).is_some()
                    && !self.index.has_any_below(path)
            }
        })
    }

    /// Adds the schemas at or below `path`. If git has none there, looks at the symlink's target on disk.
    pub fn add_schemas(&self, path: &str, schemas: &mut HeldSchemas) -> Result<()> {
        let below = |name: &str| Path::new(path).join(name);
        if self.index.real_file(path).is_some() {
            schemas.files.push(path.into());
        } else if self.index.has_any_below(path) {
            let files = self.index.below(path).into_iter();
            schemas.files.extend(files.map(|file| below(file.name)));
        } else if let Some(target) = self.target_path(path)? {
            let listing = self.tracked.all_files()?;
            if let Some(submodule) = listing.submodules().find(|top| target.starts_with(top)) {
                schemas.is_incomplete |= !self.on_disk(&submodule.join(".git")).exists()?;
            }
            let target = self.on_disk(&target);
            if self.index.contains(path) && target.exists()? {
                schemas.files.push(path.into());
            }
            // A target that is missing or forbidden cannot be listed.
            let files = target.tree.files_below(&target.path).unwrap_or_default();
            let files = files.iter().map(|file| below(&file.name));
            schemas.files.extend(files.filter(|file| is_schema(file)));
        } else if let Some(text) = self.link_target(path)? {
            let target = without_dots(&Path::new(path).with_file_name(text));
            schemas.is_outside |=
                !self.index.contains(path) && target.is_none_or(|target| target.has_root());
        }
        Ok(())
    }

    /// Returns the symlinks whose targets are inside the repository's directory.
    pub fn symlink_paths(&self) -> Result<Vec<SymlinkPath>> {
        let mut symlinks = Vec::new();
        for symlink in self.tracked.all_files()?.symlinks() {
            // The target can lead through further symlinks inside a submodule, which exist only on disk.
            let place = self
                .target_path(symlink)?
                .map(|target| self.on_disk(&target));
            for location in place.iter().flat_map(TreePath::locations) {
                if let Ok(target) = location.strip_prefix(self.tracked.repository.directory()) {
                    let (path, target) = (symlink.into(), target.into());
                    symlinks.push(SymlinkPath { path, target });
                }
            }
        }
        Ok(symlinks)
    }

    /// Returns the target of a symlink relative to the repository root. Returns `None` if the target is
    /// outside the repository, or contains the symlink and so forms a loop.
    fn target_path(&self, symlink: &str) -> Result<Option<PathBuf>> {
        let path = Path::new(symlink);
        let text = self.link_target(symlink)?;
        let target = text.and_then(|text| without_dots(&path.with_file_name(text)));
        Ok(target.filter(|target| !target.has_root() && !path.starts_with(target)))
    }

    /// Returns the target as written, if `path` is a symlink.
    pub fn link_target(&self, path: &str) -> Result<Option<String>> {
        if self.index.symlink_to_file_or_directory(path).is_none() {
            return Ok(None);
        }
        let TreePath { tree, path } = self.tracked.top().join(path);
        match tree.symlink_text(&path) {
            Err(_) if tree.may_be_unfetched(&path)? => Ok(None),
            text => text,
        }
    }

    fn on_disk(&self, path: &Path) -> TreePath {
        let disk = self.tracked.tree.workspace().disk();
        disk.at(self.tracked.repository.directory().join(path))
    }

    /// Whether any file in `schemas` was read from `directory`.
    pub fn reads_from(&self, directory: &Path, schemas: &Schemas) -> bool {
        let repository = &self.tracked.repository;
        schemas
            .contents()
            .flat_map(SetContents::file_origins)
            .filter_map(|origin| repository.path_from_top(origin.path().as_ref()))
            .any(|file| file.starts_with(directory))
    }
}
