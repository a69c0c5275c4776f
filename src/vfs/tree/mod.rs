//! A common interface to files on disk, in memory, in a commit or in the git index.
//!
//! [`FileTree`] is the only way to read a checked file. Its storage is private, so that callers treat all
//! trees alike. `checkout` adds what git knows about a tree, `index` lists its schemas, `walk` lists
//! directories without git, `diff` compares two trees, `overlay` mixes them, `submodules` adds the
//! files of other repositories, and `json_files` saves repeated reads.

mod walk;
mod checkout;
mod index;
mod diff;
mod overlay;
mod submodules;
mod json_files;

use std::any::{Any, TypeId};
use std::hash::{Hash, Hasher};
use std::path::{Path, PathBuf};
use std::sync::Arc;

pub use checkout::TrackedPath;
pub use diff::TreeDiff;
pub use index::{DirectoryFile, TreeIndex};
use json_files::JsonFiles;
pub use walk::walk_files;

use super::cache::Cache;
use super::changed_files::ChangedFiles;
use super::disk;
use super::environment::Environment;
use super::file_index::FileIndex;
use super::file_names::{Child, FileFilter, FileTypes, is_file_of_type};
use super::file_system::FileSystem;
use super::git::{LocatedPath, Repositories, Repository, Snapshot};
use super::max_size::MaxSize;
use super::memory::MemoryFiles;
use super::paths::{absolute_path, path_below, relative_to, repository_top, without_dots};
use crate::model::{ErrorKind, InputError, Origin, Result};
use crate::vfs::memoized;

/// Everything that one run knows about the disk and its repositories. Cheap to clone.
///
/// Each repository, baseline, listing and diff is resolved once, and shared by all subjects and
/// threads. Create a new workspace after changing a file.
#[derive(Clone, Debug)]
pub struct Workspace(Arc<WorkspaceState>);

#[derive(Debug)]
struct WorkspaceState {
    file_system: FileSystem,
    /// Keyed by the tree and its indexed directory.
    indexes: Cache<(Storage, PathBuf), Arc<FileIndex>>,
    /// Keyed by the old and the new state of a repository.
    changes: Cache<(Snapshot, Storage), Arc<ChangedFiles>>,
    /// See [`TreePath::fact`].
    facts: Cache<(Storage, PathBuf, TypeId), AnyFact>,
    json_files: JsonFiles,
}

type AnyFact = Arc<dyn Any + Send + Sync>;

impl Workspace {
    pub fn new(environment: &Environment, file_types: FileTypes) -> Self {
        Self(Arc::new(WorkspaceState {
            file_system: FileSystem::new(Repositories::new(environment, file_types)),
            indexes: Cache::default(),
            changes: Cache::default(),
            facts: Cache::default(),
            json_files: JsonFiles::default(),
        }))
    }

    pub fn repositories(&self) -> &Repositories {
        &self.0.file_system.repositories
    }

    /// Returns the file system, whose paths are absolute or relative to the working directory.
    pub fn disk(&self) -> FileTree {
        self.tree(Storage::Disk)
    }

    pub fn memory(&self, files: &MemoryFiles) -> FileTree {
        self.tree(Storage::Memory(files.clone()))
    }

    /// Returns a commit or the index, whose paths are relative to the repository root.
    pub fn snapshot(&self, snapshot: &Snapshot) -> FileTree {
        self.tree(Storage::Git(snapshot.clone()))
    }

    /// Like [`Self::snapshot`], but the tree's [index](FileTree::index) only has the given `files`. This
    /// saves listing the whole commit. Its other files can still be read by path.
    pub fn part_of(&self, snapshot: &Snapshot, files: Vec<String>) -> FileTree {
        FileTree(Arc::new(Tree {
            workspace: self.clone(),
            storage: Storage::Git(snapshot.clone()),
            changed_on_disk: None,
            listed: Some(Arc::new(FileIndex::new(files, Vec::new()))),
            overlays: Vec::new(),
            superproject: None,
        }))
    }

    fn tree(&self, storage: Storage) -> FileTree {
        FileTree(Arc::new(Tree {
            workspace: self.clone(),
            storage,
            changed_on_disk: None,
            listed: None,
            overlays: Vec::new(),
            superproject: None,
        }))
    }
}

/// Where files are read from. Cheap to clone.
///
/// A tree follows symlinks, but never a tracked one out of its repository or to a secret.
#[derive(Clone, Debug)]
pub struct FileTree(Arc<Tree>);

#[derive(Debug)]
struct Tree {
    workspace: Workspace,
    storage: Storage,
    /// The files that differ between this snapshot and the working tree. If set, all other files are read
    /// from disk, which is faster than asking git. See [`FileTree::for_reading`].
    changed_on_disk: Option<Arc<ChangedFiles>>,
    /// If set, these files are used instead of listing the snapshot. See [`Workspace::part_of`].
    listed: Option<Arc<FileIndex>>,
    /// The paths of this snapshot that are read from other trees. See [`FileTree::with_overlay`].
    overlays: Vec<(PathBuf, TreePath)>,
    /// Set if the files of submodules count as files of this repository. See [`TreeDiff::through_submodules`].
    superproject: Option<Arc<Repository>>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Storage {
    Disk,
    Memory(MemoryFiles),
    Git(Snapshot),
}

/// A path within a specific tree.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct TreePath {
    pub tree: FileTree,
    pub path: PathBuf,
}

/// Identifies the contents of a file without reading it. On disk and in git, equal keys imply equal contents.
/// The key of an in-memory file is only its path, so such keys must not be compared between trees.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ContentKey {
    location: PathBuf,
    blob: Option<Arc<str>>,
}

/// Reading.
impl FileTree {
    /// Reads a regular file. Fails if it is too large, or if confinement forbids it.
    pub fn read(&self, path: &Path, max_size: MaxSize) -> Result<Vec<u8>> {
        if let Some(file) = self.overlaid(path) {
            return file.read(max_size);
        }
        if is_file_of_type(path, ".json") && !matches!(self.0.storage, Storage::Memory(_)) {
            return self.workspace().0.json_files.read(self, path, max_size);
        }
        self.read_from_storage(path, max_size)
    }

    fn read_from_storage(&self, path: &Path, max_size: MaxSize) -> Result<Vec<u8>> {
        match &self.0.storage {
            Storage::Disk => self.file_system().read(path, max_size),
            Storage::Memory(files) => files.read(path, max_size),
            Storage::Git(_) if self.is_read_from_disk(path) => {
                self.file_system().read(&self.location(path), max_size)
            }
            Storage::Git(snapshot) => snapshot.read(path, max_size),
        }
    }

    /// Like [`Self::read`], for a path that comes from an import, and is therefore untrusted. In a
    /// repository, fails for an untracked file that does not match `is_importable`, such as `.env`.
    pub fn read_import(
        &self,
        path: &Path,
        is_importable: FileFilter,
        max_size: MaxSize,
    ) -> Result<Vec<u8>> {
        if self.0.storage == Storage::Disk && !is_importable(path) && repository_top(path).is_some()
        {
            self.repositories().reject_secret(path, is_importable)?;
        }
        self.read(path, max_size)
    }

    /// Whether [`Self::read`] takes a file from disk, and not from git or memory. This also holds for the
    /// unchanged files of a snapshot that [`Self::for_reading`] has optimized.
    pub fn is_read_from_disk(&self, path: &Path) -> bool {
        match &self.0.changed_on_disk {
            Some(changed) => !changed.contains(path),
            None => self.0.storage == Storage::Disk,
        }
    }

    /// Returns a key under which the trees of a repository can share the work of loading a file.
    pub fn content_key(&self, path: &Path) -> Result<ContentKey> {
        if let Some(file) = self.overlaid(path) {
            return file.tree.content_key(&file.path);
        }

        let blob = match self.snapshot() {
            Some(snapshot) if !self.is_read_from_disk(path) => snapshot.object_id(path)?,
            _ => None,
        };
        Ok(ContentKey {
            location: self.location(path),
            blob,
        })
    }

    /// Returns the [key](Self::content_key) of a file that is read from git. Many commits have the same one.
    pub fn blob_key(&self, path: &Path) -> Option<ContentKey> {
        self.snapshot()?;
        self.content_key(path).ok().filter(|key| key.blob.is_some())
    }

    /// Lists a directory, sorted by name.
    pub fn list(&self, directory: &Path) -> Result<Vec<Child>> {
        if let Some(other) = self.overlaid(directory) {
            let moved = |child: Child| Child {
                path: directory.join(&child.name),
                ..child
            };
            return Ok(other
                .tree
                .list(&other.path)?
                .into_iter()
                .map(moved)
                .collect());
        }
        let mut children = match &self.0.storage {
            Storage::Disk => self.file_system().list(directory)?,
            Storage::Memory(files) => files.list(directory),
            Storage::Git(snapshot) => snapshot.list(directory)?,
        };
        children.sort_unstable();
        children.dedup();
        Ok(children)
    }

    /// Whether errors must avoid quoting a file, because it is untracked and fails `is_schema`.
    pub fn is_confidential(&self, path: &Path, is_schema: FileFilter) -> Result<bool> {
        Ok(self.0.storage == Storage::Disk
            && self.repositories().is_confidential(path, is_schema)?)
    }
}

/// Looking up paths. All of these follow symlinks, except `is_symlink` and `symlink_text`.
impl FileTree {
    /// Resolves symlinks and `..`. Returns `None` if the path does not exist.
    pub fn real_path(&self, path: &Path) -> Result<Option<PathBuf>> {
        if let Some(file) = self.overlaid(path) {
            return Ok(file.exists()?.then(|| without_dots(path)).flatten());
        }

        match &self.0.storage {
            Storage::Disk => self.file_system().real_path(path),
            Storage::Memory(files) => {
                let mut spellings = std::iter::once(path.to_owned()).chain(without_dots(path));
                Ok(spellings.find(|path| files.is_file(path) || files.is_dir(path)))
            }
            Storage::Git(snapshot) => snapshot.real_path(path),
        }
    }

    /// Like [`Self::real_path`], but returns `None` for a directory.
    pub fn real_file(&self, path: &Path) -> Result<Option<PathBuf>> {
        match self.real_path(path)? {
            Some(real) if !self.is_dir(&real)? => Ok(Some(real)),
            _ => Ok(None),
        }
    }

    pub fn exists(&self, path: &Path) -> Result<bool> {
        Ok(self.real_path(path)?.is_some() || self.is_pipe(path))
    }

    /// Like [`Self::exists`], for a path that the user named. Fails if it leads out of the tree,
    /// through a tracked symlink or into a submodule.
    pub fn contains(&self, path: &Path) -> Result<bool> {
        if let Some(file) = self.overlaid(path) {
            return file.exists();
        }

        match &self.0.storage {
            Storage::Disk => self.file_system().reject_escaping_symlinks(path)?,
            Storage::Memory(_) => {}
            Storage::Git(snapshot) => return snapshot.contains(path),
        }
        self.exists(path)
    }

    pub fn is_dir(&self, path: &Path) -> Result<bool> {
        if let Some(file) = self.overlaid(path) {
            return file.is_dir();
        }
        match &self.0.storage {
            Storage::Disk => self.file_system().is_dir(path),
            Storage::Memory(files) => Ok(files.is_dir(path)),
            Storage::Git(snapshot) => snapshot.is_dir(path),
        }
    }

    /// Whether `path` is a pipe or a device, whose contents a later workspace cannot read again.
    pub fn is_pipe(&self, path: &Path) -> bool {
        self.0.storage == Storage::Disk
            && path
                .metadata()
                .is_ok_and(|found| !found.is_file() && !found.is_dir())
    }

    /// Returns the size in bytes of a file on disk. Returns `None` for other trees.
    pub fn size_hint(&self, path: &Path) -> Option<u64> {
        let metadata = (self.0.storage == Storage::Disk).then(|| path.metadata())?;
        Some(metadata.ok()?.len())
    }

    /// Whether the last component of `path` is a symlink.
    pub fn is_symlink(&self, path: &Path) -> Result<bool> {
        match &self.0.storage {
            Storage::Disk => Ok(disk::file_type(path)?.is_some_and(|found| found.is_symlink())),
            Storage::Memory(_) => Ok(false),
            Storage::Git(snapshot) => snapshot.is_symlink(path),
        }
    }

    /// Returns the unresolved target of a path that git knows as a symlink in some version.
    pub fn symlink_text(&self, path: &Path) -> Result<Option<String>> {
        let text = match &self.0.storage {
            Storage::Disk => disk::symlink_text(path)?,
            Storage::Memory(_) => None,
            Storage::Git(snapshot) => snapshot.symlink_text(path)?,
        };
        Ok(text.map(|text| String::from_utf8_lossy(&text).into_owned()))
    }

    /// Finds an import directory, given its path on disk, as this tree sees it. A commit has its
    /// own version of a tracked directory. Returns `None` if the directory does not exist.
    pub fn import_directory(&self, on_disk: &Path) -> Result<Option<TreePath>> {
        let disk = self.workspace().disk();
        let exists = disk.contains(on_disk)? && disk.is_dir(on_disk)?;
        if let Some(LocatedPath { path, .. }) = self.in_superproject(on_disk) {
            match self.snapshot() {
                None => return Ok(exists.then(|| self.at(on_disk))),
                Some(_) if self.overlaid(&path).is_some() => return Ok(Some(self.at(path))),
                Some(_) => {}
            }
        }
        if let Some(snapshot) = self.snapshot()
            && let Some(path) = snapshot.tracked_directory(on_disk)?
        {
            return Ok(Some(self.at(path)));
        }
        Ok(exists.then(|| disk.at(on_disk)))
    }
}

/// Converting and displaying paths.
impl FileTree {
    pub fn at(&self, path: impl Into<PathBuf>) -> TreePath {
        TreePath {
            tree: self.clone(),
            path: path.into(),
        }
    }

    /// Makes a path on disk absolute. Paths in other trees do not depend on the working directory, and are
    /// returned unchanged.
    pub fn absolute(&self, path: &Path) -> PathBuf {
        match self.0.storage {
            Storage::Disk => absolute_path(&self.file_system().working_directory.join(path))
                .unwrap_or_else(|| path.to_owned()),
            Storage::Memory(_) | Storage::Git(_) => path.to_owned(),
        }
    }

    /// The inverse of [`Self::absolute`]. A path on disk [can stay absolute](relative_to).
    pub fn relative(&self, path: &Path) -> PathBuf {
        match self.0.storage {
            Storage::Disk => relative_to(&self.file_system().working_directory, path),
            Storage::Memory(_) | Storage::Git(_) => path.components().collect(),
        }
    }

    /// Returns `path` relative to the [absolute](Self::absolute) directory `top`, if it is inside.
    pub fn path_below(&self, top: &Path, path: &Path) -> Option<PathBuf> {
        match self.0.storage {
            Storage::Disk => path_below(top, path),
            Storage::Memory(_) | Storage::Git(_) => path.strip_prefix(top).ok().map(Path::to_owned),
        }
    }

    /// Returns the root of the repository or in-memory tree that contains `path`, if there is one.
    pub fn root_around(&self, path: &Path) -> Option<PathBuf> {
        match self.0.storage {
            Storage::Disk => match self.in_superproject(path) {
                Some(located) => Some(located.repository.directory().to_owned()),
                None => repository_top(path),
            },
            Storage::Memory(_) | Storage::Git(_) => Some(PathBuf::new()),
        }
    }

    /// Returns where a file is, or would be checked out. This is the same in all of its versions.
    pub fn location(&self, path: &Path) -> PathBuf {
        match self.snapshot() {
            Some(snapshot) => snapshot.repository.directory().join(path),
            None => self.absolute(path),
        }
    }

    pub fn origin(&self, path: &Path) -> Origin {
        if let (Some(file), None) = (self.overlaid(path), &self.0.superproject) {
            return file.origin();
        }

        match self.snapshot() {
            Some(snapshot) => snapshot.origin(path),
            None => Origin::from(path),
        }
    }

    /// Returns the origin to use for source locations. Staged files map to their editable working
    /// tree copy.
    pub fn editable(&self, path: &Path) -> Origin {
        if let (Some(file), None) = (self.overlaid(path), &self.0.superproject) {
            return file.tree.editable(&file.path);
        }

        match self.snapshot() {
            Some(snapshot) if snapshot.is_index() => snapshot.repository.origin_on_disk(path),
            _ => self.origin(path),
        }
    }

    /// Returns the error for a path that does not exist.
    pub fn missing(&self, path: &Path) -> InputError {
        match self.snapshot() {
            Some(snapshot) => snapshot.missing(path),
            None if self.0.storage == Storage::Disk => disk::missing(path),
            None => InputError::new(ErrorKind::NotFound, &path.into(), "no such file"),
        }
    }

    /// Whether this tree is the disk, or the git index that replaces the disk with `--staged`.
    pub fn is_disk_or_index(&self) -> bool {
        self.0.storage == Storage::Disk || self.snapshot().is_some_and(Snapshot::is_index)
    }

    pub fn workspace(&self) -> &Workspace {
        &self.0.workspace
    }

    fn in_superproject(&self, on_disk: &Path) -> Option<LocatedPath> {
        let repository = self.0.superproject.clone()?;
        let path = repository.path_from_top(on_disk)?;
        Some(LocatedPath { repository, path })
    }

    fn file_system(&self) -> &FileSystem {
        &self.workspace().0.file_system
    }

    pub(super) fn repositories(&self) -> &Repositories {
        self.workspace().repositories()
    }

    pub fn snapshot(&self) -> Option<&Snapshot> {
        match &self.0.storage {
            Storage::Git(snapshot) => Some(snapshot),
            Storage::Disk | Storage::Memory(_) => None,
        }
    }
}

impl PartialEq for FileTree {
    fn eq(&self, other: &Self) -> bool {
        let listed = |tree: &Self| tree.0.listed.as_ref().map(Arc::as_ptr);
        self.0.storage == other.0.storage && listed(self) == listed(other)
    }
}

impl Eq for FileTree {}

impl Hash for FileTree {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.0.storage.hash(state);
    }
}

impl TreePath {
    /// Returns an entry of this directory. On disk, its path is made relative to the working directory, for
    /// display.
    #[must_use]
    pub fn join(&self, name: impl AsRef<Path>) -> Self {
        self.tree.at(self.tree.relative(&self.path.join(name)))
    }

    pub fn origin(&self) -> Origin {
        self.tree.origin(&self.path)
    }

    pub fn location(&self) -> PathBuf {
        self.tree.location(&self.path)
    }

    /// Returns the [location](FileTree::location) as written and, if it differs, the location with symlinks
    /// resolved.
    pub fn locations(&self) -> Vec<PathBuf> {
        let existing = self
            .path
            .ancestors()
            .find_map(|ancestor| Some((ancestor, self.tree.real_path(ancestor).ok()??)));
        let mut locations = vec![self.location()];
        if let Some((ancestor, real)) = existing
            && let Ok(rest) = self.path.strip_prefix(ancestor)
        {
            locations.push(self.tree.location(&real.join(rest)));
        }
        locations.dedup();
        locations
    }

    /// Returns what a later layer knows about this directory, which is computed once for all subjects. Its type is its key.
    ///
    /// The workspace owns the fact, so a fact that held a tree would keep both alive forever.
    pub fn fact<T: Any + Send + Sync>(&self, compute: impl Fn() -> T) -> Arc<T> {
        // Such a tree has other files than the commit that is its key.
        if self.tree.0.listed.is_some() || !self.tree.0.overlays.is_empty() {
            return Arc::new(compute());
        }
        let key = (
            self.tree.0.storage.clone(),
            self.path.clone(),
            TypeId::of::<T>(),
        );
        let fact = memoized(&self.tree.workspace().0.facts, key, || Arc::new(compute()));
        fact.downcast().unwrap_or_else(|_| Arc::new(compute()))
    }

    /// See [`FileTree::for_reading`].
    pub fn for_reading(&self, count: usize) -> Result<Self> {
        Ok(self.tree.for_reading(count)?.at(&self.path))
    }

    pub fn exists(&self) -> Result<bool> {
        self.tree.exists(&self.path)
    }

    pub fn is_dir(&self) -> Result<bool> {
        self.tree.is_dir(&self.path)
    }

    pub fn read(&self, max_size: MaxSize) -> Result<Vec<u8>> {
        self.tree.read(&self.path, max_size)
    }
}
