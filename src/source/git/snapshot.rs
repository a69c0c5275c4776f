//! The files of a commit or of the index.
//!
//! Paths start at the top of the repository. Symbolic links are followed as on disk, but never out of the repository.

use std::collections::{BTreeMap, HashMap};
use std::path::{Component, Path, PathBuf};
use std::rc::Rc;

use foldhash::HashSet;

use super::super::argument::local_path;
use super::super::paths::{path_below, relative_to_here};
use super::super::{InputError, MaxSize};
use super::repository::{LIST_WITH_MARKS, Repository, missing_object};

/// The maximum number of symbolic links in a path, as on Linux.
const MAX_LINKS: usize = 40;

/// Symbolic links with longer targets are broken, as on Linux.
const MAX_LINK_LENGTH: usize = 4096;

/// The entries of a folder by name.
pub(super) type Folder = BTreeMap<String, Entry>;

/// Anything that has a path.
#[derive(Clone, Debug)]
pub(super) struct Entry {
    kind: EntryKind,
    /// The id of the object; for a folder of the index, `:` and its path.
    id: Rc<str>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum EntryKind {
    File,
    Folder,
    Link,
    Submodule,
    /// A file of the index with merge conflicts.
    Unmerged,
}

impl EntryKind {
    fn from_mode(mode: &[u8]) -> Self {
        match mode {
            b"40000" | b"040000" => Self::Folder,
            b"120000" => Self::Link,
            b"160000" => Self::Submodule,
            _ => Self::File,
        }
    }
}

/// All files of a commit or of the index.
#[derive(Clone, Debug)]
pub(in super::super) struct Snapshot {
    pub(in super::super) repository: Rc<Repository>,
    /// The part of a label before the path: `git:main`.
    name: String,
    /// The id of the top folder.
    root: Rc<str>,
}

impl Snapshot {
    /// The files of a tree object.
    pub(super) fn of_tree(repository: &Rc<Repository>, name: String, tree: &str) -> Self {
        Self { repository: Rc::clone(repository), name, root: tree.into() }
    }

    /// The files of the index.
    pub(super) fn of_index(repository: &Rc<Repository>) -> Result<Self, InputError> {
        repository.load_index()?;
        Ok(Self::of_tree(repository, "git:".to_owned(), ":"))
    }

    /// The id of the tree object, unless this is the index.
    pub(super) fn tree(&self) -> Option<&str> {
        Some(&*self.root).filter(|root| *root != ":")
    }

    /// The part of a label before the path: `git:main`.
    pub(in super::super) fn name(&self) -> &str {
        &self.name
    }

    /// Whether a path exists.
    ///
    /// # Errors
    ///
    /// If a partial clone lacks the folder, or the path is in a submodule.
    pub(in super::super) fn try_exists(&self, path: &Path) -> Result<bool, InputError> {
        match self.submodule(path) {
            Some(submodule) => Err(self.in_submodule(submodule, path)),
            None => Ok(self.resolve(path)?.is_some()),
        }
    }

    /// Whether a path is known to exist.
    pub(in super::super) fn exists(&self, path: &Path) -> bool {
        matches!(self.resolve(path), Ok(Some(_)))
    }

    pub(in super::super) fn is_dir(&self, path: &Path) -> bool {
        matches!(self.resolve(path), Ok(Some(Entry { kind: EntryKind::Folder, .. })))
    }

    pub(in super::super) fn is_link(&self, path: &Path) -> bool {
        let entry = || {
            let parent = self.resolve(path.parent()?).ok()??;
            self.repository.folder(&parent.id).ok()?.get(path.file_name()?.to_str()?).cloned()
        };
        entry().is_some_and(|entry| entry.kind == EntryKind::Link)
    }

    /// The names in a folder.
    ///
    /// # Errors
    ///
    /// If it is not a folder or cannot be read.
    pub(in super::super) fn names(&self, path: &Path, input: &str) -> Result<Vec<String>, InputError> {
        match self.resolve(path)? {
            Some(Entry { kind: EntryKind::Folder, id }) => {
                Ok(self.repository.folder(&id)?.keys().cloned().collect())
            }
            _ => Err(InputError::new("missing-file", input, "no such directory")),
        }
    }

    /// The content of a file.
    ///
    /// # Errors
    ///
    /// If it is not a file, is too large or cannot be read.
    pub(in super::super) fn read(
        &self,
        path: &Path,
        input: &str,
        max_size: MaxSize,
    ) -> Result<Vec<u8>, InputError> {
        let Some(entry) = self.resolve(path)? else {
            return Err(InputError::new("missing-file", input, "no such file"));
        };
        match entry.kind {
            EntryKind::File | EntryKind::Link => self.repository.object(&entry.id, input, max_size),
            EntryKind::Folder => Err(InputError::new("is-a-directory", input, "is a directory")),
            EntryKind::Submodule => Err(self.in_submodule(path, path)),
            EntryKind::Unmerged => Err(InputError::new("unmerged", input, "has merge conflicts")
                .help("resolve them and `git add` the file")),
        }
    }

    /// The submodule at a path or above it. Its files are in another repository.
    pub(in super::super) fn submodule<'p>(&self, path: &'p Path) -> Option<&'p Path> {
        let is_submodule =
            |path: &&Path| matches!(self.resolve(path), Ok(Some(Entry { kind: EntryKind::Submodule, .. })));
        path.ancestors().find(is_submodule)
    }

    fn in_submodule(&self, submodule: &Path, path: &Path) -> InputError {
        let message = format!("`{}` is a submodule, which is another repository", submodule.display());
        let error = InputError::new("submodule", &self.name, message);
        let Some(top) = &self.repository.top else { return error };
        let path = local_path(&relative_to_here(&top.join(path)).display().to_string());
        error.help(format!("name a revision of that repository, and the path on disk: `git:REF:{path}`"))
    }

    /// Whether this is the index, and a file of the last commit is deleted in it.
    pub(in super::super) fn is_deleted(&self, path: &Path) -> bool {
        let committed = format!("HEAD:{}", path.display());
        self.tree().is_none()
            && !self.exists(path)
            && matches!(self.repository.object_id(&committed), Ok(Some(_)))
    }

    /// A path as users can type it.
    pub(in super::super) fn shown(&self, path: &Path) -> String {
        format!("{}:{}", self.name, path.display())
    }

    /// The path of the file in the work tree, relative to the working directory, if this is the index. For a commit, the same
    /// as [`Self::shown`].
    pub(in super::super) fn editable_path(&self, path: &Path) -> String {
        match &self.repository.top {
            Some(top) if self.tree().is_none() => relative_to_here(&top.join(path)).display().to_string(),
            _ => self.shown(path),
        }
    }

    /// The files that may differ in another snapshot, or else in the work tree, separated by NUL.
    pub(in super::super) fn differing(&self, other: Option<&Self>) -> Result<Rc<str>, InputError> {
        self.repository.try_output(&self.diff_command(other))?.ok_or_else(|| missing_object(&self.name))
    }

    fn diff_command<'s>(&'s self, other: Option<&'s Self>) -> Vec<&'s str> {
        let mut args = vec!["diff", "--name-only", "--no-renames", "-z"];
        args.extend(self.tree());
        if let Some(other) = other {
            args.extend(other.tree());
            args.extend(self.tree().and(other.tree()).is_none().then_some("--cached"));
        }
        args.push("--");
        args
    }

    pub(super) fn list_command(&self) -> Vec<&str> {
        match self.tree() {
            Some(tree) => vec!["ls-tree", "-r", "-z", "--full-tree", tree],
            None => vec!["ls-files", "--stage", "-z"],
        }
    }

    /// Starts listing the files, and comparing them with the work tree.
    pub(in super::super) fn prepare(&self) {
        for command in [&self.list_command(), &self.diff_command(None), LIST_WITH_MARKS] {
            self.repository.start(command);
        }
    }

    /// Like [`Self::differing`], with the files on disk that git does not look at.
    pub(in super::super) fn changed_in(&self, other: Option<&Self>) -> Result<HashSet<String>, InputError> {
        let changed = self.differing(other)?;
        let unwatched = if other.is_none() { self.repository.unwatched() } else { Some(Vec::new()) };
        let unwatched =
            unwatched.ok_or_else(|| InputError::new("no-index", "git", "cannot read the index"))?;
        Ok(changed.split('\0').map(str::to_owned).chain(unwatched).collect())
    }

    /// Where the work tree has the file.
    pub(in super::super) fn on_disk(&self, path: &Path) -> Option<PathBuf> {
        Some(self.repository.top.as_ref()?.join(path))
    }

    /// Converts a path on disk to a path in the repository.
    pub(in super::super) fn inside(&self, path: &Path) -> Option<PathBuf> {
        path_below(self.repository.top.as_ref()?, path)
    }

    /// The path that a path leads to.
    pub(in super::super) fn real(&self, path: &Path) -> Option<PathBuf> {
        self.follow(path).ok()?.map(|(real, _)| real)
    }

    fn resolve(&self, path: &Path) -> Result<Option<Entry>, InputError> {
        Ok(self.follow(path)?.map(|(_, entry)| entry))
    }

    /// The entry that a path leads to, and its path without symbolic links.
    fn follow(&self, path: &Path) -> Result<Option<(PathBuf, Entry)>, InputError> {
        let top = Entry { kind: EntryKind::Folder, id: Rc::clone(&self.root) };
        let mut rest = reversed_parts(path);
        let (mut folders, mut real) = (vec![top.clone()], PathBuf::new());
        let mut links = 0;
        while let Some(part) = rest.pop() {
            if part == ".." {
                folders.pop();
                real.pop();
                continue;
            }
            let Some(folder) = folders.last() else { return Ok(None) };
            let folder = self.repository.folder(&folder.id);
            let folder = folder.map_err(|error| InputError { input: self.name.clone(), ..error })?;
            let Some(entry) = folder.get(&part).cloned() else { return Ok(None) };
            match entry.kind {
                EntryKind::Folder => {
                    folders.push(entry);
                    real.push(part);
                }
                EntryKind::Link => {
                    links += 1;
                    let target = self.repository.object(&entry.id, &self.name, MaxSize::default())?;
                    if links > MAX_LINKS || target.len() > MAX_LINK_LENGTH {
                        return Ok(None);
                    }
                    let mut target = PathBuf::from(String::from_utf8_lossy(&target).into_owned());
                    if target.has_root() {
                        let Some(inside) = self.inside(&target) else { return Ok(None) };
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
    parts.map(|part| part.as_os_str().to_string_lossy().into_owned()).collect()
}

/// Decodes a tree object: `MODE NAME NUL ID` for each entry. `None` if it is cut off.
pub(super) fn read_tree(mut bytes: &[u8], id_length: usize) -> Option<Folder> {
    let mut folder = Folder::new();
    while !bytes.is_empty() {
        let space = bytes.iter().position(|byte| *byte == b' ')?;
        let end = space + bytes[space..].iter().position(|byte| *byte == 0)?;
        let id = bytes.get(end + 1..=end + id_length)?;
        let digits = id.iter().flat_map(|byte| [byte >> 4, byte & 15]);
        let id: String = digits.filter_map(|digit| char::from_digit(digit.into(), 16)).collect();
        let name = String::from_utf8_lossy(&bytes[space + 1..end]).into_owned();
        folder.insert(name, Entry { kind: EntryKind::from_mode(&bytes[..space]), id: id.into() });
        bytes = &bytes[end + id_length + 1..];
    }
    Some(folder)
}

/// Decodes what `git ls-files --stage -z` prints: `MODE ID STAGE TAB PATH NUL` for each file. The key of each folder is `:`
/// and its path.
pub(super) fn read_index(output: &[u8]) -> HashMap<Rc<str>, Rc<Folder>> {
    let mut folders = HashMap::from([(String::new(), Folder::new())]);
    for record in String::from_utf8_lossy(output).split('\0') {
        let Some((file, path)) = record.split_once('\t') else { continue };
        let mut file = file.split(' ');
        let (Some(mode), Some(id), Some(stage)) = (file.next(), file.next(), file.next()) else { continue };
        let kind = if stage == "0" { EntryKind::from_mode(mode.as_bytes()) } else { EntryKind::Unmerged };
        let mut entry = Entry { kind, id: id.into() };
        let mut path = path;
        // Add the file to its folder, and each new folder to the one above.
        loop {
            let (parent, name) = path.rsplit_once('/').unwrap_or(("", path));
            let is_known = folders.contains_key(parent);
            folders.entry(parent.to_owned()).or_default().insert(name.to_owned(), entry);
            if is_known {
                break;
            }
            entry = Entry { kind: EntryKind::Folder, id: format!(":{parent}").into() };
            path = parent;
        }
    }
    folders.into_iter().map(|(path, folder)| (format!(":{path}").into(), Rc::new(folder))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn trees() {
        let bytes = b"100644 a b.proto\0\x01\x02\x03\x0440000 sub\0\x05\x06\x07\x08";
        let folder = read_tree(bytes, 4).expect("a tree");
        let entries: Vec<_> =
            folder.iter().map(|(name, entry)| (name.as_str(), entry.kind, &*entry.id)).collect();
        let expected = [("a b.proto", EntryKind::File, "01020304"), ("sub", EntryKind::Folder, "05060708")];
        assert_eq!(entries, expected);
        for end in 1..bytes.len() {
            let is_whole = end == 21;
            assert_eq!(read_tree(&bytes[..end], 4).is_some(), is_whole, "{end}");
        }
    }

    #[test]
    fn the_index() {
        let output = b"100644 aa 0\ttop.proto\x00100644 bb 0\ta/b/c.proto\x00120000 cc 0\ta/link\x00100644 dd 2\ta/x\0";
        let folders = read_index(output);
        let names = |path: &str| folders[path].keys().cloned().collect::<Vec<_>>();
        assert_eq!(names(":"), ["a", "top.proto"]);
        assert_eq!(names(":a"), ["b", "link", "x"]);
        assert_eq!(names(":a/b"), ["c.proto"]);
        assert_eq!(folders[":a"]["x"].kind, EntryKind::Unmerged);
        assert_eq!(folders[":a"]["link"].kind, EntryKind::Link);
        assert_eq!(read_index(b"").len(), 1);
    }
}
