//! A file system view of a commit or the index.
//!
//! Paths are relative to the repository root. Symlinks are followed as on disk, but never out of
//! the repository.

use std::hash::{Hash, Hasher};
use std::mem;
use std::path::{Component, Path, PathBuf};
use std::sync::Arc;

use super::objects::{Directory, EntryKind, INDEX_ID, TreeEntry};
use super::repository::Repository;
use crate::model::{ErrorKind, InputError, Origin, Result, with_slashes};
use crate::vfs::disk;
use crate::vfs::file_names::Child;
use crate::vfs::max_size::MaxSize;
use crate::vfs::paths::MAX_SYMLINKS;

/// The maximum length of a symlink target. Symlinks with longer targets are treated as broken, as
/// on Linux.
const MAX_SYMLINK_LENGTH: usize = 4096;

/// The files in a commit or the index.
#[derive(Clone, Debug)]
pub struct Snapshot {
    pub repository: Arc<Repository>,
    /// The name for display only, such as `v1.4` or "the index".
    pub name: Arc<str>,
    /// The full commit ID, or `None` for the index.
    pub commit: Option<Arc<str>>,
    /// The root tree ID.
    root: Arc<str>,
}

/// Where the targets of symlinks are read from.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum SymlinkSource {
    /// The blobs of the commit or the index.
    Objects,
    /// The working tree, falling back to the blob if the symlink is not on disk. If `core.symlinks` is
    /// false, git checks out a symlink as a text file that contains the target.
    WorkTree,
}

/// Snapshots are equal if they show the same commit or index, under any name.
impl PartialEq for Snapshot {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.repository, &other.repository) && self.commit == other.commit
    }
}

impl Eq for Snapshot {}

impl Hash for Snapshot {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.commit.hash(state);
    }
}

/// The entry at a path after following symlinks.
struct ResolvedEntry {
    real_path: PathBuf,
    entry: TreeEntry,
}

impl Snapshot {
    /// Creates a snapshot from the IDs of a commit and its tree. `name` appears in diagnostics.
    pub fn of_commit(repository: &Arc<Repository>, name: &str, commit: &str, tree: &str) -> Self {
        Self {
            repository: Arc::clone(repository),
            name: name.into(),
            commit: Some(commit.into()),
            root: tree.into(),
        }
    }

    /// Creates a snapshot of the staged files.
    pub fn of_index(repository: &Arc<Repository>) -> Result<Self> {
        repository.load_index()?;
        Ok(Self {
            repository: Arc::clone(repository),
            name: "the index".into(),
            commit: None,
            root: INDEX_ID.into(),
        })
    }

    pub fn is_index(&self) -> bool {
        *self.root == *INDEX_ID
    }

    /// Returns the ID of the root tree, or `None` for the index.
    pub(super) fn root_tree(&self) -> Option<&Arc<str>> {
        (!self.is_index()).then_some(&self.root)
    }

    pub fn origin(&self, path: &Path) -> Origin {
        let path = with_slashes(path);
        if self.is_index() {
            return Origin::Staged(path);
        }
        Origin::Commit {
            revision: self.name.to_string(),
            path,
        }
    }

    /// Whether `path` exists, following symlinks.
    pub fn exists(&self, path: &Path) -> Result<bool> {
        Ok(self.resolve(path)?.is_some())
    }

    /// Whether `path` is known to be missing. One that leads out of the repository is not: planning it as a version reports why.
    pub fn lacks(&self, path: &Path) -> bool {
        self.contains(path).is_ok_and(|contains| !contains)
    }

    /// Like [`Self::exists`], but for user-supplied paths. Fails if `path` is in a submodule.
    pub fn contains(&self, path: &Path) -> Result<bool> {
        let Some(submodule) = self.enclosing_submodule(path)? else {
            return self.exists(path);
        };

        let message = format!(
            "`{}` is a submodule, which is a separate repository",
            with_slashes(submodule)
        );
        let help = "run the command inside it";
        Err(InputError::new(ErrorKind::Usage, &self.origin(path), message).help(help))
    }

    /// Builds the error for a path that does not exist.
    pub fn missing(&self, path: &Path) -> InputError {
        let message = format!("`{}` does not exist in {}", with_slashes(path), self.name);
        InputError::new(ErrorKind::NotFound, &self.origin(path), message)
    }

    /// Whether `path` is a directory, following symlinks.
    pub fn is_dir(&self, path: &Path) -> Result<bool> {
        Ok(self.kind(path)? == Some(EntryKind::Directory))
    }

    /// Whether the last component of `path` is a symlink.
    pub fn is_symlink(&self, path: &Path) -> Result<bool> {
        let entry = self.entry(path)?;
        Ok(entry.is_some_and(|entry| entry.kind == EntryKind::Symlink))
    }

    /// Returns the unresolved target of a symlink, or `None` if `path` is not a symlink.
    pub fn symlink_text(&self, path: &Path) -> Result<Option<Vec<u8>>> {
        match self.entry(path)? {
            Some(entry) if entry.kind == EntryKind::Symlink => self
                .repository
                .read_object(&entry.id, || self.origin(path), MaxSize::default())
                .map(Some),
            _ => Ok(None),
        }
    }

    /// Looks up `path` without following its last component.
    pub(super) fn entry(&self, path: &Path) -> Result<Option<TreeEntry>> {
        let (Some(parent), Some(name)) = (path.parent(), path.file_name()) else {
            return Ok(None);
        };
        if !self.is_dir(parent)? {
            return Ok(None);
        }
        let directory = self.directory_at(parent)?;
        Ok(directory.get(&*name.to_string_lossy()).cloned())
    }

    pub fn list(&self, directory: &Path) -> Result<Vec<Child>> {
        let mut children = Vec::new();
        for entry in self.directory_at(directory)?.keys() {
            let path = directory.join(entry);
            let name = Child::name_of(&path);
            let is_dir = self.is_dir(&path)?;
            children.push(Child { name, path, is_dir });
        }
        Ok(children)
    }

    /// Reads a file. Fails if `path` does not resolve to a regular file or exceeds `max_size`.
    pub fn read(&self, path: &Path, max_size: MaxSize) -> Result<Vec<u8>> {
        let Some(ResolvedEntry { entry, .. }) = self.resolve(path)? else {
            return Err(self.missing(path));
        };

        let origin = || self.origin(path);
        let problem = match entry.kind {
            EntryKind::File => {
                let blob = self.repository.read_object(&entry.id, origin, max_size)?;
                return self.repository.with_lfs_contents(blob, origin, max_size);
            }
            EntryKind::Unmerged => "has merge conflicts",
            EntryKind::Directory | EntryKind::Symlink | EntryKind::Submodule => {
                "is not a regular file"
            }
        };
        Err(InputError::new(ErrorKind::Unreadable, &origin(), problem))
    }

    /// Returns the ID of the object at `path`, following symlinks.
    pub fn object_id(&self, path: &Path) -> Result<Option<Arc<str>>> {
        Ok(self.resolve(path)?.map(|resolved| resolved.entry.id))
    }

    /// Like [`Self::object_id`], but returns `None` for a directory or a submodule.
    pub(super) fn file_id(&self, path: &Path) -> Result<Option<Arc<str>>> {
        let resolved = self.resolve(path)?;
        Ok(resolved.and_then(|resolved| resolved.entry.id_if(EntryKind::File)))
    }

    /// Resolves the symlinks in `path`. Returns `None` if it does not exist.
    pub fn real_path(&self, path: &Path) -> Result<Option<PathBuf>> {
        self.real_path_with(path, SymlinkSource::Objects)
    }

    /// Like [`Self::real_path`], but returns `None` for a directory.
    pub fn real_file(&self, path: &Path) -> Result<Option<PathBuf>> {
        match self.resolve(path)? {
            Some(file) if file.entry.kind != EntryKind::Directory => Ok(Some(file.real_path)),
            _ => Ok(None),
        }
    }

    /// Like [`Self::real_path`], but sees unstaged edits to symlinks.
    ///
    /// The result is always a path in this snapshot, so a symlink cannot expose an untracked file such
    /// as `.env`.
    pub fn real_path_in_work_tree(&self, path: &Path) -> Result<Option<PathBuf>> {
        self.real_path_with(path, SymlinkSource::WorkTree)
    }

    pub(super) fn real_path_with(
        &self,
        path: &Path,
        source: SymlinkSource,
    ) -> Result<Option<PathBuf>> {
        let resolved = self.resolve_with(path, source)?;
        Ok(resolved.map(|resolved| resolved.real_path))
    }

    /// Returns the submodule at or above `path`, if any.
    pub(super) fn enclosing_submodule<'p>(&self, path: &'p Path) -> Result<Option<&'p Path>> {
        // Submodules have no children in the tree, so only check the nearest existing ancestor.
        for ancestor in path.ancestors() {
            match self.kind(ancestor)? {
                Some(EntryKind::Submodule) => return Ok(Some(ancestor)),
                Some(_) => return Ok(None),
                None => {}
            }
        }
        Ok(None)
    }

    fn kind(&self, path: &Path) -> Result<Option<EntryKind>> {
        Ok(self.resolve(path)?.map(|resolved| resolved.entry.kind))
    }

    /// Returns the entries of the directory at `path`. Fails if it is not a directory.
    fn directory_at(&self, path: &Path) -> Result<Arc<Directory>> {
        match self.resolve(path)? {
            Some(directory) if directory.entry.kind == EntryKind::Directory => {
                self.read_directory(&directory.entry)
            }
            _ => Err(self.missing(path)),
        }
    }

    fn read_directory(&self, directory: &TreeEntry) -> Result<Arc<Directory>> {
        let origin = || self.origin(Path::new(""));
        self.repository.read_tree(&directory.id, origin)
    }

    fn resolve(&self, path: &Path) -> Result<Option<ResolvedEntry>> {
        self.resolve_with(path, SymlinkSource::Objects)
    }

    /// Resolves `path` one component at a time, following symlinks.
    ///
    /// Returns `None` if the path does not exist, escapes the repository or contains a broken
    /// symlink.
    fn resolve_with(&self, path: &Path, source: SymlinkSource) -> Result<Option<ResolvedEntry>> {
        let mut remaining_parts = parts_in_reverse(path);
        let mut position = TreePosition::at_top(&self.root);
        let mut symlinks_followed = 0;

        while let Some(part) = remaining_parts.pop() {
            if part == ".." {
                if position.is_at_top() {
                    // The path leaves the repository.
                    return Ok(None);
                }
                position.leave_directory();
                continue;
            }
            let Some(entry) = self
                .read_directory(&position.directory)?
                .get(&part)
                .cloned()
            else {
                return Ok(None);
            };

            match entry.kind {
                EntryKind::Directory => position.enter_directory(&part, entry),
                EntryKind::Symlink => {
                    let symlink = position.path.join(part);
                    let target = match self.read_symlink(&entry, &symlink, source)? {
                        SymlinkTarget::Relative(target) => target,
                        SymlinkTarget::FromTop(target) => {
                            position = TreePosition::at_top(&self.root);
                            target
                        }
                        SymlinkTarget::Broken => return Ok(None),
                    };

                    // Guard against symlink loops.
                    symlinks_followed += 1;
                    if symlinks_followed > MAX_SYMLINKS {
                        return Ok(None);
                    }
                    remaining_parts.extend(parts_in_reverse(&target));
                }
                // An intermediate component is not a directory.
                _ if !remaining_parts.is_empty() => return Ok(None),
                _ => {
                    let real_path = position.path.join(part);
                    return Ok(Some(ResolvedEntry { real_path, entry }));
                }
            }
        }

        // The path ends at a directory.
        Ok(Some(ResolvedEntry {
            real_path: position.path,
            entry: position.directory,
        }))
    }

    /// Reads the target of the symlink at `path`.
    fn read_symlink(
        &self,
        symlink: &TreeEntry,
        path: &Path,
        source: SymlinkSource,
    ) -> Result<SymlinkTarget> {
        let on_disk = self.repository.directory().join(path);
        let checked_out = match source {
            SymlinkSource::Objects => None,
            SymlinkSource::WorkTree => disk::symlink_text(&on_disk)?,
        };
        let content = match checked_out {
            Some(text) => text,
            None => self.repository.read_object(
                &symlink.id,
                || self.origin(path),
                MaxSize::default(),
            )?,
        };
        if content.len() > MAX_SYMLINK_LENGTH {
            return Ok(SymlinkTarget::Broken);
        }

        let target = PathBuf::from(String::from_utf8_lossy(&content).into_owned());
        if !target.has_root() {
            return Ok(SymlinkTarget::Relative(target));
        }
        match self.repository.path_from_top(&target) {
            Some(from_top) => Ok(SymlinkTarget::FromTop(from_top)),
            None => Ok(SymlinkTarget::Broken),
        }
    }
}

enum SymlinkTarget {
    /// A path relative to the symlink's parent directory.
    Relative(PathBuf),
    /// An absolute path into the working tree, made relative to the repository root.
    FromTop(PathBuf),
    /// The target is too long, or is an absolute path outside the working tree.
    Broken,
}

/// The directory that [`Snapshot::resolve`] has reached.
struct TreePosition {
    directory: TreeEntry,
    /// The path of `directory`, with symlinks resolved.
    path: PathBuf,
    /// The ancestors of `directory`, root first.
    ancestors: Vec<TreeEntry>,
}

impl TreePosition {
    fn at_top(root: &Arc<str>) -> Self {
        Self {
            directory: TreeEntry {
                kind: EntryKind::Directory,
                id: Arc::clone(root),
            },
            path: PathBuf::new(),
            ancestors: Vec::new(),
        }
    }

    fn is_at_top(&self) -> bool {
        self.ancestors.is_empty()
    }

    fn enter_directory(&mut self, name: &str, directory: TreeEntry) {
        let parent = mem::replace(&mut self.directory, directory);
        self.ancestors.push(parent);
        self.path.push(name);
    }

    fn leave_directory(&mut self) {
        if let Some(parent) = self.ancestors.pop() {
            self.directory = parent;
            self.path.pop();
        }
    }
}

/// Returns the components of `path` as a stack, first component on top. Omits `.`.
fn parts_in_reverse(path: &Path) -> Vec<String> {
    path.components()
        .rev()
        .filter(|part| matches!(part, Component::Normal(_) | Component::ParentDir))
        .map(|part| part.as_os_str().to_string_lossy().into_owned())
        .collect()
}
