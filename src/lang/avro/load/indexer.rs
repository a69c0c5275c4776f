//! Builds an [`AvroIndex`] by reading files from disk or git.

use std::cmp::Reverse;
use std::iter::zip;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::document::ParsedSchemas;
use super::idl::IdlSearchPath;
use super::index::{AvroIndex, ImportTarget, IndexEntry, MIN_PARALLEL_FILES, ScannedText};
use super::is_avro;
use super::json::{AvroInJson, is_json_avro, may_hold_avro};
use crate::lang::avro::compiler::{AvroForm, AvroOutline};
use crate::lang::loader::{Loader, VersionRoot};
use crate::lang::resolution::{Choice, Import, Resolution};
use crate::lang::{Language, is_importable, is_schema};
use crate::model::{ErrorKind, InputError, Origin, Result, with_slashes};
use crate::parallel;
use crate::vfs::{
    Cache, ContentKey, FileTree, TrackedPath, TreeIndex, TreePath, absolute_path, cached,
    is_in_git_directory, without_dots,
};

type RepositoryKey = (TreePath, Origin, AvroInJson);
type DirectoryKey = (TreePath, Option<PathBuf>);

/// Caches indexes and file contents.
#[derive(Default)]
pub struct AvroCache {
    /// Repository indexes. The origin distinguishes the names of one commit.
    repositories: Cache<RepositoryKey, Arc<AvroIndex>>,
    /// See [`index_json`].
    json: Cache<(TreePath, Origin), Arc<AvroIndex>>,
    /// Non-recursive directory indexes, by directory and root.
    directories: Cache<DirectoryKey, Arc<AvroIndex>>,
    texts: Arc<Cache<ContentKey, Arc<ScannedText>>>,
    pub(super) schemas: Arc<ParsedSchemas>,
}

impl AvroCache {
    /// Returns a cache that only shares the texts, which no option affects.
    pub fn with_only_texts(&self) -> Self {
        Self {
            texts: Arc::clone(&self.texts),
            ..Self::default()
        }
    }
}

/// Indexes the Avro files known to git in one tree of a repository.
///
/// Most `.json` files are no schemas, so they are only searched if the change has some that are: the `json` files.
pub(super) fn index_repository(
    loader: &Loader,
    tracked: &TrackedPath,
    json: &AvroInJson,
) -> Result<Arc<AvroIndex>> {
    let top = tracked.top();
    cached(
        &loader.caches.avro.repositories,
        &(top.clone(), top.origin(), json.clone()),
        || {
            let listed = tracked.index()?.files;
            let mut indexer = Indexer::new(loader, &top.tree, &top.path);
            indexer.add_tracked(
                listed
                    .files()
                    .iter()
                    .filter(|file| Language::of_schema(file) == Language::Avro)
                    .collect(),
            )?;
            for symlink in listed
                .symlinks()
                .iter()
                .filter(|symlink| is_avro(&symlink.path))
            {
                if let Some(target) = &symlink.target {
                    indexer.add_symlink(symlink.path.as_ref(), target.as_ref())?;
                }
            }
            if json.is_empty() {
                indexer.index.unsearched = Some(tracked.clone());
            } else {
                indexer.add_json(tracked, json)?;
            }
            indexer.finish()
        },
    )
}

/// Indexes only the schemas in the `.json` and `.avro` files of a repository.
pub(super) fn index_json(loader: &Loader, tracked: &TrackedPath) -> Result<Arc<AvroIndex>> {
    let top = tracked.top();
    cached(
        &loader.caches.avro.json,
        &(top.clone(), top.origin()),
        || {
            let mut indexer = Indexer::new(loader, &top.tree, &top.path);
            indexer.add_json(tracked, &AvroInJson::default())?;
            indexer.finish()
        },
    )
}

/// Indexes the Avro files directly inside a directory, and those in the `root` that they need. Skips symlinks,
/// since they can point anywhere.
pub(super) fn index_children(
    loader: &Loader,
    tree: &FileTree,
    directory: &Path,
    root: Option<&VersionRoot>,
) -> Result<Arc<AvroIndex>> {
    let key = (tree.at(directory), root.map(|root| root.path.clone()));
    cached(&loader.caches.avro.directories, &key, || {
        let mut names = Vec::new();
        for child in tree.list(directory)? {
            let is_json = || is_json_avro(&tree.at(&child.path), loader.options.max_size);
            let is_plain = || Ok::<_, InputError>(!child.is_dir && !tree.is_symlink(&child.path)?);
            if (is_avro(&child.name) && is_plain()?)
                || (may_hold_avro(&child.path) && is_plain()? && is_json())
            {
                names.push(child.name);
            }
        }
        index_files(loader, tree, directory, root, &names)
    })
}

/// Indexes the given files and their imports.
pub(super) fn index_files(
    loader: &Loader,
    tree: &FileTree,
    directory: &Path,
    root: Option<&VersionRoot>,
    files: &[impl AsRef<Path>],
) -> Result<Arc<AvroIndex>> {
    let mut indexer = Indexer {
        root,
        ..Indexer::new(loader, tree, directory)
    };
    for file in files.iter().map(AsRef::as_ref) {
        indexer.add(file, None)?;
    }
    indexer.add_definitions_in_root()?;
    indexer.finish()
}

/// Indexes all Avro `files` of a directory that git does not know, and their imports.
pub(super) fn index_directory(
    loader: &Loader,
    tree: &FileTree,
    directory: &Path,
    root: Option<&VersionRoot>,
    files: &[&Path],
) -> Result<Arc<AvroIndex>> {
    let mut indexer = Indexer {
        root,
        is_whole_directory: true,
        ..Indexer::new(loader, tree, directory)
    };
    for file in files {
        indexer.add(file, None)?;
    }
    indexer.add_definitions_in_root()?;
    indexer.finish()
}

/// Indexes the `files` of `top`, and the `others` at absolute paths, whose types they can use.
pub(super) fn index_with_others(
    loader: &Loader,
    top: &TreePath,
    files: &[&Path],
    others: &[PathBuf],
) -> Result<Arc<AvroIndex>> {
    let mut indexer = Indexer::new(loader, &top.tree, &top.path);
    for file in files {
        indexer.add(file, None)?;
    }
    for path in others {
        indexer.add_for_names(path)?;
    }
    indexer.finish()
}

struct Indexer<'a> {
    loader: &'a Loader,
    tree: &'a FileTree,
    /// The indexed directory. On disk, the path is absolute.
    top: PathBuf,
    /// Takes the place of the repository in the search for types and imports, if git does not know the files.
    root: Option<&'a VersionRoot>,
    /// Whether all files below `top` are indexed.
    is_whole_directory: bool,
    /// The locations of imported files outside `top`.
    outside: HashMap<PathBuf, TreePath>,
    /// The total size of the indexed files, in bytes.
    size: u64,
    index: AvroIndex,
}

impl<'a> Indexer<'a> {
    fn new(loader: &'a Loader, tree: &'a FileTree, top: &Path) -> Self {
        let mut index = AvroIndex::default();
        index.top = tree.location(top);
        index.hints = loader.options.hints.clone();
        let import_paths = loader.options.import_paths.iter();
        index.import_directories = import_paths
            .filter_map(|path| absolute_path(path))
            .collect();
        index
            .hints
            .preferred
            .extend(index.import_directories.clone());
        Self {
            loader,
            tree,
            top: tree.absolute(top),
            root: None,
            is_whole_directory: false,
            outside: HashMap::default(),
            size: 0,
            index,
        }
    }

    /// Adds regular files that git knows. Versions share the files that they have in common.
    fn add_tracked(&mut self, files: Vec<&String>) -> Result<()> {
        let tree = self.tree.for_reading(files.len())?;
        let total = AtomicU64::new(0);
        let texts = parallel::map(files, MIN_PARALLEL_FILES, |file| {
            // Once the size limit is exceeded, `insert` fails, so there is no need to read the
            // remaining files.
            if total.load(Relaxed) > self.loader.options.max_size.bytes() {
                return None;
            }
            let path = tree.relative(&self.top.join(file));
            let text = self.shared_text(&tree, &path).map_err(Box::new);
            total.fetch_add(text.as_ref().map_or(0, |text| text.size()), Relaxed);
            Some((file, path, text))
        });

        let mut unfetched = 0;
        for (file, path, text) in texts.into_iter().flatten() {
            match text {
                Ok(text) => self.insert(
                    file.as_ref(),
                    IndexEntry {
                        origin: tree.editable(&path),
                        symlink_target: None,
                        text,
                        is_confidential: false,
                    },
                )?,
                Err(_) if tree.may_be_unfetched(&path)? => unfetched += 1,
                Err(error) => return Err(*error),
            }
        }
        if unfetched > 0 {
            self.index.unfetched = tree.explain_unfetched(&self.top, unfetched)?;
        }
        Ok(())
    }

    /// Adds the `.json` and `.avro` files of a repository that are schemas, in this version or as `known`.
    fn add_json(&mut self, tracked: &TrackedPath, known: &AvroInJson) -> Result<()> {
        let listing = tracked.all_files()?;
        let files = listing
            .paths()
            .map(Path::new)
            .filter(|file| may_hold_avro(file));
        let files: Vec<_> = files.collect();
        let top = tracked.top().for_reading(files.len())?;
        for file in files {
            let place = top.join(file);
            let is_schema = if known.contains(&place) {
                place.exists()?
            } else {
                is_json_avro(&place, self.loader.options.max_size)
            };
            if is_schema {
                self.add(file, None)?;
            }
        }
        Ok(())
    }

    /// Adds the files of the root that define a type which the indexed schemas use, directly or not.
    ///
    /// In `check new/orders --against old/orders`, `Money` may be in `common/` of each. If neither version read
    /// it, it would count as a library's type, and a break in it would pass.
    fn add_definitions_in_root(&mut self) -> Result<()> {
        let Some(root) = self.root.filter(|root| root.is_searched) else {
            return Ok(());
        };
        let outlines = self.index.files.values().map(|entry| entry.text.outline());
        let mut known: HashSet<_> = outlines
            .clone()
            .flat_map(|outline| outline.types.keys().cloned())
            .collect();
        let mut missing = outlines
            .flat_map(|outline| types_to_find(outline))
            .collect_vec();
        missing.retain(|name| !known.contains(name));
        if missing.is_empty() {
            return Ok(());
        }

        for (path, owner) in zip(&self.loader.options.import_paths, &root.import_path_owners) {
            let own_copy = owner
                .path_in_other_version(path)
                .map(|inside| root.path.join(inside));
            self.index.hints.preferred.extend(own_copy);
        }
        let definitions = self.definitions_in(root)?;
        while let Some(name) = missing.pop() {
            let paths = definitions.of(&name);
            if !known.insert(name) {
                continue;
            }
            for path in paths {
                if let Some(file) = self.add_for_names(path)? {
                    missing.extend(types_to_find(self.index.outline(&file)));
                }
            }
        }
        Ok(())
    }

    /// Adds the file at an absolute `path`, so that plain schemas can name its types. Returns its index path, unless the index
    /// already had it.
    fn add_for_names(&mut self, path: &Path) -> Result<Option<PathBuf>> {
        let file = self.index_path(self.tree.at(path))?;
        if self.index.files.contains_key(&file) {
            return Ok(None);
        }
        self.add(&file, None)?;
        self.index.added_for_names.insert(file.clone());
        Ok(Some(file))
    }

    /// Lists the types in a `root`, except those that were left out of the indexed directory.
    fn definitions_in(&self, root: &VersionRoot) -> Result<Definitions> {
        let mut definitions = Definitions::default();
        let mut size = 0;
        for file in self.tree.files_below(&root.path)? {
            let path = root.path.join(&file.name);
            if !is_avro(&path)
                || (self.is_whole_directory && path.starts_with(&self.top))
                || root.leaves_to_other_version(self.tree, &path)
                || self.tree.is_symlink(&path)?
            {
                continue;
            }
            let text = self.shared_text(self.tree, &self.tree.relative(&path))?;
            size += text.size();
            let max_size = self.loader.options.max_size;
            max_size.check(size, &self.tree.origin(&root.path))?;
            definitions.add(path, text.outline());
        }
        Ok(definitions)
    }

    fn shared_text(&self, tree: &FileTree, path: &Path) -> Result<Arc<ScannedText>> {
        cached(
            &self.loader.caches.avro.texts,
            &tree.content_key(path)?,
            || match tree.read(path, self.loader.options.max_size) {
                Err(error) if error.kind == ErrorKind::Git => Err(error),
                bytes => Ok(ScannedText::new(AvroForm::detect(path, &[]), bytes)),
            },
        )
    }

    /// Adds a file. `form` is set if an import statement names the file.
    fn add(&mut self, file: &Path, form: Option<AvroForm>) -> Result<()> {
        self.insert(file, self.read(file, form)?)
    }

    /// Adds a symlink as a copy of its target, where findings and fixes belong.
    fn add_symlink(&mut self, symlink: &Path, target: &Path) -> Result<()> {
        let path = self.locate(target).path;
        let (text, is_confidential) = match self.index.files.get(target) {
            Some(known) => (known.text.copy(AvroForm::detect(symlink, &[])), false),
            None if self.tree.may_be_unfetched(&path)? => return Ok(()),
            None => {
                let entry = self.read(symlink, None)?;
                (entry.text, entry.is_confidential)
            }
        };
        let entry = IndexEntry {
            origin: self.tree.editable(&path),
            symlink_target: Some(target.to_owned()),
            text,
            is_confidential,
        };
        self.insert(symlink, entry)
    }

    fn read(&self, file: &Path, form: Option<AvroForm>) -> Result<IndexEntry> {
        let TreePath { tree, path } = &self.locate(file);
        let is_plain = is_avro(path) && !tree.is_symlink(path)?;
        let max_size = self.loader.options.max_size;
        let read = match form {
            Some(_) => tree.read_import(path, is_importable, max_size),
            None => tree.read(path, max_size),
        };
        let bytes = match read {
            Err(error) if error.kind == ErrorKind::Git => return Err(error),
            bytes => bytes,
        };

        let form =
            form.unwrap_or_else(|| AvroForm::detect(file, bytes.as_deref().unwrap_or_default()));
        Ok(IndexEntry {
            origin: tree.editable_target(path)?,
            symlink_target: None,
            text: ScannedText::new(form, bytes),
            is_confidential: !is_plain && tree.is_confidential(path, is_schema)?,
        })
    }

    /// Adds a file to the index. Fails if the combined size of all files exceeds the limit.
    fn insert(&mut self, file: &Path, entry: IndexEntry) -> Result<()> {
        self.size += entry.text.size();
        let max_size = self.loader.options.max_size;
        if self.size > max_size.bytes() {
            return Err(max_size.exceeded(&self.tree.origin(&self.locate(Path::new("")).path)));
        }
        self.index.files.insert(file.to_owned(), entry);
        Ok(())
    }

    /// Resolves IDL imports and adds any imported files that are not yet indexed.
    fn finish(mut self) -> Result<Arc<AvroIndex>> {
        // The order of the importers decides which error is reported, and the form of a file that two import.
        self.index.files.sort_unstable_keys();
        let idl_files = self
            .index
            .files
            .iter()
            .filter(|(_, entry)| entry.text.form == AvroForm::Idl);
        let mut pending: Vec<PathBuf> = idl_files.map(|(file, _)| file.clone()).collect();
        if pending.is_empty() {
            return Ok(Arc::new(self.index));
        }

        let search_path =
            IdlSearchPath::new(self.tree, &self.top, self.root, &self.loader.options)?;
        while let Some(importer) = pending.pop() {
            let symlink_target = self.index.files[&importer].symlink_target.clone();
            let real_importer = symlink_target.as_ref().unwrap_or(&importer);
            let mut targets = Vec::new();
            for import in self.index.outline(&importer).imports.clone() {
                let (target, choice) =
                    self.find_import(&import.path, real_importer, &search_path)?;
                let resolution = Resolution {
                    import: Import::Path(import.path.as_str().into()),
                    importer: self.locate(&importer).location(),
                    file: target.file().map(|file| self.locate(file).location()),
                    choice,
                };
                self.index
                    .resolutions
                    .entry(importer.clone())
                    .or_default()
                    .push(resolution);
                if let ImportTarget::File(file) = &target
                    && !self.index.files.contains_key(file)
                {
                    let form = AvroForm::of_name(file).unwrap_or(import.form);
                    self.add(file, Some(form))?;
                    pending.push(file.clone());
                }
                targets.push(target);
            }
            self.index.imports.insert(importer, targets);
        }
        // The imported files were appended.
        self.index.files.sort_unstable_keys();
        Ok(Arc::new(self.index))
    }

    /// Searches the importer's directory, then the `-I` directories, then the whole repository.
    fn find_import(
        &mut self,
        import: &str,
        importer: &Path,
        search_path: &IdlSearchPath,
    ) -> Result<(ImportTarget, Choice)> {
        // Most imports refer to an already indexed file, which may not even exist on disk.
        if !self.outside.contains_key(importer)
            && let Some(beside) = without_dots(&importer.with_file_name("").join(import))
            && beside.is_relative()
            && self.index.files.contains_key(&beside)
        {
            return Ok((ImportTarget::File(beside), Choice::Certain));
        }

        match search_path.find(import, &self.locate(importer))? {
            Some(found) => Ok((ImportTarget::File(self.index_path(found)?), Choice::Certain)),
            None => self.find_in_repository(import, importer),
        }
    }

    /// Searches the whole repository, or outside git the root or the whole directory, for an imported file. The
    /// build may have put it on the class path.
    fn find_in_repository(
        &mut self,
        import: &str,
        importer: &Path,
    ) -> Result<(ImportTarget, Choice)> {
        let TreePath { tree, path } = self.locate(importer);
        let located = tree.track(&path)?;
        let root = self.root.filter(|_| located.is_none());
        let from_root = root.and_then(|root| tree.path_below(&root.path, &path));
        let from_top = match &located {
            Some(located) => &located.path,
            None => from_root.as_deref().unwrap_or(importer),
        };
        let Some(beside) = confined_path(import, from_top) else {
            return Ok((ImportTarget::Forbidden, Choice::Certain));
        };
        let TreeIndex { top, files, .. } = match (&located, root) {
            (Some(located), _) => located.index()?,
            (None, Some(root)) => self.tree.index(&root.path)?,
            (None, None) if self.is_whole_directory => self.tree.index(&self.top)?,
            (None, None) => return Ok((ImportTarget::Missing(None), Choice::Certain)),
        };
        if files.symlink_to_file(&with_slashes(&beside)).is_some() {
            return Ok((ImportTarget::Forbidden, Choice::Certain));
        }
        let is_of_other_version = |file: &str| {
            root.is_some_and(|root| root.leaves_to_other_version(&tree, &root.path.join(file)))
        };
        let nearest = match files.find(import, &with_slashes(from_top)) {
            Some(found) if !import.contains("../") && !is_of_other_version(found) => found,
            _ => {
                let other_case = files.find_in_other_case(&with_slashes(&beside));
                let other_case = other_case.or_else(|| files.find_in_other_case(import));
                return Ok((
                    ImportTarget::Missing(other_case.map(str::to_owned)),
                    Choice::Certain,
                ));
            }
        };

        let location = |path: &&str| top.tree.location(&top.path.join(path));
        let others = files
            .matches(import)
            .filter(|path| Path::new(path) != from_top && !is_of_other_version(path))
            .collect_vec();
        let preferred = self
            .loader
            .options
            .hints
            .pick(others.iter().copied(), location);
        let path = match preferred {
            Some(preferred) => Some(preferred),
            None if others.len() > 1 => self.best_match(importer, from_top, &top, &others),
            None => Some(nearest),
        };
        let target = match path {
            None => ImportTarget::Ambiguous,
            Some(path) if located.is_none() && root.is_none() => ImportTarget::File(path.into()),
            Some(path) => ImportTarget::File(self.index_path(top.join(path))?),
        };
        Ok((
            target,
            Choice::Guessed(others.iter().map(location).collect()),
        ))
    }

    /// Returns the nearest of the `files` below `top`, among those that define the most types that `importer` needs.
    /// Two modules can each have a `common.avdl`. `from_top` is the importer's path below `top`.
    ///
    /// A tie between the releases of a library has no winner. Picking one for each import would mix them, and they would
    /// define a type twice.
    fn best_match<'f>(
        &self,
        importer: &Path,
        from_top: &Path,
        top: &TreePath,
        files: &[&'f str],
    ) -> Option<&'f str> {
        const MAX_CANDIDATES: usize = 50;
        let needed = &self.index.files.get(importer)?.text.outline().names.missing;
        let distance = |file: &str| {
            let parts = Path::new(file).iter().zip(from_top);
            Reverse(parts.take_while(|(ours, theirs)| ours == theirs).count())
        };
        let files = files.iter().copied().sorted_by_key(|file| distance(file));
        let texts = files.take(MAX_CANDIDATES).filter_map(|file| {
            Some((
                file,
                self.shared_text(&top.tree, &top.join(file).path).ok()?,
            ))
        });
        let best = texts.min_set_by_key(|(file, text)| {
            let undefined = needed
                .iter()
                .filter(|name| !text.outline().types.contains_key(*name));
            (undefined.count(), distance(file))
        });
        let mut pairs = best.iter().map(|(file, _)| *file).array_combinations();
        let has_releases = pairs.any(|[one, other]| {
            are_numbered_siblings(one, other) && top.join(one).differs_from(&top.join(other))
        });
        if has_releases {
            return None;
        }
        Some(best.first()?.0)
    }

    /// Returns the index path for an imported file. A file outside the indexed directory is
    /// registered under a synthetic path.
    fn index_path(&mut self, found: TreePath) -> Result<PathBuf> {
        if found.tree == *self.tree
            && let Some(top) = self.tree.real_path(&self.top)?
            && let Ok(inside) = found.path.strip_prefix(top)
        {
            return Ok(inside.to_owned());
        }
        let name = Path::new("..").join(&found.path);
        self.outside.insert(name.clone(), found);
        Ok(name)
    }

    /// Maps an index path to a tree and a path within it.
    fn locate(&self, file: &Path) -> TreePath {
        match self.outside.get(file) {
            Some(TreePath { tree, path }) => tree.at(tree.relative(path)),
            None => self.tree.at(&self.top).join(file),
        }
    }
}

/// The Avro files of a version's root, as absolute paths.
#[derive(Default)]
struct Definitions {
    by_type: HashMap<String, Vec<PathBuf>>,
    without_types: Vec<PathBuf>,
}

impl Definitions {
    fn add(&mut self, path: PathBuf, outline: &AvroOutline) {
        for name in outline.types.keys() {
            let paths = self.by_type.entry(name.clone()).or_default();
            paths.push(path.clone());
        }
        if outline.types.is_empty() {
            self.without_types.push(path);
        }
    }

    /// Returns the files that may define a type. If none does, it may be in one with a syntax error, which is then the
    /// error to report.
    fn of(&self, name: &str) -> &[PathBuf] {
        self.by_type.get(name).unwrap_or(&self.without_types)
    }
}

/// Returns the types that a plain schema takes from other files. IDL names those files itself.
fn types_to_find(outline: &AvroOutline) -> Vec<String> {
    if outline.form.is_collection() {
        return Vec::new();
    }
    let names = &outline.names;
    let spellings = names.missing.iter().chain(names.unqualified.values());
    spellings.cloned().collect()
}

/// Resolves an import relative to its importer. Returns `None` if it enters `.git` or escapes the
/// directory that `importer` is relative to.
fn confined_path(import: &str, importer: &Path) -> Option<PathBuf> {
    let path = without_dots(&importer.with_file_name("").join(import));
    path.filter(|path| !path.has_root() && !is_in_git_directory(path))
}

/// Whether two paths only differ in their digits, as `lib/1.0/a.avdl` and `lib/1.10/a.avdl` do.
fn are_numbered_siblings(one: &str, other: &str) -> bool {
    let without_digits = |path: &str| path.replace(|symbol: char| symbol.is_ascii_digit(), "");
    without_digits(one) == without_digits(other)
}
