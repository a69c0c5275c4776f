//! Resolves import paths to files.
//!
//! No configuration is required. Any `-I` directories are searched first, and `search` does the rest. Imports in
//! a git commit resolve within the same commit. Likewise, a version with a [`VersionRoot`] prefers its own copy
//! of an `-I` directory. Each lookup leaves a [`Resolution`], so no caller can take a guess for a fact.
//!
//! Imports cannot escape the repository, the root, the `-I` directories or buf's cache. Like `protoc`, the resolver
//! rejects absolute paths, `.`, `..` and backslashes. It also rejects symlinks that point outside,
//! and anything in `.git`.

mod dependencies;
mod namesakes;
mod search;

use std::cell::{OnceCell, RefCell};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use foldhash::HashSet;
use foldhash::fast::RandomState;
use indexmap::IndexMap;
use memchr::memchr2;
use search::Found;

use super::is_proto;
use super::tree::{CACHE_TREE, INPUT_TREE, ImportTree, TreePlace};
use crate::compiler::{self, OPTION_FILES};
use crate::lang::loader::{ImportPathOwner, Loader, VersionRoot, highest_importable_directory};
use crate::lang::protobuf::SourceText;
use crate::lang::resolution::{Choice, Import, Resolution};
use crate::lang::{is_importable, is_schema};
use crate::model::{ErrorKind, InputError, Result, with_slashes};
use crate::parallel::lock;
use crate::vfs::buf::{BufWorkspaces, ModuleCache};
use crate::vfs::{
    Cache, DirectoryFile, FileTree, TreeIndex, TreePath, cached, directories, disk,
    is_in_git_directory,
};

/// Resolves imports for a single input.
pub struct ImportResolver<'a> {
    pub loader: &'a Loader,
    /// The tree containing the input, followed by any `-I` directories outside it.
    trees: Vec<ImportTree>,
    buf_cache: Option<ImportTree>,
    /// The `-I` directories, in search order.
    import_directories: Vec<ImportDirectory>,
    /// The location of the input's [`VersionRoot`], if it has one.
    root: Option<TreePlace>,
    version_root: Option<VersionRoot>,
    /// Whether the input is a single file directly in `root`.
    is_file_in_root: bool,
    /// The files that the fallback searches. For a single file, they are listed on demand.
    file_index: OnceCell<Option<TreeIndex>>,
    /// The input's own files, which need no lookup.
    own_files: HashSet<TreePlace>,
    /// Caches the canonical location for each other lookup, or `None` if no file exists there.
    lookups: Cache<TreePlace, Option<TreePlace>>,
    /// Caches the packages and simple type names for [`Self::have_related_types`].
    name_parts: Cache<TreePlace, Arc<HashSet<String>>>,
    buf_workspaces: BufWorkspaces,
    /// Caches the files that match each import.
    matches: Cache<String, Matches>,
    /// The lookups so far. Files in one directory mostly share their imports, so only the first counts.
    resolutions: RefCell<IndexMap<Lookup, Resolution, RandomState>>,
}

/// An import path, and the directory of the file that imports it.
type Lookup = (Arc<str>, TreePlace);

/// The files whose paths end with an import. Thousands of services can each have one.
#[derive(Clone)]
struct Matches {
    all: Arc<[PathBuf]>,
    preferred: Option<TreePlace>,
}

struct ImportDirectory {
    place: TreePlace,
    owner: ImportPathOwner,
}

/// A file within a directory input.
#[derive(Clone)]
pub struct NamedFile {
    /// The path relative to the input directory.
    pub name: String,
    /// For a symlink in git, this is the target.
    pub place: TreePlace,
}

impl<'a> ImportResolver<'a> {
    /// Creates a resolver for an input in `directory`, which is the working directory for stdin.
    ///
    /// Fails if an `-I` directory does not exist.
    fn new(
        loader: &'a Loader,
        files: &FileTree,
        directory: &Path,
        root: Option<&VersionRoot>,
    ) -> Result<Self> {
        // Outside a repository, the root can be above the working directory.
        let mut top = highest_importable_directory(files, directory, &loader.options);
        if let Some(root) = root
            && top.starts_with(&root.path)
        {
            top.clone_from(&root.path);
        }
        let input_tree = ImportTree::new(files.clone(), top, directory);
        let root_from_top = root.and_then(|root| input_tree.path_from_top(&root.path));
        let buf_workspaces = BufWorkspaces::below(files.at(&input_tree.top));
        let disk = loader.workspace.disk();
        let buf_cache = ModuleCache::locate(&loader.workspace.repositories().environment)
            .map(|cache| ImportTree::new(disk.clone(), disk.absolute(&cache.top), &cache.top));

        let mut resolver = Self {
            loader,
            buf_cache,
            trees: vec![input_tree],
            root: root_from_top.map(TreePlace::in_input_tree),
            version_root: root.cloned(),
            is_file_in_root: false,
            import_directories: Vec::new(),
            file_index: OnceCell::new(),
            own_files: HashSet::default(),
            lookups: Cache::default(),
            name_parts: Cache::default(),
            buf_workspaces,
            matches: Cache::default(),
            resolutions: RefCell::default(),
        };
        resolver.add_import_directories(root.map_or(&[], |root| &root.import_path_owners))?;
        Ok(resolver)
    }

    /// Creates a resolver for a single file, or for stdin if `file` is `None`.
    pub fn for_file(
        loader: &'a Loader,
        tree: &FileTree,
        file: Option<&Path>,
        root: Option<&VersionRoot>,
    ) -> Result<Self> {
        let directory = file.and_then(Path::parent).unwrap_or(Path::new(""));
        Ok(Self {
            is_file_in_root: root.is_some_and(|root| root.path == tree.absolute(directory)),
            ..Self::new(loader, tree, directory, root)?
        })
    }

    /// Creates a resolver for the files in a directory.
    pub fn for_directory(
        loader: &'a Loader,
        tree: &FileTree,
        directory: &Path,
        root: Option<&VersionRoot>,
    ) -> Result<Self> {
        let mut resolver = Self::new(loader, tree, directory, root)?;
        if tree.is_dir(directory)? {
            resolver.file_index = Some(tree.index(directory)?).into();
        }
        Ok(resolver)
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
        let found = self.search(import, importer, import_root)?;
        if let Some(importer) = importer {
            self.record(import, importer, &found);
        }
        Ok(found.file)
    }

    fn search(
        &self,
        import: &str,
        importer: Option<&TreePlace>,
        import_root: Option<&str>,
    ) -> Result<Found> {
        let in_import_directory = self.find_in_import_directories(import)?;

        // Only an `-I` directory can override a bundled file.
        if compiler::bundled(import).is_some() {
            return Ok(Found::certain(in_import_directory.map(|(file, _)| file)));
        }
        if let Some(importer) = importer
            && let Some(file) = self.find_in_updated(import, importer)?
        {
            return Ok(Found::certain(Some(file)));
        }
        let Some((file, owner)) = in_import_directory else {
            return self.find_nearest(import, importer, import_root);
        };

        // A bare name is weak evidence. If `shop/` was saved as `v1/`, the `common.proto` in that root is no
        // copy of `proto/common.proto`, and the importer would lose its types.
        let is_doubtful = self.root.is_some() && !import.contains('/');
        let is_copy = |copy: &TreePlace| -> Result<bool> {
            Ok(!is_doubtful || self.have_related_types(copy, &file)?)
        };

        if *owner == ImportPathOwner::Nobody
            && let Some(own_copy) =
                self.first_file(self.places_in_root(import, &file, import_root), importer)?
            && is_copy(&own_copy)?
        {
            return Ok(Found::certain(Some(own_copy)));
        }

        // An old version can contain a file that has since moved to the `-I` directory. Prefer that copy
        // over the current one.
        if (!file.is_in_input_tree() || matches!(owner, ImportPathOwner::OtherVersion(_)))
            && let Some(old_copy) = self.find_nearest(import, importer, import_root)?.file
            && self.has_moved(&old_copy, owner)?
            && !self.is_stray_suffix_match(&old_copy, import, owner)
            && is_copy(&old_copy)?
        {
            return Ok(Found::certain(Some(old_copy)));
        }
        Ok(Found::certain(Some(file)))
    }

    /// Returns the lookups so far, apart from those that stay among the input's own files for certain.
    pub fn resolutions(&self) -> Vec<Resolution> {
        self.resolutions.borrow().values().cloned().collect()
    }

    fn record(&self, import: &str, importer: &TreePlace, found: &Found) {
        let is_own =
            |file| matches!(found.choice, Choice::Certain) && self.own_files.contains(file);
        // No field has a type from a file of options, so it does not matter which copy is read.
        let is_for_options = OPTION_FILES.iter().any(|known| known.path == import);
        if found.file.as_ref().is_some_and(is_own)
            || is_for_options
            || compiler::bundled(import).is_some()
        {
            return;
        }

        let directory = directories(&importer.path).next().unwrap_or_default();
        let import = Arc::<str>::from(import);
        let key = (
            Arc::clone(&import),
            TreePlace::new(importer.tree, "", directory),
        );
        self.resolutions
            .borrow_mut()
            .entry(key)
            .or_insert_with(|| Resolution {
                import: Import::Path(import),
                importer: self.location(importer),
                file: found.file.as_ref().map(|file| self.location(file)),
                choice: found.choice.clone(),
            });
    }

    /// Returns the path of a file that differs only in case from an unresolved `import`.
    pub fn find_in_other_case(&self, import: &str) -> Option<&str> {
        let index = self.file_index.get()?.as_ref()?;
        index.files.find_in_other_case(import)
    }

    /// Applies `scanner` to the text of `file`. Returns `None` if the file is unreadable.
    fn scan<T>(&self, file: &TreePlace, scanner: fn(&[u8]) -> T) -> Option<T> {
        Some(scanner(&self.source_text(file).ok()?.read().ok()?))
    }

    /// Returns a handle to a file's text.
    ///
    /// Files available on disk are read lazily, so they can be read in parallel. All others are
    /// read immediately.
    pub fn source_text(&self, file: &TreePlace) -> Result<SourceText> {
        let max_size = self.loader.options.max_size;
        let tree = self.tree_of(file);
        let path = tree.path_to_read(&file.path);
        let origin = tree.files.editable(&path);

        if !tree.files.is_read_from_disk(&path) {
            let content = self
                .loader
                .caches
                .protobuf
                .read(&tree.files, &path, max_size)?;
            return Ok(SourceText::with_content(origin, content));
        }

        let files = tree.files.clone();
        let mut text = SourceText::on_demand(origin, move || {
            files.read_import(&path, is_importable, max_size)
        });
        text.is_confidential = !is_schema(Path::new(&*file.path)) && self.is_confidential(file)?;
        Ok(text)
    }

    /// Returns `place` if it names a file without traversing a symlink. `place` can come from
    /// another version's resolver.
    pub fn existing_file(&self, place: &TreePlace) -> Result<Option<TreePlace>> {
        if place.tree >= self.trees.len() && place.tree != CACHE_TREE {
            return Ok(None);
        }
        let file = self.look_up(place)?;
        Ok(file.filter(|file| file == place))
    }

    /// Whether the file's contents must be omitted from error messages.
    pub fn is_confidential(&self, file: &TreePlace) -> Result<bool> {
        let tree = self.tree_of(file);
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
            if let Some(name) = file.path_from(&directory.place) {
                return name;
            }
        }
        file.path.rsplit('/').next().unwrap_or_default()
    }

    /// Returns the location of the input `directory`. In git, that is its path in the index.
    pub fn place_of_directory(&self, directory: &Path) -> Result<TreePlace> {
        if self.is_in_own_repository(directory)?
            && let Some(Some(index)) = self.file_index.get()
            && let Some(path) = &index.path_in_git
        {
            return Ok(TreePlace::in_input_tree(with_slashes(path)));
        }
        self.place_of(directory)
    }

    /// A symlink can point into another repository, whose paths are not relative to this tree.
    fn is_in_own_repository(&self, directory: &Path) -> Result<bool> {
        let ImportTree { files, top, .. } = self.input_tree();
        let real = files.real_path(directory)?;
        Ok(real.and_then(|real| files.root_around(&real)) == files.real_path(top)?)
    }

    /// Computes the tree location of each of the `files` in `directory`.
    pub fn named_files<'f>(
        &self,
        directory: &Path,
        files: impl IntoIterator<Item = &'f DirectoryFile>,
    ) -> Result<Vec<NamedFile>> {
        let is_same_repository = self.is_in_own_repository(directory)?;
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

    /// Locates the Protobuf `files` of the repository that exist in this version and are outside of
    /// `input`. They are named by their paths from there.
    pub fn move_candidates(&self, input: &Path, files: &[PathBuf]) -> Result<Vec<NamedFile>> {
        let input = self.place_of(input)?;
        let input = Path::new(&*input.path);
        let mut found = Vec::new();
        for file in files
            .iter()
            .filter(|file| is_proto(file) && !file.starts_with(input))
        {
            let shared = input
                .iter()
                .zip(file.iter())
                .take_while(|(one, other)| one == other)
                .count();
            let up = input.iter().skip(shared).map(|_| "..".as_ref());
            let name = with_slashes(&up.chain(file.iter().skip(shared)).collect::<PathBuf>());
            let place = self.look_up(&TreePlace::in_input_tree(with_slashes(file)))?;
            found.extend(place.map(|place| NamedFile { name, place }));
        }
        Ok(found)
    }

    /// Announces that `files`, which are known to exist, are about to be read.
    pub fn prepare_to_read(&mut self, files: &[NamedFile]) -> Result<()> {
        let tree = &mut self.trees[INPUT_TREE];
        tree.files = tree.files.for_reading(files.len())?;
        self.own_files
            .extend(files.iter().map(|file| file.place.clone()));
        Ok(())
    }

    /// Clears the lookup cache to free memory.
    pub(super) fn forget_lookups(&self) {
        std::mem::take(&mut *lock(&self.lookups));
    }

    /// Adds the `-I` directories. `owners` is empty if the input has no root, and then all count as its own.
    ///
    /// A directory of another version gives its turn to this version's copy. It is still searched last,
    /// because that copy can be incomplete, as when only one package was saved.
    fn add_import_directories(&mut self, owners: &[ImportPathOwner]) -> Result<()> {
        let mut replaced = Vec::new();
        for (index, path) in self.loader.options.import_paths.iter().enumerate() {
            let owner = owners.get(index).unwrap_or(&ImportPathOwner::ThisVersion);
            let named = self
                .open_import_directory(path)?
                .map(|place| ImportDirectory {
                    place,
                    owner: owner.clone(),
                });
            if let Some(place) = self.own_copy_of(path, owner)? {
                let owner = ImportPathOwner::ThisVersion;
                self.import_directories
                    .push(ImportDirectory { place, owner });
                replaced.extend(named);
            } else {
                self.import_directories.extend(named);
            }
        }
        self.import_directories.extend(replaced);
        Ok(())
    }

    /// Finds the counterpart of another version's `-I` directory in this version's root. The user did not
    /// name it, so it never becomes a separate tree, and a symlink cannot lead its imports elsewhere.
    fn own_copy_of(&self, on_disk: &Path, owner: &ImportPathOwner) -> Result<Option<TreePlace>> {
        let (Some(root), Some(inside)) = (&self.root, owner.path_in_other_version(on_disk)) else {
            return Ok(None);
        };
        let ImportTree { files, top, .. } = self.input_tree();
        let path = top.join(&*root.path).join(inside);
        if !files.is_dir(&path)? {
            return Ok(None);
        }
        self.place_of(&path).map(Some)
    }

    /// Locates an `-I` directory. If it is not in the input's tree, for example because it is
    /// uncommitted, it becomes a separate tree. Returns `None` if it is missing, and git ignores it.
    fn open_import_directory(&mut self, on_disk: &Path) -> Result<Option<TreePlace>> {
        let input = self.input_tree();
        let Some(TreePath { tree, path }) = input.files.import_directory(on_disk)? else {
            // Downloaded dependencies are missing from a fresh clone.
            let Loader {
                workspace, options, ..
            } = self.loader;
            if workspace.ignores_schemas_in(on_disk, &options.project_directory)? {
                return Ok(None);
            }
            let path = with_slashes(on_disk);
            let message = if workspace.disk().exists(on_disk)? {
                format!("the import path `{path}` is not a directory")
            } else {
                format!("the import directory `{path}` does not exist")
            };
            return Err(InputError::new(ErrorKind::Usage, &on_disk.into(), message));
        };

        // A symlink can point outside the tree, so also check the canonical path.
        if tree == input.files
            && tree
                .real_path(&path)?
                .is_none_or(|real| input.path_from_top(&real).is_some())
            && let Some(from_top) = input.path_from_top(&path)
        {
            return Ok(Some(TreePlace::in_input_tree(from_top)));
        }

        let place = TreePlace::top_of(self.trees.len());
        let top = tree.absolute(&path);
        self.trees.push(ImportTree::new(tree, top, on_disk));
        Ok(Some(place))
    }

    /// Returns the file in the first `-I` directory that has `import`, and the owner of that directory.
    fn find_in_import_directories(
        &self,
        import: &str,
    ) -> Result<Option<(TreePlace, &ImportPathOwner)>> {
        for ImportDirectory { place, owner } in &self.import_directories {
            if let Some(file) = self.look_up(&place.join(import))? {
                return Ok(Some((file, owner)));
            }
        }
        Ok(None)
    }

    /// Returns where the root may have its own copy of `file`, which an `-I` directory supplies for `import`.
    ///
    /// For `proto/money.proto`, that is `v1/money.proto`, or `v1/proto/money.proto` after `git archive`.
    /// An archive has paths relative to where it was made: the working directory or the top of the tree.
    fn places_in_root(
        &self,
        import: &str,
        file: &TreePlace,
        import_root: Option<&str>,
    ) -> impl Iterator<Item = TreePlace> {
        let ImportTree { files, top, .. } = self.tree_of(file);
        let from_here = with_slashes(&files.relative(&top.join(&*file.path)));
        let paths = [import.to_owned(), from_here, file.path.to_string()].into_iter();
        let inside = paths.filter(|path| is_import_path(path));
        let in_root = inside.filter_map(|path| Some(self.root.as_ref()?.join(&path)));

        // The root of `old/kiln/pot.proto` is `old/kiln` if the other version is a descriptor set, but its package shows
        // that it was saved in `old`.
        let saved_in = import_root
            .map(TreePlace::in_input_tree)
            .filter(|saved_in| {
                self.root
                    .as_ref()
                    .is_some_and(|root| root.path_from(saved_in).is_some())
                    && file.path_from(saved_in).is_none()
            });
        in_root.chain(saved_in.map(|directory| directory.join(import)))
    }

    /// Whether a `file` of this version is missing from the other version, if `owner` is one. Otherwise,
    /// whether it is a file of a commit that the working tree lacks.
    fn has_moved(&self, file: &TreePlace, owner: &ImportPathOwner) -> Result<bool> {
        if let (Some(root), ImportPathOwner::OtherVersion(other_root)) = (&self.root, owner)
            && let Some(path) = file.path_from(root)
        {
            let disk = self.loader.workspace.disk();
            return Ok(!disk.exists(&other_root.join(path))?);
        }
        let path = Path::new(&*file.path);
        Ok(file.is_in_input_tree() && self.input_tree().files.is_missing_on_disk(path)?)
    }

    /// Whether `file` merely ends with `import`, in a check of single files whose roots are nested.
    ///
    /// If `old.proto` is saved at the top of a repository, its root also holds the other version and unrelated
    /// modules. That `server/` lacks a `client/types.proto` does not mean that the file has moved.
    fn is_stray_suffix_match(
        &self,
        file: &TreePlace,
        import: &str,
        owner: &ImportPathOwner,
    ) -> bool {
        let (Some(root), ImportPathOwner::OtherVersion(other_root)) = (&self.root, owner) else {
            return false;
        };
        let location = self.location(root);
        let are_nested = location.starts_with(other_root) || other_root.starts_with(&location);
        self.is_file_in_root && are_nested && file.path_from(root) != Some(import)
    }

    /// Whether two files share their package or the name of a type, or one of them declares no types.
    fn have_related_types(&self, one: &TreePlace, other: &TreePlace) -> Result<bool> {
        let name_parts = |file| {
            cached(&self.name_parts, file, || {
                let names = compiler::scan_type_names(&self.source_text(file)?.read()?);
                let parts = names.iter().flat_map(|name| name.rsplitn(2, '.'));
                Ok(Arc::new(parts.map(str::to_owned).collect()))
            })
        };
        let [one, other] = [name_parts(one)?, name_parts(other)?];
        Ok(one.is_empty() || other.is_empty() || !one.is_disjoint(&other))
    }

    fn file_index(&self) -> Result<Option<&TreeIndex>> {
        if let Some(index) = self.file_index.get() {
            return Ok(index.as_ref());
        }
        let tree = self.input_tree();
        let index = tree
            .files
            .track(&tree.top)?
            .map(|top| top.index())
            .transpose()?;
        Ok(self.file_index.get_or_init(|| index).as_ref())
    }

    /// Returns the first candidate that exists. Skips `except` so that a file cannot import itself.
    fn first_file(
        &self,
        candidates: impl Iterator<Item = TreePlace>,
        except: Option<&TreePlace>,
    ) -> Result<Option<TreePlace>> {
        for place in candidates {
            let file = self.look_up(&place)?;
            if file.is_some() && file.as_ref() != except {
                return Ok(file);
            }
        }
        Ok(None)
    }

    /// Like [`Self::file_at`], but cached.
    fn look_up(&self, place: &TreePlace) -> Result<Option<TreePlace>> {
        if self.own_files.contains(place) {
            return Ok(Some(place.clone()));
        }
        cached(&self.lookups, place, || self.file_at(place))
    }

    /// Returns the canonical location of the file at `place`. Resolving symlinks avoids loading a
    /// file twice under different names.
    ///
    /// Returns `None` if the file does not exist, is in `.git`, or is outside every tree and the root.
    fn file_at(&self, place: &TreePlace) -> Result<Option<TreePlace>> {
        let tree = self.tree_of(place);
        let path = tree.top.join(&*place.path);
        let Some(real_path) = tree.files.real_file(&path)? else {
            return Ok(None);
        };

        // The cache can be inside the repository, but its files are the same for a commit.
        if place.tree == CACHE_TREE {
            return Ok(tree.path_from_top(&real_path).map(|_| place.clone()));
        }
        let file = self.place_of_real_path(&tree.files, &real_path);
        Ok(file.filter(|file| !is_in_git_directory(Path::new(&*file.path))))
    }

    /// Returns the location of a canonical path in `files`, unless imports cannot reach it.
    fn place_of_real_path(&self, files: &FileTree, real_path: &Path) -> Option<TreePlace> {
        // Symlinks can cross into another tree, but only on disk.
        for (index, tree) in self.trees.iter().enumerate() {
            if tree.files == *files
                && let Some(path) = tree.path_from_top(real_path)
            {
                return Some(TreePlace::in_tree(index, path));
            }
        }

        // The root is part of a path that the user named, so it can be a symlink that leaves the tree, such
        // as `released` for `/srv/releases/1.4`.
        let (root, input) = (self.root.as_ref()?, self.input_tree());
        if input.files != *files {
            return None;
        }
        let path = files.path_below(&input.top.join(&*root.path), real_path)?;
        Some(root.join(&with_slashes(&path)))
    }

    /// See [`FileTree::location`].
    fn location(&self, place: &TreePlace) -> PathBuf {
        let ImportTree { files, top, .. } = self.tree_of(place);
        files.location(&top.join(&*place.path))
    }

    fn tree_of(&self, place: &TreePlace) -> &ImportTree {
        match &self.buf_cache {
            Some(cache) if place.tree == CACHE_TREE => cache,
            _ => &self.trees[place.tree],
        }
    }

    fn input_tree(&self) -> &ImportTree {
        &self.trees[INPUT_TREE]
    }
}

/// Whether `path` is a valid import path, which cannot escape its base directory.
pub fn is_import_path(path: &str) -> bool {
    let is_name =
        |part: &[u8]| !matches!(part, b"" | b"." | b"..") && memchr2(b'\\', b'\0', part).is_none();
    path.as_bytes().split(|&byte| byte == b'/').all(is_name) && !Path::new(path).is_absolute()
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
