//! Builds an [`AvroIndex`] by reading files from disk or git.

use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;

use foldhash::{HashMap, HashSet};

use super::idl::{IdlSearchPath, without_dots};
use super::index::{AvroIndex, ImportTarget, IndexEntry, MIN_PARALLEL_FILES, ScannedText};
use super::is_avro;
use crate::lang::avro::parse::AvroForm;
use crate::lang::loader::Loader;
use crate::lang::{is_importable, is_schema};
use crate::model::{ErrorKind, Origin, Result, with_slashes};
use crate::parallel;
use crate::vfs::{
    Cache, FileTree, FileTreeId, MatchCertainty, Repository, Snapshot, TreePath, absolute_path,
    cached, disk, is_in_git_directory, reject_secret_import, relative_to, working_directory,
};

/// At this many files, reading unchanged files from disk becomes faster than reading them from git.
const MANY_FILES: usize = 200;

/// A file's path and git object ID.
type BlobKey = (PathBuf, Option<Rc<str>>);

/// Caches indexes and file contents.
#[derive(Default)]
pub struct AvroCache {
    /// Repository indexes, keyed by file tree and repository path.
    repositories: Cache<(FileTreeId, PathBuf), Arc<AvroIndex>>,
    /// Non-recursive directory indexes, keyed by tree and directory.
    directories: Cache<(FileTreeId, PathBuf), Arc<AvroIndex>>,
    blobs: Cache<BlobKey, Arc<ScannedText>>,
}

/// Indexes the Avro files known to git in one tree of a repository.
pub(super) fn index_repository(
    loader: &Loader,
    repository: &Rc<Repository>,
    tree: &FileTree,
) -> Result<Arc<AvroIndex>> {
    let key = (tree.id(), repository.directory().to_owned());
    cached(&loader.caches.avro.repositories, &key, || {
        let listed = loader.file_index(repository, tree.snapshot())?;
        let files = listed.files().iter().filter(|file| is_avro(file));

        let top = if tree.is_disk() {
            repository.directory()
        } else {
            Path::new("")
        };
        let mut indexer = Indexer::new(loader, tree, top);
        if let Some(snapshot) = tree.snapshot() {
            indexer.add_from_git(snapshot, files.collect())?;
        } else {
            let (staged, on_disk): (Vec<_>, _) =
                files.partition(|file| listed.left_out.contains(*file));
            indexer.add_from_disk(&on_disk)?;
            for file in staged {
                indexer.add_blob(&Snapshot::of_index(repository)?, file.as_ref())?;
            }
        }

        for symlink in listed
            .symlinks()
            .iter()
            .filter(|symlink| is_avro(&symlink.path))
        {
            if let Some(target) = &symlink.target {
                indexer.add_symlink(symlink.path.as_ref(), target.as_ref())?;
            }
        }
        indexer.finish()
    })
}

/// Indexes the Avro files directly inside a directory. Skips symlinks, since they can point
/// anywhere.
pub(super) fn index_children(
    loader: &Loader,
    tree: &FileTree,
    directory: &Path,
) -> Result<Arc<AvroIndex>> {
    let key = (tree.id(), directory.to_owned());
    cached(&loader.caches.avro.directories, &key, || {
        let mut names = Vec::new();
        for child in tree.list(directory)? {
            if !child.is_dir && is_avro(&child.name) && !tree.is_symlink(&child.path)? {
                names.push(child.name);
            }
        }
        index_files(loader, tree, directory, &names)
    })
}

/// Indexes the given files and their imports.
pub(super) fn index_files(
    loader: &Loader,
    tree: &FileTree,
    directory: &Path,
    files: &[impl AsRef<Path>],
) -> Result<Arc<AvroIndex>> {
    let mut indexer = Indexer::new(loader, tree, directory);
    for file in files.iter().map(AsRef::as_ref) {
        indexer.add(file, &indexer.locate(file), None)?;
    }
    indexer.finish()
}

struct Indexer<'a> {
    loader: &'a Loader,
    tree: &'a FileTree,
    /// The indexed directory. On disk, the path is absolute.
    top: PathBuf,
    working_directory: PathBuf,
    /// The locations of imported files outside `top`.
    outside: HashMap<PathBuf, TreePath>,
    /// The total size of the indexed files, in bytes.
    size: u64,
    index: AvroIndex,
}

impl<'a> Indexer<'a> {
    fn new(loader: &'a Loader, tree: &'a FileTree, top: &Path) -> Self {
        let absolute = if tree.is_disk() {
            absolute_path(top)
        } else {
            None
        };
        Self {
            loader,
            tree,
            top: absolute.unwrap_or_else(|| top.to_owned()),
            working_directory: working_directory().unwrap_or_default(),
            outside: HashMap::default(),
            size: 0,
            index: AvroIndex::default(),
        }
    }

    /// Adds regular files from a working tree.
    fn add_from_disk(&mut self, files: &[&String]) -> Result<()> {
        let max_size = self.loader.options.max_size;
        let total = AtomicU64::new(0);
        let (top, here) = (&self.top, &self.working_directory);

        let entries = parallel::map(files.to_vec(), MIN_PARALLEL_FILES, |file| {
            // Once the size limit is exceeded, `insert` fails, so there is no need to read the
            // remaining files.
            if total.load(Relaxed) > max_size.bytes() {
                return None;
            }
            let path = relative_to(here, &top.join(file));
            let bytes = disk::read(&path, max_size);
            total.fetch_add(bytes.as_ref().map_or(0, Vec::len) as u64, Relaxed);

            let text = ScannedText::new(AvroForm::detect(&path, &[]), bytes);
            Some((
                file,
                IndexEntry {
                    origin: Origin::from(&*path),
                    text,
                    is_confidential: false,
                },
            ))
        });

        for (file, entry) in entries.into_iter().flatten() {
            self.insert(file.as_ref(), entry)?;
        }
        Ok(())
    }

    /// Adds regular files from a snapshot.
    fn add_from_git(&mut self, snapshot: &Snapshot, files: Vec<&String>) -> Result<()> {
        let repository = &snapshot.repository;
        let mut work_tree = Arc::default();
        let mut changed = HashSet::default();
        if files.len() >= MANY_FILES && repository.top.is_some() {
            // Using the working tree is only an optimization, so ignore its errors.
            work_tree =
                index_repository(self.loader, repository, &FileTree::Disk).unwrap_or_default();
            changed = snapshot.changed_in(None)?;
        }

        for file in files {
            match work_tree.files.get(Path::new(file)) {
                Some(same) if !changed.contains(file) => {
                    self.add_tracked(file.as_ref(), Arc::clone(&same.text))?;
                }
                _ => self.add_blob(snapshot, file.as_ref())?,
            }
        }
        Ok(())
    }

    fn add_blob(&mut self, snapshot: &Snapshot, file: &Path) -> Result<()> {
        let key = (file.to_owned(), snapshot.object_id(file)?);
        let text = cached(&self.loader.caches.avro.blobs, &key, || {
            match snapshot.read(file, self.loader.options.max_size) {
                Err(error) if error.kind == ErrorKind::Git => Err(error),
                bytes => Ok(ScannedText::new(AvroForm::detect(file, &[]), bytes)),
            }
        });

        if text.is_err() && snapshot.is_outside_sparse_checkout(file)? {
            self.index.unfetched += 1;
            return Ok(());
        }
        self.add_tracked(file, text?)
    }

    fn add_tracked(&mut self, file: &Path, text: Arc<ScannedText>) -> Result<()> {
        let origin = self.tree.editable(&self.locate(file).path);
        self.insert(
            file,
            IndexEntry {
                origin,
                text,
                is_confidential: false,
            },
        )
    }

    /// Indexes a symlink by reading its target, since the symlink itself may have been checked out
    /// as a text file.
    fn add_symlink(&mut self, symlink: &Path, target: &Path) -> Result<()> {
        self.index
            .symlink_targets
            .insert(symlink.to_owned(), target.to_owned());
        if !is_schema(target)
            && let Err(error) = self
                .tree
                .reject_symlinks_to_secrets(&self.locate(symlink).path)
        {
            return self.add_tracked(symlink, ScannedText::new(AvroForm::Schema, Err(error)));
        }
        self.add_reference(symlink, &self.locate(target), None)
    }

    /// Adds a file reached through an import or symlink, rejecting potential secrets.
    fn add_reference(
        &mut self,
        file: &Path,
        source: &TreePath,
        form: Option<AvroForm>,
    ) -> Result<()> {
        if source.tree.is_disk()
            && let Err(error) = reject_secret_import(&source.path, is_importable)
        {
            return self.add_tracked(file, ScannedText::new(AvroForm::Schema, Err(error)));
        }
        self.add(file, source, form)
    }

    /// Adds a file, detecting its form if `form` is `None`.
    fn add(&mut self, file: &Path, source: &TreePath, form: Option<AvroForm>) -> Result<()> {
        let TreePath { tree, path } = source;
        let is_plain = is_avro(path) && !tree.is_symlink(path)?;
        let confined = if is_plain {
            Ok(())
        } else {
            tree.reject_escaping_symlinks(path)
        };
        let bytes = match confined.and_then(|()| tree.read(path, self.loader.options.max_size)) {
            Err(error) if error.kind == ErrorKind::Git => return Err(error),
            bytes => bytes,
        };

        let form =
            form.unwrap_or_else(|| AvroForm::detect(file, bytes.as_deref().unwrap_or_default()));
        let entry = IndexEntry {
            origin: tree.editable(&self.locate(file).path),
            text: ScannedText::new(form, bytes),
            is_confidential: !is_plain && tree.is_confidential(path, is_schema)?,
        };
        self.insert(file, entry)
    }

    /// Adds a file to the index. Fails if the combined size of all files exceeds the limit.
    fn insert(&mut self, file: &Path, entry: IndexEntry) -> Result<()> {
        self.size += entry.text.bytes.as_deref().map_or(0, <[u8]>::len) as u64;
        let max_size = self.loader.options.max_size;
        if self.size > max_size.bytes() {
            return Err(max_size.exceeded(&self.tree.origin(&self.locate(Path::new("")).path)));
        }
        self.index.files.insert(file.to_owned(), entry);
        Ok(())
    }

    /// Resolves IDL imports and adds any imported files that are not yet indexed.
    fn finish(mut self) -> Result<Arc<AvroIndex>> {
        let idl_files = self
            .index
            .files
            .iter()
            .filter(|(_, entry)| entry.text.form == AvroForm::Idl);
        let mut pending: Vec<PathBuf> = idl_files.map(|(file, _)| file.clone()).collect();
        if pending.is_empty() {
            return Ok(Arc::new(self.index));
        }

        let search_path = IdlSearchPath::new(self.tree, &self.top, &self.loader.options)?;
        while let Some(importer) = pending.pop() {
            let mut targets = Vec::new();
            for import in self.index.outline(&importer).imports.clone() {
                let target = self.find_import(&import.path, &importer, &search_path)?;
                if let ImportTarget::File(file) = &target
                    && !self.index.files.contains_key(file)
                {
                    let form = AvroForm::of_name(file).unwrap_or(import.form);
                    self.add_reference(file, &self.locate(file), Some(form))?;
                    pending.push(file.clone());
                }
                targets.push(target);
            }
            self.index.imports.insert(importer, targets);
        }
        Ok(Arc::new(self.index))
    }

    /// Searches the importer's directory, then the `-I` directories, then the whole repository.
    fn find_import(
        &mut self,
        import: &str,
        importer: &Path,
        search_path: &IdlSearchPath,
    ) -> Result<ImportTarget> {
        // Most imports refer to an already indexed file, which may not even exist on disk.
        if !self.outside.contains_key(importer)
            && let Some(beside) = without_dots(&importer.with_file_name("").join(import))
            && beside.is_relative()
            && self.index.files.contains_key(&beside)
        {
            return Ok(ImportTarget::File(beside));
        }

        match search_path.find(import, &self.locate(importer))? {
            Some(found) => self.target_for(found),
            None => self.find_in_repository(import, importer),
        }
    }

    /// Searches the whole repository for an imported file, which the build may have put on the
    /// class path.
    fn find_in_repository(&mut self, import: &str, importer: &Path) -> Result<ImportTarget> {
        let TreePath { tree, path } = self.locate(importer);
        let located = self.loader.locate(&tree, &path)?;
        let from_top = located.as_ref().map_or(importer, |located| &located.path);
        let Some(beside) = confined_path(import, from_top) else {
            return Ok(ImportTarget::Forbidden);
        };
        let Some(located) = located else {
            return Ok(ImportTarget::Missing);
        };

        let files = self
            .loader
            .file_index(&located.repository, tree.snapshot())?;
        if files.symlink(&with_slashes(&beside)).is_some() {
            return Ok(ImportTarget::Forbidden);
        }
        let found = files.find_match(import, &with_slashes(&located.path));
        let Some(found) = found.filter(|_| !import.contains("../")) else {
            return Ok(ImportTarget::Missing);
        };
        let path = if tree.is_disk() {
            located.repository.directory().join(found.path)
        } else {
            found.path.into()
        };

        let target = self.target_for(TreePath { tree, path })?;
        Ok(match found.certainty {
            MatchCertainty::Only => target,
            MatchCertainty::Nearest if !self.is_unrelated(&target, importer) => target,
            MatchCertainty::Nearest | MatchCertainty::Tied => ImportTarget::Ambiguous,
        })
    }

    /// Whether a file is known to define types, but none that the importer needs.
    fn is_unrelated(&self, target: &ImportTarget, importer: &Path) -> bool {
        let Some(entry) = target.file().and_then(|file| self.index.files.get(file)) else {
            return false;
        };
        let defined = &entry.text.outline().types;
        let needed = &self.index.outline(importer).names.missing;
        !defined.is_empty() && !needed.iter().any(|name| defined.contains_key(name))
    }

    /// Returns the index path for an imported file. A file outside the indexed directory is
    /// registered under a synthetic path.
    fn target_for(&mut self, found: TreePath) -> Result<ImportTarget> {
        if found.tree.id() == self.tree.id()
            && let Some(top) = self.tree.real_path(&self.top)?
            && let Ok(inside) = found.path.strip_prefix(top)
        {
            return Ok(ImportTarget::File(inside.to_owned()));
        }
        let name = Path::new("..").join(&found.path);
        self.outside.insert(name.clone(), found);
        Ok(ImportTarget::File(name))
    }

    /// Maps an index path to a tree and a path within it.
    fn locate(&self, file: &Path) -> TreePath {
        let TreePath { tree, mut path } = match self.outside.get(file) {
            Some(outside) => outside.clone(),
            None => TreePath {
                tree: self.tree.clone(),
                path: self.top.join(file),
            },
        };
        if tree.is_disk() {
            path = relative_to(&self.working_directory, &path);
        }
        TreePath { tree, path }
    }
}

/// Resolves an import relative to its importer. Returns `None` if it enters `.git` or escapes the
/// directory that `importer` is relative to.
fn confined_path(import: &str, importer: &Path) -> Option<PathBuf> {
    let path = without_dots(&importer.with_file_name("").join(import));
    path.filter(|path| !path.has_root() && !is_in_git_directory(path))
}
