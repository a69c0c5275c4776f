//! Resolves import paths to files.
//!
//! No configuration is required. Any `-I` directories are searched first, then the ancestor
//! directories of the importing file. The fallback is the nearest file in the repository whose path
//! ends with the import. Imports in a git commit resolve within the same commit.
//!
//! Imports cannot escape the repository or the `-I` directories. Like `protoc`, the resolver
//! rejects absolute paths, `.`, `..` and backslashes. It also rejects symlinks that point outside,
//! and anything in `.git`.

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

/// The file count at which querying git for changed files becomes cheaper than reading every file
/// from git.
const MANY_FILES: usize = 200;

/// Resolves imports for a single input.
pub struct ImportResolver<'a> {
    pub loader: &'a Loader,
    /// The tree containing the input, followed by any `-I` directories outside it.
    trees: Vec<ImportTree>,
    /// The `-I` directories, in search order.
    import_directories: Vec<TreePlace>,
    /// The schema files known to git, if the input is in a repository.
    file_index: OnceCell<Option<Rc<FileIndex>>>,
    /// Caches the canonical location for each lookup, or `None` if no file exists there.
    lookups: Cache<TreePlace, Option<TreePlace>>,
    /// The files that differ in the working tree. Only set for large inputs in git, so that
    /// unchanged files can be read from disk, which is faster.
    changed_on_disk: OnceCell<HashSet<String>>,
    /// Caches the canonical paths of directories on disk.
    real_directories: Cache<PathBuf, Option<PathBuf>>,
}

/// A file within a directory input.
#[derive(Clone)]
pub struct NamedFile {
    /// The path relative to the input directory.
    pub name: String,
    pub place: TreePlace,
}

/// The storage that a file is read from.
enum FileLocation<'a> {
    Disk(PathBuf),
    /// A tree that only this thread can read.
    Tree(Cow<'a, FileTree>),
}

impl<'a> ImportResolver<'a> {
    /// Creates a resolver for an input in `directory`, which is the working directory for stdin.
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

    /// Creates a resolver for a single file, or for stdin if `file` is `None`.
    pub fn for_file(loader: &'a Loader, tree: &FileTree, file: Option<&Path>) -> Result<Self> {
        Self::new(
            loader,
            tree,
            file.and_then(Path::parent).unwrap_or(Path::new("")),
        )
    }

    /// Resolves `import` to a file, or returns `None` if it is not found.
    ///
    /// `importer` is the importing file, or `None` for stdin and registry responses. `import_root`
    /// is the directory that its imports are probably relative to.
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

        // Only an `-I` directory can override a bundled file.
        if syntax::bundled(import).is_some() {
            return Ok(in_import_directory);
        }
        let Some(file) = in_import_directory else {
            return self.find_nearest(import, importer, import_root);
        };

        // An old commit can contain a file that has since moved out of the repository. Prefer that
        // copy over the current version in the `-I` directory.
        if !file.is_in_input_tree()
            && let Some(old_copy) = self.find_since_deleted(import, importer, import_root)?
        {
            return Ok(Some(old_copy));
        }
        Ok(Some(file))
    }

    /// Returns a handle to a file's text.
    ///
    /// Files available on disk are read lazily, so they can be read in parallel. All others are
    /// read immediately.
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

    /// Returns `place` if it names a file without traversing a symlink. `place` can come from
    /// another version's resolver.
    pub fn existing_file(&self, place: &TreePlace) -> Result<Option<TreePlace>> {
        if place.tree >= self.trees.len() {
            return Ok(None);
        }
        let file = cached(&self.lookups, place, || self.file_at(place))?;
        Ok(file.filter(|file| file == place))
    }

    /// Whether the file's contents must be omitted from error messages.
    pub fn is_confidential(&self, file: &TreePlace) -> Result<bool> {
        let tree = &self.trees[file.tree];
        let path = tree.path_to_read(&file.path);
        tree.files.is_confidential(&path, is_schema)
    }

    /// Converts a path within the input to a tree location. Fails if the path is not UTF-8.
    pub fn place_of(&self, path: &Path) -> Result<TreePlace> {
        let tree = self.input_tree();
        match tree.path_from_top(path) {
            Some(from_top) => Ok(TreePlace::in_input_tree(from_top)),
            None => Err(disk::not_utf8(&tree.files.origin(path))),
        }
    }

    /// Returns the import name for a user-specified file: its path relative to the first `-I`
    /// directory containing it, falling back to its file name.
    pub fn import_name<'f>(&self, file: &'f TreePlace) -> &'f str {
        for directory in &self.import_directories {
            if let Some(name) = file.path_from(directory) {
                return name;
            }
        }
        file.path.rsplit('/').next().unwrap_or_default()
    }

    /// Computes the tree location of each of the `files` in `directory`.
    pub fn named_files<'f>(
        &self,
        directory: &Path,
        files: impl IntoIterator<Item = &'f DirectoryFile>,
    ) -> Result<Vec<NamedFile>> {
        // A symlink can point into another repository, whose paths are not relative to this tree.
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

    /// Seeds the lookup cache with `files`, which are known to exist.
    ///
    /// For a large input in a commit, also queries git for the files that differ in the working
    /// tree. The rest can then be read from disk, which is faster.
    pub fn prepare_to_read(&self, files: &[NamedFile]) -> Result<()> {
        // Load the index, which lists the files omitted by a sparse checkout.
        if self.input_tree().files.is_disk() {
            self.file_index()?;
        }

        // A bare repository has no working tree, so `top` is `None`.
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

    /// Clears the lookup cache to free memory.
    pub(super) fn forget_lookups(&self) {
        self.lookups.take();
    }

    /// Adds an `-I` directory. If it is not in the input's tree, for example because it is
    /// uncommitted, it becomes a separate on-disk tree.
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

    /// Maps a directory on disk to its location in the input's tree, if it exists there.
    fn directory_in_input_tree(&self, path: &Path) -> Result<Option<TreePlace>> {
        let tree = self.input_tree();
        let from_top = match &tree.files {
            FileTree::Disk => match disk::real(path)? {
                // A symlink can point outside the tree, so also check the canonical path.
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

    /// Resolves an import without using `-I` directories. Searches `import_root`, then the
    /// ancestors of `importer` from the innermost outward, then the whole repository.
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

    /// Like [`Self::find_nearest`], but only matches a file that exists in the input's commit and
    /// not in the working tree. Returns `None` if the input is not in git.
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

    /// Searches the repository for paths ending with `import`, and returns the closest match to
    /// `importer`.
    fn find_in_repository(&self, import: &str, importer: &TreePlace) -> Result<Option<TreePlace>> {
        let Some(index) = self.file_index()? else {
            return Ok(None);
        };
        let path = if !importer.is_in_input_tree() {
            // The importer is outside the repository, so measure distance from the root.
            index.find(import, "")
        } else if index.contains(&importer.path) {
            index.find(import, &importer.path)
        } else {
            // The importer is unknown to git, for example because it is ignored.
            None
        };
        Ok(path.map(TreePlace::in_input_tree))
    }

    /// Returns the first candidate that exists. Skips `except` so that a file cannot import itself.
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

    /// Returns the canonical location of the file at `place`. Resolving symlinks avoids loading a
    /// file twice under different names.
    ///
    /// Returns `None` if the file does not exist, is in `.git`, or is outside every tree.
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

        // Symlinks can cross into another tree, but only on disk.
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

    /// Canonicalizes a file path on disk. Returns `None` if `path` is missing or a directory.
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

        // Unless the file itself is a symlink, only its directory needs resolving, and that result
        // can be cached.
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

    /// Lazily lists the schema files known to git. Returns `None` outside a repository.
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

    /// Decides whether to read `file` from disk or from its tree. `path` must come from
    /// [`ImportTree::path_to_read`].
    fn storage_of(&self, file: &TreePlace, path: PathBuf) -> Result<FileLocation<'_>> {
        let tree = &self.trees[file.tree];

        // If a committed file is unchanged, reading it from the working tree is faster.
        if let Some(snapshot) = tree.files.snapshot()
            && self.is_same_on_disk(file)
            && let Some(in_work_tree) = snapshot.repository.path_on_disk(&path)
        {
            return Ok(FileLocation::Disk(in_work_tree));
        }
        if !tree.files.is_disk() {
            return Ok(FileLocation::Tree(Cow::Borrowed(&tree.files)));
        }

        // Files omitted by a sparse checkout must be read from the index.
        if self.is_outside_sparse_checkout(file) {
            let repository = self.loader.repositories.open(&tree.top)?;
            let git_index = Snapshot::of_index(&repository)?;
            return Ok(FileLocation::Tree(Cow::Owned(FileTree::Git(git_index))));
        }
        Ok(FileLocation::Disk(path))
    }

    /// Whether a file in git is known to be unchanged in the working tree.
    fn is_same_on_disk(&self, file: &TreePlace) -> bool {
        self.changed_on_disk
            .get()
            .is_some_and(|changed| !changed.contains(&*file.path))
    }

    /// Whether a file is known to be omitted by a sparse checkout. Uses only the cached index and
    /// never runs git.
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

/// Whether `path` is a valid import path, which cannot escape its base directory.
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
