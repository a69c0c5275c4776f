//! Options and caches for loading schema files.

use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::sync::Arc;

use super::{Language, LanguageCaches, LoadSelection, is_schema};
use crate::model::{Exclusions, Result, Version, is_test_or_third_party, with_slashes};
use crate::vfs::{
    Cache, FileFilter, FileIndex, FileTree, FileTreeId, LocatedPath, MaxSize, Repositories,
    Repository, Snapshot, absolute_path, cached, path_below, repository_top, walk_files,
};

/// Reads schema files on one thread.
pub struct Loader {
    pub options: FileOptions,
    pub repositories: Rc<Repositories>,
    pub(super) caches: LanguageCaches,
    /// The schema files in git, by tree and repository.
    file_indexes: Cache<(FileTreeId, PathBuf), Rc<FileIndex>>,
}

/// Options that apply to all languages.
pub struct FileOptions {
    /// The `-I` directories, in order.
    pub import_paths: Vec<PathBuf>,
    /// The directory of the settings file. Empty for the working directory.
    pub base: PathBuf,
    pub exclusions: Arc<Exclusions>,
    pub max_size: MaxSize,
}

/// A single file that has been read.
pub struct FileInput<'a> {
    pub version: &'a Arc<Version>,
    /// The file tree in which imports are resolved.
    pub tree: &'a FileTree,
    /// The file's path, or `None` for standard input.
    pub path: Option<&'a Path>,
    pub bytes: Vec<u8>,
}

/// A directory's files in one language.
pub struct DirectoryInput<'a> {
    pub version: &'a Arc<Version>,
    pub tree: &'a FileTree,
    /// The directory's path. With [`SearchScope::Repository`], this can also be a file or a
    /// nonexistent path.
    pub path: &'a Path,
    /// The files to load, sorted by name.
    pub files: Vec<&'a DirectoryFile>,
    pub scope: SearchScope,
    pub selection: Option<&'a LoadSelection>,
}

/// Where to search for other versions of a directory's types.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SearchScope {
    Directory,
    /// The versions come from the same repository, so a type may have moved anywhere within it.
    Repository,
}

/// The unparsed files in a directory.
#[derive(Default)]
pub struct DirectoryListing {
    pub path: PathBuf,
    pub files: Vec<DirectoryFile>,
    /// Whether the listing is non-empty and every file is excluded or in a test or vendor
    /// directory.
    pub has_only_tests: bool,
}

impl DirectoryListing {
    /// Removes and returns the files belonging to `language`.
    pub(super) fn take_files(&mut self, language: Language) -> Vec<DirectoryFile> {
        let others = self
            .files
            .extract_if(.., |file| !language.owns(&file.name))
            .collect();
        std::mem::replace(&mut self.files, others)
    }
}

/// A file in a directory tree.
pub struct DirectoryFile {
    /// The path relative to the directory, with `/` as the separator.
    pub name: String,
    /// The path relative to the repository, with symlinks resolved. `None` unless git listed it.
    pub path_in_git: Option<String>,
}

impl Loader {
    pub fn new(options: FileOptions, repositories: Rc<Repositories>) -> Self {
        Self {
            options,
            repositories,
            caches: LanguageCaches::default(),
            file_indexes: Cache::default(),
        }
    }

    /// Returns the schema files in `snapshot`, or in the working tree if it is `None`.
    pub fn file_index(
        &self,
        repository: &Rc<Repository>,
        snapshot: Option<&Snapshot>,
    ) -> Result<Rc<FileIndex>> {
        let key = (
            FileTree::of_snapshot(snapshot).id(),
            repository.directory().to_owned(),
        );
        cached(&self.file_indexes, &key, || match snapshot {
            Some(snapshot) => snapshot.index_files(is_schema).map(Rc::new),
            None => repository.index_files(is_schema).map(Rc::new),
        })
    }

    /// Finds the repository containing `path`, if any. Directory symlinks are resolved, because git
    /// only knows files by their real paths.
    pub fn locate(&self, tree: &FileTree, path: &Path) -> Result<Option<LocatedPath>> {
        let real = if tree.is_dir(path)? {
            tree.real_path(path)?
        } else {
            None
        };
        let path = real.unwrap_or_else(|| path.to_owned());

        match tree {
            FileTree::Git(snapshot) => Ok(Some(LocatedPath {
                repository: Rc::clone(&snapshot.repository),
                path,
            })),
            FileTree::Disk
                if repository_top(&path).is_some()
                    || self.repositories.has_explicit_work_tree() =>
            {
                self.repositories.try_locate(&path)
            }
            FileTree::Disk | FileTree::Memory(_) => Ok(None),
        }
    }

    /// Lists the schema files known to git under a directory, sorted by name. If there are none, as
    /// in an ignored directory, lists all files matching `fallback`.
    pub fn list(
        &self,
        tree: &FileTree,
        directory: &Path,
        fallback: FileFilter,
    ) -> Result<DirectoryListing> {
        let files = self.list_files(tree, directory, fallback)?;
        let has_only_tests = !files.is_empty()
            && !files
                .iter()
                .any(|file| self.is_production(tree, directory, file));
        Ok(DirectoryListing {
            path: directory.to_owned(),
            files,
            has_only_tests,
        })
    }

    /// Whether a file is a schema that is neither excluded nor in a test or vendor directory.
    fn is_production(&self, tree: &FileTree, directory: &Path, file: &DirectoryFile) -> bool {
        let exclusions = &self.options.exclusions;
        let path = directory.join(&file.name);
        let Some(language) = Language::of(&path) else {
            return false;
        };
        if file
            .path_in_git
            .iter()
            .chain([&file.name])
            .any(|path| exclusions.has_path(path))
        {
            return false;
        }
        if !exclusions.has_namespaces() && !is_test_or_third_party(&file.name, "") {
            return true;
        }

        // Read errors are reported later, if the file is compared.
        let text = tree
            .reject_escaping_symlinks(&path)
            .and_then(|()| tree.read(&path, self.options.max_size))
            .unwrap_or_default();
        let namespace = language.scan_namespace(&path, &text);
        !exclusions.has_namespace(&namespace) && !is_test_or_third_party(&file.name, &namespace)
    }

    fn list_files(
        &self,
        tree: &FileTree,
        directory: &Path,
        fallback: FileFilter,
    ) -> Result<Vec<DirectoryFile>> {
        if let Some(LocatedPath { repository, path }) = self.locate(tree, directory)? {
            let index = self.file_index(&repository, tree.snapshot())?;
            let known = index.below(&with_slashes(&path));

            // The repository root is never ignored.
            if known.is_some() || path.as_os_str().is_empty() {
                let files = known.into_iter().flatten().map(|file| DirectoryFile {
                    name: file.name.to_owned(),
                    path_in_git: Some(file.path.to_owned()),
                });
                return Ok(files.collect());
            }
        }

        let names = walk_files(tree, directory, fallback)?.into_iter();
        Ok(names
            .map(|name| DirectoryFile {
                name,
                path_in_git: None,
            })
            .collect())
    }
}

/// Returns the outermost directory that an input in `directory` can import from.
///
/// This is the first of the following that contains `directory`: the repository root, the outermost
/// `-I` directory, the directory of the settings file, or `directory` itself.
pub(super) fn highest_importable_directory(directory: &Path, options: &FileOptions) -> PathBuf {
    if let Some(top) = repository_top(directory) {
        return top;
    }
    let directory = absolute_path(directory).unwrap_or_else(|| directory.to_owned());

    let highest_import_directory = options
        .import_paths
        .iter()
        .filter_map(|path| absolute_path(path))
        .filter(|path| path_below(path, &directory).is_some())
        .min_by_key(|path| path.components().count());
    if let Some(highest) = highest_import_directory {
        return highest;
    }

    if let Some(base) = absolute_path(&options.base)
        && path_below(&base, &directory).is_some()
    {
        return base;
    }
    directory
}
