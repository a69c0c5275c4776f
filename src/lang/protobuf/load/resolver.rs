//! Finds the files that imports mean.
//!
//! This needs no settings. An import means a file in a directory around the file that imports it,
//! or else the nearest file of the repository whose path ends with the import. `-I` directories are
//! searched first. A file from a git commit imports files from the same commit.
//!
//! Imports cannot leave the repository and the `-I` directories: like `protoc`, this rejects
//! absolute paths, `.`, `..` and backslashes, and it follows symlinks only inside. It also
//! rejects everything in `.git`.

use std::borrow::Cow;
use std::cell::OnceCell;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use foldhash::HashSet;

use super::tree::{INPUT_TREE, ImportTree, TreePlace};
use crate::lang::loader::{DirectoryFile, Loader, highest_importable_directory};
use crate::lang::protobuf::{SourceText, syntax};
use crate::lang::{is_importable, is_schema};
use crate::model::{ErrorKind, InputError, Result, with_slashes};
use crate::vfs::{
    Cache, FileIndex, FileTree, Snapshot, absolute_path, cached, directories, disk,
    is_in_git_directory, reject_escaping_symlinks, reject_secret_import, repository_top,
};

/// From this number of files on, it pays to ask git which ones have changed. For fewer files, that
/// takes longer than reading them all from git.
const MANY_FILES: usize = 200;

/// Finds the imports of one input.
pub struct ImportResolver<'a> {
    pub loader: &'a Loader,
    /// The files around the input, and then the `-I` directories that are elsewhere.
    trees: Vec<ImportTree>,
    /// The `-I` directories, in the order in which they are searched.
    import_directories: Vec<TreePlace>,
    /// The schema files that git knows, if the input is in a repository.
    file_index: OnceCell<Option<Rc<FileIndex>>>,
    /// For each place that was looked up, where its file really is. `None` if it has no file.
    lookups: Cache<TreePlace, Option<TreePlace>>,
    /// For a large input in git: the files that differ on disk. The others can be read from disk,
    /// which is faster.
    changed_on_disk: OnceCell<HashSet<String>>,
    /// For directories on disk, their paths without symlinks.
    real_directories: Cache<PathBuf, Option<PathBuf>>,
}

/// A file of a directory that is read as one input.
#[derive(Clone)]
pub struct NamedFile {
    /// The path from that directory.
    pub name: String,
    pub place: TreePlace,
}

/// Where the text of a file is read from.
enum FileLocation<'a> {
    Disk(PathBuf),
    /// A tree that only this thread can read.
    Tree(Cow<'a, FileTree>),
}

impl<'a> ImportResolver<'a> {
    /// Creates the resolver for an input in `directory`. For standard input, that is the working
    /// directory.
    ///
    /// Fails if an `-I` directory does not exist.
    pub fn new(loader: &'a Loader, files: &FileTree, directory: &Path) -> Result<Self> {
        let input_tree = if files.is_disk() {
            let top = highest_importable_directory(directory, &loader.options);
            ImportTree::on_disk(top, directory)
        } else {
            ImportTree::whole(files.clone())
        };

        let mut resolver = Self {
            loader,
            trees: vec![input_tree],
            import_directories: Vec::new(),
            file_index: OnceCell::new(),
            lookups: Cache::default(),
            changed_on_disk: OnceCell::new(),
            real_directories: Cache::default(),
        };
        for path in &loader.options.import_paths {
            resolver.add_import_directory(path)?;
        }
        Ok(resolver)
    }

    /// Creates the resolver for a single file or, for `None`, for standard input.
    pub fn for_file(loader: &'a Loader, tree: &FileTree, file: Option<&Path>) -> Result<Self> {
        Self::new(
            loader,
            tree,
            file.and_then(Path::parent).unwrap_or(Path::new("")),
        )
    }

    /// Returns the file that an import means, or `None` if there is no such file.
    ///
    /// `importer` is the file with the import statement; standard input and registry responses have
    /// no place. `import_root` is the directory where the imports of that file probably start.
    pub fn find(
        &self,
        import: &str,
        importer: Option<&TreePlace>,
        import_root: Option<&str>,
    ) -> Result<Option<TreePlace>> {
        if !is_import_path(import) {
            return Ok(None);
        }

        let candidates = self
            .import_directories
            .iter()
            .map(|directory| directory.join(import));
        let in_import_directory = self.first_file(candidates, None)?;

        // Only an `-I` directory can replace a file that is bundled with this program.
        if syntax::bundled(import).is_some() {
            return Ok(in_import_directory);
        }
        let Some(file) = in_import_directory else {
            return self.find_nearest(import, importer, import_root);
        };

        // The input may be an old commit that still has its own copy of the file, which has since
        // moved out of the repository. Today's version in the `-I` directory must not replace it.
        if !file.is_in_input_tree()
            && let Some(old_copy) = self.find_since_deleted(import, importer, import_root)?
        {
            return Ok(Some(old_copy));
        }
        Ok(Some(file))
    }

    /// Returns the text of a file, or a way to get it.
    ///
    /// Whenever the right text is on disk, it is only read later, so that many files can be read in
    /// parallel. Any other text is read at once.
    pub fn source_text(&self, file: &TreePlace) -> Result<SourceText> {
        let max_size = self.loader.options.max_size;
        let tree = &self.trees[file.tree];
        let path = tree.path_to_read(&file.path);
        let origin = tree.files.editable(&path);

        match self.storage_of(file, path)? {
            FileLocation::Disk(path) => {
                let is_confidential =
                    !is_schema(Path::new(&*file.path)) && self.is_confidential(file)?;
                let read_later = move || {
                    if is_confidential {
                        reject_secret_import(&path, is_importable)?;
                    }
                    disk::read(&path, max_size)
                };

                let mut text = SourceText::on_demand(origin, read_later);
                text.is_confidential = is_confidential;
                Ok(text)
            }
            FileLocation::Tree(files) => {
                let bytes = files.read(Path::new(&*file.path), max_size)?;
                Ok(SourceText::new(origin, bytes))
            }
        }
    }

    /// Returns a place if a file is there, and not behind a link. The place may be from the
    /// resolver of another version.
    pub fn existing_file(&self, place: &TreePlace) -> Result<Option<TreePlace>> {
        if place.tree >= self.trees.len() {
            return Ok(None);
        }
        let file = cached(&self.lookups, place, || self.file_at(place))?;
        Ok(file.filter(|file| file == place))
    }

    /// Whether errors must not show the text of a file.
    pub fn is_confidential(&self, file: &TreePlace) -> Result<bool> {
        let tree = &self.trees[file.tree];
        let path = tree.path_to_read(&file.path);
        tree.files.is_confidential(&path, is_schema)
    }

    /// Returns the place of a file or directory of the input. Fails if its path is not UTF-8.
    pub fn place_of(&self, path: &Path) -> Result<TreePlace> {
        let tree = self.input_tree();
        match tree.path_from_top(path) {
            Some(from_top) => Ok(TreePlace::in_input_tree(from_top)),
            None => Err(disk::not_utf8(&tree.files.origin(path))),
        }
    }

    /// Returns the name of a source that the user named: its path from the first `-I` directory
    /// that contains it, or else its file name.
    pub fn import_name<'f>(&self, file: &'f TreePlace) -> &'f str {
        for directory in &self.import_directories {
            if let Some(name) = file.path_from(directory) {
                return name;
            }
        }
        file.path.rsplit('/').next().unwrap_or_default()
    }

    /// Returns the places of some files of a `directory`.
    pub fn named_files<'f>(
        &self,
        directory: &Path,
        files: impl IntoIterator<Item = &'f DirectoryFile>,
    ) -> Result<Vec<NamedFile>> {
        // A symlink may lead into another repository, whose paths do not start at this tree.
        let tree = self.input_tree();
        let is_same_repository = !tree.files.is_disk()
            || disk::real(directory)?.and_then(|real| repository_top(&real))
                == disk::real(&tree.top)?;
        let directory = self.place_of(directory)?;

        let files = files.into_iter().map(|file| NamedFile {
            name: file.name.clone(),
            place: match &file.path_in_git {
                Some(path) if is_same_repository => TreePlace::in_input_tree(path.as_str()),
                _ => directory.join(&file.name),
            },
        });
        Ok(files.collect())
    }

    /// Remembers that these files exist, so that imports of them need no lookup.
    ///
    /// If there are many and they are in a commit, this also asks git which files differ in the
    /// work tree. All other files can then be read from disk, which is faster.
    pub fn prepare_to_read(&self, files: &[NamedFile]) -> Result<()> {
        // The index says which of them a sparse checkout leaves out.
        if self.input_tree().files.is_disk() {
            self.file_index()?;
        }

        // A bare repository has no `top`, and no work tree.
        if files.len() >= MANY_FILES
            && let Some(snapshot) = self.snapshot()
            && snapshot.repository.top.is_some()
        {
            let work_tree = None;
            let mut changed = snapshot.changed_in(work_tree)?;
            changed.extend(snapshot.repository.left_out_files()?);
            self.changed_on_disk.get_or_init(|| changed);
        }

        let lookups = files
            .iter()
            .map(|file| (file.place.clone(), Some(file.place.clone())));
        self.lookups.borrow_mut().extend(lookups);
        Ok(())
    }

    /// Frees the memory of earlier lookups.
    pub(super) fn forget_lookups(&self) {
        self.lookups.take();
    }

    /// Adds an `-I` directory. If the input's tree lacks it, for example because it is not
    /// committed, the directory on disk becomes a tree of its own.
    fn add_import_directory(&mut self, path: &Path) -> Result<()> {
        let target = self.loader.repositories.follow_text_symlinks(path)?;
        let path = target.as_deref().unwrap_or(path);
        reject_escaping_symlinks(path)?;
        if let Some(directory) = self.directory_in_input_tree(path)? {
            self.import_directories.push(directory);
            return Ok(());
        }
        if !disk::is_dir(path)? {
            let message = format!(
                "the import directory `{}` does not exist",
                with_slashes(path)
            );
            return Err(InputError::new(ErrorKind::Usage, &path.into(), message));
        }

        let new_tree = self.trees.len();
        let top = absolute_path(path).unwrap_or_else(|| path.to_owned());
        self.trees.push(ImportTree::on_disk(top, path));
        self.import_directories.push(TreePlace::top_of(new_tree));
        Ok(())
    }

    /// Returns the place that a directory on disk has in the input's tree, or `None` if that tree
    /// has no such directory.
    fn directory_in_input_tree(&self, path: &Path) -> Result<Option<TreePlace>> {
        let tree = self.input_tree();
        let from_top = match &tree.files {
            FileTree::Disk => match disk::real(path)? {
                // A symlink may lead out of the tree, so the real path must be inside, too.
                Some(real) if real.is_dir() && tree.path_from_top(&real).is_some() => {
                    tree.path_from_top(path)
                }
                _ => None,
            },
            FileTree::Git(snapshot) => {
                let tracked = snapshot.tracked_directory(path)?;
                tracked.and_then(|tracked| tree.path_from_top(&tracked))
            }
            FileTree::Memory(_) => None,
        };
        Ok(from_top.map(TreePlace::in_input_tree))
    }

    /// Looks for an import without the `-I` directories: in the `import_root`, then in the
    /// directories around the `importer`, from the innermost one, and then in the whole repository.
    fn find_nearest(
        &self,
        import: &str,
        importer: Option<&TreePlace>,
        import_root: Option<&str>,
    ) -> Result<Option<TreePlace>> {
        let top = TreePlace::top_of(INPUT_TREE);
        let importer = importer.unwrap_or(&top);

        let candidates = import_root
            .into_iter()
            .chain(directories(&importer.path))
            .map(|directory| TreePlace::new(importer.tree, directory, import));
        if let Some(file) = self.first_file(candidates, Some(importer))? {
            return Ok(Some(file));
        }

        self.find_in_repository(import, importer)
    }

    /// Like [`Self::find_nearest`], but only finds a file that the input's commit has and the work
    /// tree no longer has. Returns `None` if the input is not read from git.
    fn find_since_deleted(
        &self,
        import: &str,
        importer: Option<&TreePlace>,
        import_root: Option<&str>,
    ) -> Result<Option<TreePlace>> {
        let Some(snapshot) = self.snapshot() else {
            return Ok(None);
        };
        let Some(file) = self.find_nearest(import, importer, import_root)? else {
            return Ok(None);
        };

        let path = Path::new(&*file.path);
        let was_deleted = file.is_in_input_tree() && snapshot.repository.work_tree_lacks(path)?;
        Ok(was_deleted.then_some(file))
    }

    /// Looks in the whole repository for files whose path ends with the import, and returns the one
    /// that is nearest to the `importer`.
    fn find_in_repository(&self, import: &str, importer: &TreePlace) -> Result<Option<TreePlace>> {
        let Some(index) = self.file_index()? else {
            return Ok(None);
        };
        let path = if !importer.is_in_input_tree() {
            // The importer has no path in the repository, so distances count from the top.
            index.find(import, "")
        } else if index.contains(&importer.path) {
            index.find(import, &importer.path)
        } else {
            // Git does not know the importer, for example because it is ignored.
            None
        };
        Ok(path.map(TreePlace::in_input_tree))
    }

    /// Returns the file at the first of the `candidates` that has one. The file `except` does not
    /// count, which keeps a file from importing itself.
    fn first_file(
        &self,
        candidates: impl Iterator<Item = TreePlace>,
        except: Option<&TreePlace>,
    ) -> Result<Option<TreePlace>> {
        for place in candidates {
            let file = cached(&self.lookups, &place, || self.file_at(&place))?;
            if file.is_some() && file.as_ref() != except {
                return Ok(file);
            }
        }
        Ok(None)
    }

    /// Returns where the file at a place really is. Symlinks are followed, because the file
    /// could otherwise be read twice, under two names.
    ///
    /// Returns `None` if there is no file, or if it is in `.git` or outside of all trees.
    fn file_at(&self, place: &TreePlace) -> Result<Option<TreePlace>> {
        let tree = &self.trees[place.tree];
        let path = tree.top.join(&*place.path);
        let real_path = match &tree.files {
            FileTree::Disk => self.real_file_on_disk(&path)?,
            FileTree::Git(snapshot) => snapshot.real_file(&path)?,
            FileTree::Memory(files) if files.is_file(&path) => Some(path),
            FileTree::Memory(_) => None,
        };
        let Some(real_path) = real_path else {
            return Ok(None);
        };

        // A link may lead into another tree, but only on disk.
        for (index, other_tree) in self.trees.iter().enumerate() {
            if other_tree.files.is_disk() != tree.files.is_disk() {
                continue;
            }
            let Some(path) = other_tree.path_from_top(&real_path) else {
                continue;
            };
            if is_in_git_directory(Path::new(&*path)) {
                return Ok(None);
            }
            return Ok(Some(TreePlace { tree: index, path }));
        }
        Ok(None)
    }

    /// Returns the path of a file on disk without symlinks, or `None` if there is nothing or
    /// a directory at `path`.
    fn real_file_on_disk(&self, path: &Path) -> Result<Option<PathBuf>> {
        if let Some(target) = self.loader.repositories.follow_text_symlinks(path)? {
            return self.real_file_on_disk(&Path::new(".").join(target));
        }
        let Some(file_type) = disk::file_type(path)? else {
            return Ok(None);
        };
        if file_type.is_dir() {
            return Ok(None);
        }

        // If the file itself is no link, only its directory must be resolved, and many files share
        // that work.
        if !file_type.is_symlink()
            && let Some(directory) = path.parent()
            && let Some(name) = path.file_name()
        {
            let real_directory =
                cached(&self.real_directories, directory, || disk::real(directory))?;
            return Ok(real_directory.map(|directory| directory.join(name)));
        }

        let real_path = disk::real(path)?;
        Ok(real_path.filter(|path| !path.is_dir()))
    }

    /// Returns the schema files that git knows, or `None` if the input is in no repository. Git is
    /// asked when they are first needed.
    fn file_index(&self) -> Result<Option<&FileIndex>> {
        if let Some(index) = self.file_index.get() {
            return Ok(index.as_deref());
        }

        let repositories = &self.loader.repositories;
        let index = match &self.input_tree().files {
            FileTree::Git(snapshot) => Some(
                self.loader
                    .file_index(&snapshot.repository, Some(snapshot))?,
            ),
            FileTree::Disk => match repositories.open_at_top(&self.input_tree().top)? {
                Some(repository) => Some(self.loader.file_index(&repository, None)?),
                None => None,
            },
            FileTree::Memory(_) => None,
        };
        Ok(self.file_index.get_or_init(|| index).as_deref())
    }

    /// Decides whether the text of a file is read from disk or from its tree. `path` is the result
    /// of [`ImportTree::path_to_read`] for the file.
    fn storage_of(&self, file: &TreePlace, path: PathBuf) -> Result<FileLocation<'_>> {
        let tree = &self.trees[file.tree];

        // A file in a commit is faster to read from the work tree, if it is unchanged there.
        if let Some(snapshot) = tree.files.snapshot()
            && self.is_same_on_disk(file)
            && let Some(in_work_tree) = snapshot.repository.path_on_disk(&path)
        {
            return Ok(FileLocation::Disk(in_work_tree));
        }
        if !tree.files.is_disk() {
            return Ok(FileLocation::Tree(Cow::Borrowed(&tree.files)));
        }

        // A file of the work tree is not on disk if a sparse checkout leaves it out.
        if self.is_outside_sparse_checkout(file) {
            let repository = self.loader.repositories.open(&tree.top)?;
            let git_index = Snapshot::of_index(&repository)?;
            return Ok(FileLocation::Tree(Cow::Owned(FileTree::Git(git_index))));
        }
        Ok(FileLocation::Disk(path))
    }

    /// Whether a file in git is known to have the same text in the work tree.
    fn is_same_on_disk(&self, file: &TreePlace) -> bool {
        self.changed_on_disk
            .get()
            .is_some_and(|changed| !changed.contains(&*file.path))
    }

    /// Whether a file is known to be only in the git index, because a sparse checkout leaves it
    /// out. This does not ask git.
    fn is_outside_sparse_checkout(&self, file: &TreePlace) -> bool {
        let Some(Some(index)) = self.file_index.get() else {
            return false;
        };
        file.is_in_input_tree() && index.left_out.contains(&*file.path)
    }

    fn input_tree(&self) -> &ImportTree {
        &self.trees[INPUT_TREE]
    }

    /// Returns the commit or index that the input is read from, if it is in git.
    fn snapshot(&self) -> Option<&Snapshot> {
        self.input_tree().files.snapshot()
    }
}

/// Whether a path is allowed in an import, because it stays inside the directory where it starts.
pub fn is_import_path(path: &str) -> bool {
    let has_only_names = path.split('/').all(|part| !matches!(part, "" | "." | ".."));
    has_only_names && !path.contains(['\\', '\0']) && !Path::new(path).is_absolute()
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
