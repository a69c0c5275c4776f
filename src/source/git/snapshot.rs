//! The files of a commit or of the index.
//!
//! Paths start at the top of the repository. Symbolic links are followed as on disk, but never out of the repository.

use std::path::{Component, Path, PathBuf};
use std::rc::Rc;

use super::objects::{Entry, EntryKind, Folder, INDEX};
use super::repository::Repository;
use crate::model::{ErrorKind, InputError, Origin, Result};
use crate::source::max_size::MaxSize;
use crate::source::paths::with_slashes;

/// The maximum number of symbolic links in a path, as on Linux.
const MAX_LINKS: usize = 40;

/// Symbolic links with longer targets are broken, as on Linux.
const MAX_LINK_LENGTH: usize = 4096;

/// All files of a commit or of the index.
#[derive(Clone, Debug)]
pub struct Snapshot {
    pub repository: Rc<Repository>,
    /// A name that both users and git know it by, unless it is the index.
    pub name: Rc<str>,
    /// The id of the top folder.
    root: Rc<str>,
}

impl Snapshot {
    /// The files of a tree object.
    pub(super) fn of_tree(repository: &Rc<Repository>, name: &str, tree: &str) -> Self {
        Self {
            repository: Rc::clone(repository),
            name: name.into(),
            root: tree.into(),
        }
    }

    /// The files of the index.
    pub fn of_index(repository: &Rc<Repository>) -> Result<Self> {
        repository.load_index()?;
        Ok(Self::of_tree(repository, "the index", INDEX))
    }

    pub fn is_index(&self) -> bool {
        *self.root == *INDEX
    }

    /// The id of the tree object, unless this is the index.
    pub(super) fn tree(&self) -> Option<&str> {
        (!self.is_index()).then_some(&self.root)
    }

    pub fn origin(&self, path: &Path) -> Origin {
        let (revision, path) = (self.name.to_string(), with_slashes(path));
        if self.is_index() {
            Origin::Staged(path)
        } else {
            Origin::Commit { revision, path }
        }
    }

    pub fn exists(&self, path: &Path) -> Result<bool> {
        Ok(self.follow(path)?.is_some())
    }

    /// Like [`Self::exists`], for a path that the user named. Fails if it is in a submodule.
    pub fn contains(&self, path: &Path) -> Result<bool> {
        let Some(submodule) = self.submodule(path)? else {
            return self.exists(path);
        };
        let message = format!(
            "`{}` is a submodule, which is another repository",
            submodule.display()
        );
        Err(
            InputError::new(ErrorKind::Usage, &self.origin(path), message)
                .help("name a revision of that repository, and the path on disk: `git:REF:./PATH`"),
        )
    }

    /// The error for a path that does not exist.
    pub fn missing(&self, path: &Path) -> InputError {
        let message = format!("`{}` does not exist in {}", path.display(), self.name);
        InputError::new(ErrorKind::NotFound, &self.origin(path), message)
    }

    pub fn is_dir(&self, path: &Path) -> Result<bool> {
        Ok(self.kind(path)? == Some(EntryKind::Folder))
    }

    pub fn is_link(&self, path: &Path) -> Result<bool> {
        let (Some(parent), Some(name)) = (path.parent(), path.file_name()) else {
            return Ok(false);
        };
        let folder = self.folder_at(parent)?;
        Ok(folder
            .get(&*name.to_string_lossy())
            .is_some_and(|entry| entry.kind == EntryKind::Link))
    }

    /// The paths in a folder, and whether each leads to a folder.
    pub fn list(&self, path: &Path) -> Result<Vec<(PathBuf, bool)>> {
        let with_kind = |path: PathBuf| self.is_dir(&path).map(|is_dir| (path, is_dir));
        self.folder_at(path)?
            .keys()
            .map(|name| with_kind(path.join(name)))
            .collect()
    }

    /// The content of a file.
    pub fn read(&self, path: &Path, max_size: MaxSize) -> Result<Vec<u8>> {
        let (_, entry) = self.follow(path)?.ok_or_else(|| self.missing(path))?;
        let why = match entry.kind {
            EntryKind::File => {
                return self
                    .repository
                    .object(&entry.id, || self.origin(path), max_size);
            }
            EntryKind::Unmerged => "has merge conflicts",
            _ => "is not a regular file",
        };
        Err(InputError::new(
            ErrorKind::Unreadable,
            &self.origin(path),
            why,
        ))
    }

    /// The id of the object at a path.
    pub(super) fn id(&self, path: &Path) -> Result<Option<Rc<str>>> {
        Ok(self.follow(path)?.map(|(_, entry)| entry.id))
    }

    /// The path of a file or folder without symbolic links, if it exists.
    pub(super) fn real(&self, path: &Path) -> Result<Option<PathBuf>> {
        Ok(self.follow(path)?.map(|(real, _)| real))
    }

    /// The path of a file without symbolic links, if there is such a file.
    pub fn real_file(&self, path: &Path) -> Result<Option<PathBuf>> {
        Ok(self
            .follow(path)?
            .filter(|(_, entry)| entry.kind != EntryKind::Folder)
            .map(|(real, _)| real))
    }

    /// The submodule at a path or above it. Its files are in another repository.
    pub(super) fn submodule<'p>(&self, path: &'p Path) -> Result<Option<&'p Path>> {
        for above in path.ancestors() {
            if let Some(kind) = self.kind(above)? {
                return Ok((kind == EntryKind::Submodule).then_some(above));
            }
        }
        Ok(None)
    }

    fn kind(&self, path: &Path) -> Result<Option<EntryKind>> {
        Ok(self.follow(path)?.map(|(_, entry)| entry.kind))
    }

    fn folder_at(&self, path: &Path) -> Result<Rc<Folder>> {
        let entry = self
            .follow(path)?
            .map(|(_, entry)| entry)
            .filter(|it| it.kind == EntryKind::Folder);
        self.folder(&entry.ok_or_else(|| self.missing(path))?)
    }

    fn folder(&self, entry: &Entry) -> Result<Rc<Folder>> {
        self.repository
            .folder(&entry.id, || self.origin(Path::new("")))
    }

    /// The entry that a path leads to, and its path without symbolic links.
    fn follow(&self, path: &Path) -> Result<Option<(PathBuf, Entry)>> {
        let top = Entry {
            kind: EntryKind::Folder,
            id: Rc::clone(&self.root),
        };
        let (mut rest, mut links) = (reversed_parts(path), 0);
        let (mut folders, mut real) = (vec![top.clone()], PathBuf::new());
        while let Some(part) = rest.pop() {
            if part == ".." {
                folders.pop();
                real.pop();
                continue;
            }
            let Some(folder) = folders.last() else {
                return Ok(None);
            };
            let Some(entry) = self.folder(folder)?.get(&part).cloned() else {
                return Ok(None);
            };
            match entry.kind {
                EntryKind::Folder => {
                    folders.push(entry);
                    real.push(part);
                }
                EntryKind::Link => {
                    links += 1;
                    let target = self.repository.object(
                        &entry.id,
                        || self.origin(path),
                        MaxSize::default(),
                    )?;
                    if links > MAX_LINKS || target.len() > MAX_LINK_LENGTH {
                        return Ok(None);
                    }
                    let mut target = PathBuf::from(String::from_utf8_lossy(&target).into_owned());
                    if target.has_root() {
                        let Some(inside) = self.repository.path_from_top(&target) else {
                            return Ok(None);
                        };
                        (target, folders, real) = (inside, vec![top.clone()], PathBuf::new());
                    }
                    rest.extend(reversed_parts(&target));
                }
                _ => return Ok(rest.is_empty().then(|| (real.join(part), entry))),
            }
        }
        Ok(folders.pop().map(|folder| (real, folder)))
    }
}

/// The parts of a path without `.`, last one first.
fn reversed_parts(path: &Path) -> Vec<String> {
    let parts = path.components().rev();
    let parts = parts.filter(|part| matches!(part, Component::Normal(_) | Component::ParentDir));
    parts
        .map(|part| part.as_os_str().to_string_lossy().into_owned())
        .collect()
}
