//! Finds the files that imports mean.
//!
//! This needs no settings. An import means a file in a directory around the file that imports it, or else the nearest file of the
//! repository whose path ends with the import. `-I` directories are searched first. A file from a git commit imports files
//! from the same commit.
//!
//! Imports cannot leave the repository and the `-I` directories: like `protoc`, this refuses absolute paths, `.`, `..` and
//! backslashes, and it follows symbolic links only inside. It also refuses everything in `.git`.

use std::cell::{OnceCell, RefCell};
use std::env;
use std::mem::discriminant;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::sync::Arc;

use foldhash::{HashMap, HashSet};

use super::file_index::{FileIndex, directories};
use super::file_set::SourceText;
use super::file_tree::FileTree;
use super::paths::{absolute_path, is_in_git_directory, path_below, relative_to, repository_top};
use super::{InputError, MaxSize, Options, Repositories, git};
use crate::proto;

/// For fewer files, asking git what has changed takes longer than reading them all from git.
pub(super) const MANY_FILES: usize = 200;

/// Where a file or directory is.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Place {
    /// The index of a tree in [`ImportResolver::trees`].
    tree: usize,
    /// The path from the top of the tree, with `/` as the separator.
    pub(super) path: Arc<str>,
}

impl Place {
    fn new(tree: usize, directory: &str, file: &str) -> Self {
        let path = if directory.is_empty() { file.into() } else { [directory, "/", file].concat().into() };
        Self { tree, path }
    }

    /// A file in this directory.
    pub(super) fn join(&self, file: &str) -> Self {
        Self::new(self.tree, &self.path, file)
    }
}

/// Finds the imports of one input.
pub(super) struct ImportResolver<'a> {
    repositories: &'a Repositories,
    max_size: MaxSize,
    /// The files around the input, and then `-I` directories elsewhere.
    trees: Vec<Tree>,
    /// The `-I` directories: each is a tree or a directory in it.
    directories: Vec<Place>,
    /// The files that git knows, if the input is in a repository.
    index: OnceCell<Option<Rc<FileIndex>>>,
    /// The files that were looked up, and where they are. `None` if there is no such file.
    files: RefCell<HashMap<Place, Option<Place>>>,
    /// For files in git: those that differ on disk. The others can be read there, which is faster. `None` if that is not
    /// known.
    changed: OnceCell<HashSet<String>>,
    /// Directories on disk without symbolic links.
    real_directories: RefCell<HashMap<PathBuf, Option<PathBuf>>>,
}

/// All files below a directory.
struct Tree {
    files: FileTree,
    /// The directory. On disk, this is an absolute path.
    top: PathBuf,
    /// On disk, the working directory, if paths are shown relative to it.
    working: Option<PathBuf>,
    /// What the paths of all files start with, unless the working directory is below the top.
    prefix: Option<PathBuf>,
}

impl Tree {
    /// Paths are shown relative to the working directory if the path that the user typed is relative.
    fn on_disk(top: PathBuf, typed: &Path) -> Self {
        let working = if typed.is_absolute() { None } else { env::current_dir().ok() };
        let prefix = match &working {
            Some(working) if *working == top => Some(PathBuf::new()),
            Some(working) if !working.starts_with(&top) => Some(relative_to(working, &top)),
            _ => None,
        };
        Self { files: FileTree::Disk, top, working, prefix }
    }

    /// Where to read a file.
    fn path(&self, file: &str) -> PathBuf {
        match (&self.prefix, &self.working) {
            (Some(prefix), _) => prefix.join(file),
            (None, Some(working)) => relative_to(working, &self.top.join(file)),
            (None, None) => self.top.join(file),
        }
    }

    /// The path of a file or directory from the top. `None` if it is elsewhere, or not UTF-8.
    fn inside(&self, path: &Path) -> Option<Arc<str>> {
        let path = match &self.files {
            FileTree::Git(_) => path.to_owned(),
            FileTree::Disk => path_below(&self.top, path)?,
        };
        let parts: Option<Vec<&str>> = path.iter().map(|part| part.to_str()).collect();
        Some(parts?.join("/").into())
    }
}

impl<'a> ImportResolver<'a> {
    /// The resolver for files in a directory, which is the working directory for standard input.
    pub(super) fn new(
        file_tree: &FileTree,
        directory: &Path,
        options: &'a Options<'_>,
        input: &str,
    ) -> Result<Self, InputError> {
        let tree = match file_tree {
            FileTree::Git(_) => {
                Tree { files: file_tree.clone(), top: PathBuf::new(), working: None, prefix: None }
            }
            FileTree::Disk => Tree::on_disk(top_of(directory, options), directory),
        };
        let mut out = Self {
            repositories: &options.repositories,
            max_size: options.max_size,
            trees: vec![tree],
            directories: Vec::new(),
            index: OnceCell::new(),
            files: RefCell::default(),
            changed: OnceCell::new(),
            real_directories: RefCell::default(),
        };
        for path in &options.proto_paths {
            out.add_directory(path, input)?;
        }
        Ok(out)
    }

    /// Adds an `-I` directory. A commit may lack it.
    fn add_directory(&mut self, path: &Path, input: &str) -> Result<(), InputError> {
        let inside = match &self.trees[0].files {
            // Submodules and ignored directories are only available on disk.
            FileTree::Git(snapshot) => snapshot
                .inside(path)
                .filter(|path| snapshot.submodule(path).is_none() && !snapshot.is_ignored(path)),
            // A symbolic link may lead out of the repository.
            FileTree::Disk => {
                let real = path.canonicalize().ok().filter(|real| real.is_dir());
                real.and_then(|real| self.trees[0].inside(&real)).map(|_| path.to_owned())
            }
        };
        if let Some(path) = inside.and_then(|path| self.trees[0].inside(&path)) {
            self.directories.push(Place { tree: 0, path });
        } else if path.is_dir() {
            self.directories.push(Place { tree: self.trees.len(), path: Arc::default() });
            self.trees.push(Tree::on_disk(absolute_path(path).unwrap_or_else(|| path.to_owned()), path));
        } else {
            let what = if path.exists() { "is not a directory" } else { "does not exist" };
            let message = format!("the import directory `{}` {what}", path.display());
            return Err(InputError::new("missing-proto-path", input, message).help("fix the `-I` option"));
        }
        Ok(())
    }

    /// Prepares for reading these files, so that they are not looked up again.
    pub(super) fn add_files(&self, files: &[(String, Place)]) {
        if let (FileTree::Git(snapshot), MANY_FILES..) = (&self.trees[0].files, files.len())
            && let Ok(changed) = snapshot.changed_in(None)
        {
            // It is empty until now.
            let _ = self.changed.set(changed);
        }
        self.files.borrow_mut().extend(files.iter().map(|(_, file)| (file.clone(), Some(file.clone()))));
    }

    /// Frees the memory of earlier lookups.
    pub(super) fn forget_files(&self) {
        self.files.take();
    }

    /// A file or directory of the input. Fails if its path is not UTF-8.
    pub(super) fn place(&self, path: &Path, input: &str) -> Result<Place, InputError> {
        let path = self.trees[0].inside(path).ok_or_else(|| {
            InputError::new("not-utf8", input, "cannot be imported, because its path is not UTF-8")
                .help("rename it")
        })?;
        Ok(Place { tree: 0, path })
    }

    /// The sources in a directory that git knows, with their paths from there. `None` if it knows none.
    pub(super) fn known_sources(&self, directory: &Place) -> Option<Vec<(String, Place)>> {
        let found = self.index()?.below(&directory.path)?.into_iter();
        Some(found.map(|(name, path)| (name, Place { path: path.into(), ..*directory })).collect())
    }

    pub(super) fn is_top_of_repository(&self, directory: &Place) -> bool {
        directory.path.is_empty() && self.index().is_some()
    }

    /// The name of a source that the user named: its path from the first `-I` directory that contains it, or else its file name.
    pub(super) fn name<'f>(&self, file: &'f Place) -> &'f str {
        let inside = |directory: &Place| match &*directory.path {
            _ if directory.tree != file.tree => None,
            "" => Some(&*file.path),
            directory => file.path.strip_prefix(directory)?.strip_prefix('/'),
        };
        let name = || file.path.rsplit('/').next().unwrap_or_default();
        self.directories.iter().find_map(inside).unwrap_or_else(name)
    }

    /// The file that an import in the file `from` means. Standard input and registry responses have no place. `root` is the
    /// directory where the imports of the file probably start. Only `-I` directories can replace built-in files.
    pub(super) fn find(&self, import: &str, from: Option<&Place>, root: Option<&str>) -> Option<Place> {
        if !is_import_path(import) {
            return None;
        }
        if proto::bundled(import).is_some() {
            return self.find_in_directories(import);
        }
        let top = Place { tree: 0, path: Arc::default() };
        let from = from.unwrap_or(&top);
        let nearby = || {
            let directories = root.into_iter().chain(directories(&from.path));
            directories
                .filter_map(|directory| self.file(Place::new(from.tree, directory, import)))
                .find(|found| found != from)
        };
        let in_repository = || {
            let index = self.index().filter(|index| from.tree > 0 || index.contains(&from.path))?;
            let path = index.find(import, if from.tree == 0 { &from.path } else { "" })?;
            Some(Place { tree: 0, path: path.into() })
        };
        let own = || nearby().or_else(in_repository);
        match (self.find_in_directories(import), self.trees[0].files.snapshot()) {
            // If the file has left the repository since the commit, today's version must not replace the old one.
            (Some(outside), Some(snapshot)) if outside.tree > 0 => {
                let has_left = |it: &Place| {
                    it.tree == 0 && snapshot.on_disk(Path::new(&*it.path)).is_some_and(|path| !path.exists())
                };
                own().filter(has_left).or(Some(outside))
            }
            (found, _) => found.or_else(own),
        }
    }

    /// The file that an import means in the `-I` directories.
    fn find_in_directories(&self, import: &str) -> Option<Place> {
        self.directories.iter().find_map(|directory| self.file(directory.join(import)))
    }

    /// The file at a place, if there is one. Behind a symbolic link, this is the file that it leads to: otherwise, the
    /// file could be read twice. It must be in one of the trees.
    fn file(&self, file: Place) -> Option<Place> {
        if let Some(known) = self.files.borrow().get(&file) {
            return known.clone();
        }
        let found = self.find_file(&file);
        self.files.borrow_mut().insert(file, found.clone());
        found
    }

    fn find_file(&self, file: &Place) -> Option<Place> {
        let tree = &self.trees[file.tree];
        let path = tree.top.join(&*file.path);
        let real = match &tree.files {
            FileTree::Git(snapshot) => snapshot.real(&path).filter(|_| !snapshot.is_dir(&path))?,
            FileTree::Disk => self.real_file(&path)?,
        };
        let trees = self.trees.iter().enumerate();
        let mut alike = trees.filter(|(_, other)| discriminant(&other.files) == discriminant(&tree.files));
        let found = alike.find_map(|(tree, other)| Some(Place { tree, path: other.inside(&real)? }));
        found.filter(|found| !is_in_git_directory(Path::new(&*found.path)))
    }

    /// The path of a file on disk without symbolic links.
    fn real_file(&self, path: &Path) -> Option<PathBuf> {
        let kind = path.symlink_metadata().ok()?.file_type();
        if kind.is_symlink() {
            return path.canonicalize().ok().filter(|real| !real.is_dir());
        }
        let (directory, name) = (path.parent()?, path.file_name().filter(|_| !kind.is_dir())?);
        let mut known = self.real_directories.borrow_mut();
        let real = known.entry(directory.to_owned()).or_insert_with(|| directory.canonicalize().ok());
        Some(real.as_ref()?.join(name))
    }

    fn index(&self) -> Option<&FileIndex> {
        let tree = &self.trees[0];
        self.index.get_or_init(|| tree.files.known_sources(&tree.top, self.repositories)).as_deref()
    }

    /// The text of a file. Files on disk are read later, in parallel.
    pub(super) fn text(&self, file: &Place, input: &str) -> Result<SourceText, InputError> {
        let tree = &self.trees[file.tree];
        let path = tree.path(&file.path);
        let on_disk = match &tree.files {
            FileTree::Git(snapshot) if self.changed.get().is_some_and(|it| !it.contains(&*file.path)) => {
                snapshot.on_disk(&path)
            }
            _ => None,
        };
        match (&tree.files, on_disk) {
            (FileTree::Disk, _) if path.to_str().is_some() => {
                let path = path.display().to_string();
                let is_left_out = file.tree == 0
                    && matches!(self.index.get(), Some(Some(index)) if index.left_out.contains(&*file.path));
                let bytes = if is_left_out { git::staged_bytes(&path, self.repositories)? } else { None };
                Ok(SourceText::new(path, bytes))
            }
            (files, Some(on_disk)) => Ok(SourceText::unchanged(files.editable_path(&path), on_disk)),
            _ => {
                let bytes = tree.files.read(&path, input, self.max_size)?;
                Ok(SourceText::new(tree.files.editable_path(&path), Some(bytes)))
            }
        }
    }
}

/// The highest directory whose files can be imported: the top of the repository. Outside of a repository, it is the highest `-I`
/// directory around `directory`, or the base, or else `directory` itself.
fn top_of(directory: &Path, options: &Options<'_>) -> PathBuf {
    if let Some(top) = repository_top(directory) {
        return top;
    }
    let directory = absolute_path(directory).unwrap_or_else(|| directory.to_owned());
    let is_around = |above: &PathBuf| path_below(above, &directory).is_some();
    let imports = options.proto_paths.iter().filter_map(|path| absolute_path(path)).filter(is_around);
    let highest = imports.min_by_key(|path| path.components().count());
    highest.or_else(|| absolute_path(&options.base).filter(is_around)).unwrap_or(directory)
}

/// Whether an import path stays inside the directories.
pub(super) fn is_import_path(name: &str) -> bool {
    let stays = |part: &[u8]| !matches!(part, b"" | b"." | b"..");
    let bytes = name.as_bytes();
    bytes.split(|byte| *byte == b'/').all(stays)
        && memchr::memchr2(b'\\', 0, bytes).is_none()
        && !Path::new(name).is_absolute()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn import_paths_stay_inside() {
        for name in
            ["../a.proto", "a/../b.proto", "/etc/passwd", "./a.proto", "a//b.proto", "a\\b.proto", "", "a/"]
        {
            assert!(!is_import_path(name), "{name}");
        }
        assert!(is_import_path("shop/v1/..order.proto"));
    }
}
