//! Finds the files that imports mean.
//!
//! This needs no settings. An import means a file in a directory around the file that imports it, or else the nearest file of the
//! repository whose path ends with the import. `-I` directories are searched first. A file from a git commit imports files
//! from the same commit.
//!
//! Imports cannot leave the repository and the `-I` directories: like `protoc`, this refuses absolute paths, `.`, `..` and
//! backslashes, and it follows symbolic links only inside. It also refuses everything in `.git`.

use std::cell::OnceCell;
use std::env;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::sync::Arc;

use foldhash::HashSet;

use crate::model::{ErrorKind, InputError, Result};
use crate::protobuf::{SourceText, syntax};
use crate::source::cache::{Cache, cached};
use crate::source::context::Context;
use crate::source::disk;
use crate::source::file_index::{FileIndex, directories};
use crate::source::file_tree::FileTree;
use crate::source::git::Snapshot;
use crate::source::inputs::Inputs;
use crate::source::paths::{
    absolute_path, is_in_git_directory, path_below, relative_to, repository_top,
};

/// For fewer files, asking git what has changed takes longer than reading them all from git.
pub const MANY_FILES: usize = 200;

/// Where a file or directory is.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct TreePlace {
    /// The index of a tree in [`ImportResolver::trees`].
    tree: usize,
    /// The path from the top of the tree, with `/` as the separator.
    pub path: Arc<str>,
}

impl TreePlace {
    fn new(tree: usize, directory: &str, file: &str) -> Self {
        let path = if directory.is_empty() {
            file.into()
        } else {
            [directory, "/", file].concat().into()
        };
        Self { tree, path }
    }

    /// A file in this directory.
    pub fn join(&self, file: &str) -> Self {
        Self::new(self.tree, &self.path, file)
    }
}

/// A file of a directory that is read as one input.
pub struct NamedFile {
    /// The path from that directory.
    pub name: String,
    pub place: TreePlace,
}

/// Finds the imports of one input.
pub struct ImportResolver<'a> {
    pub context: &'a Context<'a>,
    /// The files around the input, and then `-I` directories elsewhere.
    trees: Vec<Tree>,
    /// The `-I` directories: each is a tree or a directory in it.
    directories: Vec<TreePlace>,
    /// The files that git knows, if the input is in a repository.
    index: OnceCell<Option<Rc<FileIndex>>>,
    /// The files that were looked up, and where they are. `None` if there is no such file.
    files: Cache<TreePlace, Option<TreePlace>>,
    /// For files in git: those that differ on disk. The others can be read there, which is faster.
    changed: OnceCell<HashSet<String>>,
    /// Directories on disk without symbolic links.
    real_directories: Cache<PathBuf, Option<PathBuf>>,
}

/// All files below a directory.
struct Tree {
    files: FileTree,
    /// The directory. On disk, this is an absolute path.
    top: PathBuf,
    /// On disk, the working directory, if paths are shown relative to it.
    working: Option<PathBuf>,
}

impl Tree {
    /// Paths are shown relative to the working directory if the path that the user typed is relative.
    fn on_disk(top: PathBuf, typed: &Path) -> Self {
        let working = if typed.is_absolute() {
            None
        } else {
            env::current_dir().ok()
        };
        Self {
            files: FileTree::DISK,
            top,
            working,
        }
    }

    /// Where to read a file.
    fn path(&self, file: &str) -> PathBuf {
        match &self.working {
            // The usual case, and much faster.
            Some(working) if working.as_os_str() == self.top => file.into(),
            Some(working) => relative_to(working, &self.top.join(file)),
            None => self.top.join(file),
        }
    }

    /// The path of a file or directory from the top. `None` if it is elsewhere, or not UTF-8.
    fn inside(&self, path: &Path) -> Option<Arc<str>> {
        let path = if self.files.0.is_some() {
            path.to_owned()
        } else {
            path_below(&self.top, path)?
        };
        let parts: Option<Vec<&str>> = path.iter().map(|part| part.to_str()).collect();
        Some(parts?.join("/").into())
    }
}

impl<'a> ImportResolver<'a> {
    /// The resolver for files in a directory, which is the working directory for standard input.
    pub fn new(context: &'a Context<'a>, files: &FileTree, directory: &Path) -> Result<Self> {
        let tree = match files.snapshot() {
            Some(_) => Tree {
                files: files.clone(),
                top: PathBuf::new(),
                working: None,
            },
            None => Tree::on_disk(top_of(directory, context.inputs), directory),
        };
        let (directories, index, files, changed, real_directories) = Default::default();
        let mut out = Self {
            context,
            trees: vec![tree],
            directories,
            index,
            files,
            changed,
            real_directories,
        };
        context
            .inputs
            .proto_paths
            .iter()
            .try_for_each(|path| out.add_directory(path))?;
        Ok(out)
    }

    /// The commit or index that the input is read from.
    fn snapshot(&self) -> Option<&Snapshot> {
        self.trees[0].files.snapshot()
    }

    /// Adds an `-I` directory. A commit may lack it.
    fn add_directory(&mut self, path: &Path) -> Result<()> {
        let inside = if let Some(snapshot) = self.snapshot() {
            snapshot.tracked_directory(path)?
        } else {
            // A symbolic link may lead out of the repository.
            let real = disk::real(path)?.filter(|real| real.is_dir());
            real.and_then(|real| self.trees[0].inside(&real))
                .map(|_| path.to_owned())
        };
        if let Some(path) = inside.and_then(|path| self.trees[0].inside(&path)) {
            self.directories.push(TreePlace { tree: 0, path });
        } else if disk::is_dir(path)? {
            self.directories.push(TreePlace {
                tree: self.trees.len(),
                path: Arc::default(),
            });
            self.trees.push(Tree::on_disk(
                absolute_path(path).unwrap_or_else(|| path.to_owned()),
                path,
            ));
        } else {
            let message = format!("the import directory `{}` does not exist", path.display());
            return Err(InputError::new(ErrorKind::Usage, &path.into(), message));
        }
        Ok(())
    }

    /// Prepares for reading these files, so that they are not looked up again.
    pub fn prepare_to_read(&self, files: &[NamedFile]) -> Result<()> {
        let is_large = files.len() >= MANY_FILES;
        if let Some(snapshot) = self
            .snapshot()
            .filter(|it| is_large && it.repository.top.is_some())
        {
            let changed = snapshot.changed_in(None)?;
            self.changed.get_or_init(|| changed);
        }
        self.files.borrow_mut().extend(
            files
                .iter()
                .map(|file| (file.place.clone(), Some(file.place.clone()))),
        );
        Ok(())
    }

    /// Frees the memory of earlier lookups.
    pub(super) fn forget_files(&self) {
        self.files.take();
    }

    /// A file or directory of the input. Fails if its path is not UTF-8.
    pub fn place_of(&self, path: &Path) -> Result<TreePlace> {
        let tree = &self.trees[0];
        let inside = tree
            .inside(path)
            .ok_or_else(|| disk::not_utf8(&tree.files.origin(path)))?;
        Ok(TreePlace {
            tree: 0,
            path: inside,
        })
    }

    /// The schemas in a directory that git knows, with their paths from there. `None` if git cannot tell, because the directory
    /// is ignored or in no repository.
    pub fn known_sources(&self, directory: &TreePlace) -> Result<Option<Vec<NamedFile>>> {
        let Some(index) = self.index()? else {
            return Ok(None);
        };
        let Some(found) = index.below(&directory.path) else {
            return Ok(directory.path.is_empty().then(Vec::new));
        };
        let with_place = |(name, path): (String, &str)| NamedFile {
            name,
            place: TreePlace {
                tree: 0,
                path: path.into(),
            },
        };
        Ok(Some(found.into_iter().map(with_place).collect()))
    }

    /// The name of a source that the user named: its path from the first `-I` directory that contains it, or else its file name.
    pub fn import_name<'f>(&self, file: &'f TreePlace) -> &'f str {
        let inside = |directory: &TreePlace| match &*directory.path {
            _ if directory.tree != file.tree => None,
            "" => Some(&*file.path),
            directory => file.path.strip_prefix(directory)?.strip_prefix('/'),
        };
        let name = || file.path.rsplit('/').next().unwrap_or_default();
        self.directories
            .iter()
            .find_map(inside)
            .unwrap_or_else(name)
    }

    /// The file that an import in the file `from` means. Standard input and registry responses have no place. `root` is the
    /// directory where the imports of the file probably start. Only `-I` directories can replace built-in files.
    pub fn find(
        &self,
        import: &str,
        from: Option<&TreePlace>,
        root: Option<&str>,
    ) -> Result<Option<TreePlace>> {
        if !is_import_path(import) {
            return Ok(None);
        }
        let named = self.first_file(
            self.directories
                .iter()
                .map(|directory| directory.join(import)),
            None,
        )?;
        if syntax::bundled(import).is_some() {
            return Ok(named);
        }
        let Some(named) = named else {
            return self.find_nearest(import, from, root);
        };
        // If the file has left the repository since the commit, today's version must not replace the old one.
        if let Some(snapshot) = self.snapshot().filter(|_| named.tree > 0)
            && let Some(old) = self
                .find_nearest(import, from, root)?
                .filter(|old| old.tree == 0)
            && snapshot.repository.work_tree_lacks(Path::new(&*old.path))?
        {
            return Ok(Some(old));
        }
        Ok(Some(named))
    }

    /// Looks in the directories around `from`, and then in the whole repository.
    fn find_nearest(
        &self,
        import: &str,
        from: Option<&TreePlace>,
        root: Option<&str>,
    ) -> Result<Option<TreePlace>> {
        let top = TreePlace {
            tree: 0,
            path: Arc::default(),
        };
        let from = from.unwrap_or(&top);
        let around = root
            .into_iter()
            .chain(directories(&from.path))
            .map(|it| TreePlace::new(from.tree, it, import));
        if let Some(found) = self.first_file(around, Some(from))? {
            return Ok(Some(found));
        }
        let index = self
            .index()?
            .filter(|index| from.tree > 0 || index.contains(&from.path));
        let path = index
            .and_then(|index| index.find(import, if from.tree == 0 { &from.path } else { "" }));
        Ok(path.map(|path| TreePlace {
            tree: 0,
            path: path.into(),
        }))
    }

    /// The first of some places that has a file other than `not`.
    fn first_file(
        &self,
        places: impl Iterator<Item = TreePlace>,
        not: Option<&TreePlace>,
    ) -> Result<Option<TreePlace>> {
        for place in places {
            let found = cached(&self.files, &place, || self.file(&place))?;
            if found.is_some() && found.as_ref() != not {
                return Ok(found);
            }
        }
        Ok(None)
    }

    /// The file at a place, if there is one. Behind a symbolic link, this is the file that it leads to: otherwise, the
    /// file could be read twice. It must be in one of the trees.
    fn file(&self, file: &TreePlace) -> Result<Option<TreePlace>> {
        let tree = &self.trees[file.tree];
        let path = tree.top.join(&*file.path);
        let real = tree
            .files
            .snapshot()
            .map_or_else(|| self.real_file(&path), |it| it.real_file(&path))?;
        let Some(real) = real else { return Ok(None) };
        let trees = self.trees.iter().enumerate();
        let mut alike =
            trees.filter(|(_, other)| other.files.0.is_some() == tree.files.0.is_some());
        let found = alike.find_map(|(tree, other)| {
            Some(TreePlace {
                tree,
                path: other.inside(&real)?,
            })
        });
        Ok(found.filter(|found| !is_in_git_directory(Path::new(&*found.path))))
    }

    /// The path of a file on disk without symbolic links.
    fn real_file(&self, path: &Path) -> Result<Option<PathBuf>> {
        let Some(file_type) = disk::file_type(path)?.filter(|it| !it.is_dir()) else {
            return Ok(None);
        };
        match path.parent().zip(path.file_name()) {
            Some((directory, name)) if !file_type.is_symlink() => {
                let real = cached(&self.real_directories, directory, || disk::real(directory))?;
                Ok(real.map(|real| real.join(name)))
            }
            _ => Ok(disk::real(path)?.filter(|real| !real.is_dir())),
        }
    }

    fn index(&self) -> Result<Option<&FileIndex>> {
        if let Some(known) = self.index.get() {
            return Ok(known.as_deref());
        }
        let on_disk = || {
            self.context
                .repositories
                .open_at_top(&self.trees[0].top)?
                .map(|it| it.sources())
                .transpose()
        };
        let index = self
            .snapshot()
            .map_or_else(on_disk, |it| it.sources().map(Some))?;
        Ok(self.index.get_or_init(|| index).as_deref())
    }

    /// The text of a file. Files on disk are read later, in parallel.
    pub fn source_text(&self, file: &TreePlace) -> Result<SourceText> {
        let (tree, max_size) = (&self.trees[file.tree], self.context.inputs.max_size);
        let path = tree.path(&file.path);
        let origin = tree.files.editable(&path);
        let is_unchanged = self
            .changed
            .get()
            .is_some_and(|changed| !changed.contains(&*file.path));
        let is_left_out =
            matches!(self.index.get(), Some(Some(it)) if it.left_out.contains(&*file.path));
        let from_git = |git: &Snapshot| git.read(Path::new(&*file.path), max_size);
        let on_disk = match tree.files.snapshot() {
            Some(snapshot) => match snapshot
                .repository
                .path_on_disk(&path)
                .filter(|_| is_unchanged)
            {
                Some(on_disk) => on_disk,
                None => return Ok(SourceText::new(origin, from_git(snapshot)?)),
            },
            None if file.tree == 0 && is_left_out => {
                let index = Snapshot::of_index(&self.context.repositories.open(&tree.top)?)?;
                return Ok(SourceText::new(origin, from_git(&index)?));
            }
            None => path,
        };
        Ok(SourceText::on_demand(origin, move || {
            disk::read(&on_disk, max_size)
        }))
    }
}

/// The highest directory whose files can be imported: the top of the repository. Outside of a repository, it is the highest `-I`
/// directory around `directory`, or the base, or else `directory` itself.
fn top_of(directory: &Path, inputs: &Inputs) -> PathBuf {
    if let Some(top) = repository_top(directory) {
        return top;
    }
    let directory = absolute_path(directory).unwrap_or_else(|| directory.to_owned());
    let is_around = |above: &PathBuf| path_below(above, &directory).is_some();
    let imports = inputs
        .proto_paths
        .iter()
        .filter_map(|path| absolute_path(path))
        .filter(is_around);
    let highest = imports.min_by_key(|path| path.components().count());
    highest
        .or_else(|| absolute_path(&inputs.base).filter(is_around))
        .unwrap_or(directory)
}

/// Whether an import path stays inside the directories.
pub fn is_import_path(name: &str) -> bool {
    let stays = |part| !matches!(part, "" | "." | "..");
    name.split('/').all(stays) && !name.contains(['\\', '\0']) && !Path::new(name).is_absolute()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn import_paths_stay_inside() {
        for name in [
            "../a.proto",
            "a/../b.proto",
            "/etc/passwd",
            "./a.proto",
            "a//b.proto",
            "a\\b.proto",
            "",
            "a/",
        ] {
            assert!(!is_import_path(name), "{name}");
        }
        assert!(is_import_path("shop/v1/..order.proto"));
    }
}
