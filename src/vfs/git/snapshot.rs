//! Looks at the files of a commit or of the index as if they were on disk.
//!
//! Paths start at the top of the repository. Symlinks are followed as on disk, but never out
//! of the repository.

use std::mem;
use std::path::{Component, Path, PathBuf};
use std::rc::Rc;

use super::discovery::Repositories;
use super::objects::{Directory, EntryKind, INDEX_ID, TreeEntry};
use super::repository::Repository;
use crate::model::{ErrorKind, InputError, Origin, Result, with_slashes};
use crate::vfs::max_size::MaxSize;
use crate::vfs::paths::{Child, MAX_SYMLINKS};

/// Symlinks whose targets have more bytes are broken, as on Linux.
const MAX_SYMLINK_LENGTH: usize = 4096;

/// All files of a commit or of the index.
#[derive(Clone, Debug)]
pub struct Snapshot {
    pub repository: Rc<Repository>,
    /// What messages call it: a name that git also understands, such as `v1.4`, or "the index".
    pub name: Rc<str>,
    /// The id of the top directory.
    root: Rc<str>,
}

/// Names a [`Snapshot`] without keeping its repository open, so that it can pass between threads.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct SnapshotId {
    /// The directory of the repository.
    directory: PathBuf,
    name: String,
    root: String,
}

impl SnapshotId {
    /// Opens the snapshot again.
    pub fn open(&self, repositories: &Repositories) -> Result<Snapshot> {
        let repository = repositories.open(&self.directory)?;
        if self.root == INDEX_ID {
            return Snapshot::of_index(&repository);
        }
        Ok(Snapshot::of_tree(&repository, &self.name, &self.root))
    }
}

/// What a path leads to after all symlinks were followed.
struct ResolvedEntry {
    /// The path without symlinks.
    real_path: PathBuf,
    entry: TreeEntry,
}

impl Snapshot {
    /// Creates the snapshot of the tree object with the id `tree`. Messages call it `name`.
    pub(super) fn of_tree(repository: &Rc<Repository>, name: &str, tree: &str) -> Self {
        Self {
            repository: Rc::clone(repository),
            name: name.into(),
            root: tree.into(),
        }
    }

    /// Creates the snapshot of the staged files.
    pub fn of_index(repository: &Rc<Repository>) -> Result<Self> {
        repository.load_index()?;
        Ok(Self::of_tree(repository, "the index", INDEX_ID))
    }

    /// Returns what another thread needs to open this snapshot.
    pub fn id(&self) -> SnapshotId {
        SnapshotId {
            directory: self.repository.directory().to_owned(),
            name: self.name.to_string(),
            root: self.root.to_string(),
        }
    }

    pub fn is_index(&self) -> bool {
        *self.root == *INDEX_ID
    }

    /// The id of the tree object, unless this is the index.
    pub(super) fn tree_id(&self) -> Option<&str> {
        if self.is_index() {
            None
        } else {
            Some(&self.root)
        }
    }

    /// A file of this snapshot as reports name it.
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

    /// Whether a path leads to anything.
    pub fn exists(&self, path: &Path) -> Result<bool> {
        Ok(self.resolve(path)?.is_some())
    }

    /// Like [`Self::exists`], for a path that the user named. Fails if it is in a submodule.
    pub fn contains(&self, path: &Path) -> Result<bool> {
        let Some(submodule) = self.enclosing_submodule(path)? else {
            return self.exists(path);
        };

        let message = format!(
            "`{}` is a submodule, which is another repository",
            with_slashes(submodule)
        );
        let help = "name a revision of that repository, and the path on disk: `git:REF:./PATH`";
        Err(InputError::new(ErrorKind::Usage, &self.origin(path), message).help(help))
    }

    /// Builds the error for a path that does not exist.
    pub fn missing(&self, path: &Path) -> InputError {
        let message = format!("`{}` does not exist in {}", with_slashes(path), self.name);
        InputError::new(ErrorKind::NotFound, &self.origin(path), message)
    }

    /// Whether a path leads to a directory.
    pub fn is_dir(&self, path: &Path) -> Result<bool> {
        Ok(self.kind(path)? == Some(EntryKind::Directory))
    }

    /// Whether the last part of a path is a symlink. Fails if its directory does not exist.
    pub fn is_symlink(&self, path: &Path) -> Result<bool> {
        let (Some(parent), Some(name)) = (path.parent(), path.file_name()) else {
            return Ok(false);
        };

        let directory = self.directory_at(parent)?;
        let entry = directory.get(&*name.to_string_lossy());
        Ok(entry.is_some_and(|entry| entry.kind == EntryKind::Symlink))
    }

    /// Returns what a directory contains.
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

    /// Reads a file. Fails if the path does not lead to a regular file, or if that is too large.
    pub fn read(&self, path: &Path, max_size: MaxSize) -> Result<Vec<u8>> {
        let Some(ResolvedEntry { entry, .. }) = self.resolve(path)? else {
            return Err(self.missing(path));
        };

        let origin = || self.origin(path);
        let problem = match entry.kind {
            EntryKind::File => return self.repository.read_object(&entry.id, origin, max_size),
            EntryKind::Unmerged => "has merge conflicts",
            EntryKind::Directory | EntryKind::Symlink | EntryKind::Submodule => {
                "is not a regular file"
            }
        };
        Err(InputError::new(ErrorKind::Unreadable, &origin(), problem))
    }

    /// Returns the id of the object that a path leads to, if it exists.
    pub fn object_id(&self, path: &Path) -> Result<Option<Rc<str>>> {
        Ok(self.resolve(path)?.map(|resolved| resolved.entry.id))
    }

    /// Returns the path of a file or directory without symlinks, if it exists.
    pub fn real_path(&self, path: &Path) -> Result<Option<PathBuf>> {
        Ok(self.resolve(path)?.map(|resolved| resolved.real_path))
    }

    /// Like [`Self::real_path`], but returns `None` for a directory.
    pub fn real_file(&self, path: &Path) -> Result<Option<PathBuf>> {
        match self.resolve(path)? {
            Some(file) if file.entry.kind != EntryKind::Directory => Ok(Some(file.real_path)),
            _ => Ok(None),
        }
    }

    /// Finds the submodule at a path or above it. Its files are in another repository.
    pub(super) fn enclosing_submodule<'p>(&self, path: &'p Path) -> Result<Option<&'p Path>> {
        // Nothing exists below a submodule, so only the nearest ancestor that exists can be one.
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

    /// Returns the entries of the directory that a path leads to. Fails if there is no such
    /// directory.
    fn directory_at(&self, path: &Path) -> Result<Rc<Directory>> {
        match self.resolve(path)? {
            Some(directory) if directory.entry.kind == EntryKind::Directory => {
                self.read_directory(&directory.entry)
            }
            _ => Err(self.missing(path)),
        }
    }

    fn read_directory(&self, directory: &TreeEntry) -> Result<Rc<Directory>> {
        let origin = || self.origin(Path::new(""));
        self.repository.read_tree(&directory.id, origin)
    }

    /// Walks down a path part by part, and follows the symlinks on the way.
    ///
    /// Returns `None` if the path does not exist, leaves the repository, or has a broken symlink.
    fn resolve(&self, path: &Path) -> Result<Option<ResolvedEntry>> {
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
                    let target = match self.read_symlink(&entry, path)? {
                        SymlinkTarget::Relative(target) => target,
                        SymlinkTarget::FromTop(target) => {
                            position = TreePosition::at_top(&self.root);
                            target
                        }
                        SymlinkTarget::Broken => return Ok(None),
                    };

                    // Links can form a loop.
                    symlinks_followed += 1;
                    if symlinks_followed > MAX_SYMLINKS {
                        return Ok(None);
                    }
                    remaining_parts.extend(parts_in_reverse(&target));
                }
                // The path goes on below something that is not a directory.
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

    /// Reads where a symlink points. `path` is what an error names.
    fn read_symlink(&self, symlink: &TreeEntry, path: &Path) -> Result<SymlinkTarget> {
        let origin = || self.origin(path);
        let content = self
            .repository
            .read_object(&symlink.id, origin, MaxSize::default())?;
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

/// Where a symlink points.
enum SymlinkTarget {
    /// A path from the directory that contains the symlink.
    Relative(PathBuf),
    /// An absolute path into the work tree, converted to a path from the top of the repository.
    FromTop(PathBuf),
    /// The target is too long, or is an absolute path outside of the work tree.
    Broken,
}

/// The directory that [`Snapshot::resolve`] has reached.
struct TreePosition {
    directory: TreeEntry,
    /// The path of `directory`, without symlinks.
    path: PathBuf,
    /// The directories above `directory`, starting with the top one.
    ancestors: Vec<TreeEntry>,
}

impl TreePosition {
    fn at_top(root: &Rc<str>) -> Self {
        Self {
            directory: TreeEntry {
                kind: EntryKind::Directory,
                id: Rc::clone(root),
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

/// Returns the parts of a path without `.`, as a stack that has the first part on top.
fn parts_in_reverse(path: &Path) -> Vec<String> {
    path.components()
        .rev()
        .filter(|part| matches!(part, Component::Normal(_) | Component::ParentDir))
        .map(|part| part.as_os_str().to_string_lossy().into_owned())
        .collect()
}
