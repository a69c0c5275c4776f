//! Options and caches for loading schema files.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::{Language, LanguageCaches, LoadSelection};
use crate::model::{Exclusions, Result, Version, is_test_or_third_party};
use crate::vfs::{DirectoryFile, FileTree, MaxSize, Workspace, absolute_path, path_below};

/// Reads schema files. Clones share their caches.
#[derive(Clone)]
pub struct Loader {
    pub options: FileOptions,
    pub workspace: Workspace,
    pub(super) caches: Arc<LanguageCaches>,
}

/// Options that apply to all languages.
#[derive(Clone, Default)]
pub struct FileOptions {
    /// The `-I` directories, in order.
    pub import_paths: Vec<PathBuf>,
    /// The directory of the settings file. Empty for the working directory.
    pub project_directory: PathBuf,
    pub exclusions: Arc<Exclusions>,
    pub max_size: MaxSize,
    pub hints: ImportHints,
    /// Whether the settings say which JSON Schemas count.
    pub declares_json_schemas: bool,
}

/// What the other versions of a comparison mean for the search for imports.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ImportHints {
    /// The [locations](FileTree::location) of files and directories that win a guess, best first.
    pub preferred: Vec<PathBuf>,
    /// Whether a version is a commit. It has no ignored files and no files of submodules, so an import that the
    /// working tree found among those would seem to have changed.
    pub needs_commit_files: bool,
    pub dependencies: DependencyHints,
}

/// What only the locks of two versions together say about the imports from buf's cache.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DependencyHints {
    /// The modules whose pin changed, and whose commits are both in the cache. They outrank `-I`, because a directory
    /// that serves both versions would hide the update.
    pub updated: BTreeSet<String>,
    /// Whether any other file that matches an import outranks the cache, as in a build without buf.
    pub prefers_copies: bool,
    /// The deleted files. If a dependency has one of them, it was vendored, and is loaded even if nothing imports it.
    pub adopted: Vec<AdoptedFile>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AdoptedFile {
    /// The name that the file had. It keeps that name, so that it has neither moved nor changed its role.
    pub name: String,
    pub import: String,
    /// The directory of the workspace whose dependencies may have it.
    pub workspace: Arc<PathBuf>,
}

impl ImportHints {
    /// Returns the most preferred of the `matches`, or `None` if none is preferred.
    pub(super) fn pick<T>(
        &self,
        matches: impl Iterator<Item = T>,
        location: impl Fn(&T) -> PathBuf,
    ) -> Option<T> {
        if self.preferred.is_empty() {
            return None;
        }
        let ranked = matches.filter_map(|file| {
            let location = location(&file);
            let mut preferred = self.preferred.iter();
            Some((preferred.position(|path| location.starts_with(path))?, file))
        });
        Some(ranked.min_by_key(|(rank, _)| *rank)?.1)
    }
}

/// The directory in which a version has its own copies of the files that it imports.
///
/// In `check api/a.proto --against ../old/api/a.proto`, the roots are `.` and `../old`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct VersionRoot {
    /// An [absolute](FileTree::absolute) path in the version's tree.
    pub path: PathBuf,
    /// One for each of the [`FileOptions::import_paths`].
    pub import_path_owners: Vec<ImportPathOwner>,
    /// The [locations](FileTree::location) of the roots of all compared versions.
    pub compared: Arc<[PathBuf]>,
    /// Whether a missing import or type may be anywhere in it. `/tmp/old.proto` was saved from the repository, and has
    /// nothing to do with the rest of `/tmp`.
    pub is_searched: bool,
}

impl VersionRoot {
    /// Whether a `path` in this root is also in the root of another version, as in `check api --against old/api`.
    pub(super) fn leaves_to_other_version(&self, tree: &FileTree, path: &Path) -> bool {
        let (own_root, location) = (tree.location(&self.path), tree.location(path));
        let mut roots = self.compared.iter();
        roots.any(|other| location.starts_with(other) && !own_root.starts_with(other))
    }
}

/// Whose files an `-I` directory holds, as one version sees it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ImportPathOwner {
    /// The directory is in this version's root, or contains a version that is not part of a history.
    ThisVersion,
    /// The directory is in the root of another version, which is at this absolute path on disk.
    OtherVersion(PathBuf),
    /// The directory is outside all roots, like a library, or like the sources beside a history.
    Nobody,
}

impl ImportPathOwner {
    /// Returns the path of the `-I` directory at `on_disk` in the root of the other version that owns it.
    pub(super) fn path_in_other_version(&self, on_disk: &Path) -> Option<PathBuf> {
        match self {
            Self::OtherVersion(root) => path_below(root, on_disk),
            Self::ThisVersion | Self::Nobody => None,
        }
    }
}

/// A single file that has been read.
pub struct FileInput<'a> {
    pub version: &'a Arc<Version>,
    /// The file tree in which imports are resolved.
    pub tree: &'a FileTree,
    /// The file's path, or `None` for standard input.
    pub path: Option<&'a Path>,
    pub root: Option<&'a VersionRoot>,
    pub bytes: Vec<u8>,
    /// See [`LoadSelection::move_candidates`].
    pub move_candidates: &'a [PathBuf],
}

/// A directory's files in one language.
pub struct DirectoryInput<'a> {
    pub version: &'a Arc<Version>,
    pub tree: &'a FileTree,
    /// The directory's path. With [`SearchScope::Repository`], this can also be a file or a
    /// nonexistent path.
    pub path: &'a Path,
    pub root: Option<&'a VersionRoot>,
    /// The files to load, sorted by name.
    pub files: Vec<&'a DirectoryFile>,
    pub scope: SearchScope,
    pub selection: Option<&'a LoadSelection>,
}

/// Where to search for other versions of a directory's types.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum SearchScope {
    #[default]
    Directory,
    /// The versions come from the same repository, so a type may have moved anywhere within it.
    Repository,
}

/// The types in a history directory that the comparison with git must see too, by file. Paths are
/// relative to the loaded directory.
///
/// Suppose that a branch adds the version `v3/`, and moves `Money` into it from `common.proto`. The
/// history only compares `v3/` with earlier versions, so only the comparison with git can follow `Money`.
/// The other types in these files, and all additions, are left to the history.
#[derive(Clone, Debug, Default)]
pub struct SharedTypes(pub BTreeMap<PathBuf, BTreeSet<String>>);

impl SharedTypes {
    /// Whether `file` belongs to a version in a history directory, and is only loaded for its shared
    /// types.
    pub fn is_in_version(&self, file: impl AsRef<Path>) -> bool {
        self.0.contains_key(file.as_ref())
    }

    /// Whether the comparison with git must skip a type, because only the history compares it. A nested
    /// type is shared if its parent is.
    pub fn leaves_out(&self, file: impl AsRef<Path>, name: &str) -> bool {
        self.0.get(file.as_ref()).is_some_and(|shared| {
            let parents = name.match_indices('.').map(|(dot, _)| &name[..dot]);
            !parents.chain([name]).any(|name| shared.contains(name))
        })
    }
}

/// The unparsed files in a directory.
#[derive(Clone, Default)]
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

impl Loader {
    pub fn new(options: FileOptions, workspace: Workspace) -> Self {
        Self {
            options,
            workspace,
            caches: Arc::default(),
        }
    }

    /// Returns a loader whose options can be changed. An Avro index has already resolved its imports, so it is not shared.
    pub fn without_indexes(&self) -> Self {
        let caches = LanguageCaches {
            avro: self.caches.avro.with_only_texts(),
            ..LanguageCaches::default()
        };
        Self {
            caches: Arc::new(caches),
            ..self.clone()
        }
    }

    /// Lists the schema files under a directory, sorted by name.
    pub fn list(&self, tree: &FileTree, directory: &Path) -> Result<DirectoryListing> {
        let files = tree.files_below(directory)?;
        let in_git = tree.index(directory)?.path_in_git.unwrap_or_default();
        let is_production = |file: &DirectoryFile| {
            !self
                .options
                .exclusions
                .excludes_file(&in_git.join(&file.name), &in_git)
                && self.is_production(tree, directory, file)
        };
        let has_only_tests = !files.is_empty() && !files.iter().any(is_production);
        Ok(DirectoryListing {
            path: directory.to_owned(),
            files,
            has_only_tests,
        })
    }

    /// Whether a file is a schema that is neither in an excluded package nor in a test or vendor directory.
    fn is_production(&self, tree: &FileTree, directory: &Path, file: &DirectoryFile) -> bool {
        let exclusions = &self.options.exclusions;
        let path = directory.join(&file.name);
        let Some(language) = Language::of(&path) else {
            return false;
        };
        if !exclusions.has_namespaces() && !is_test_or_third_party(&file.name, "") {
            return true;
        }

        // Read errors are reported later, if the file is compared.
        let text = tree.read(&path, self.options.max_size).unwrap_or_default();
        let namespace = language.scan_namespace(&path, &text);
        !exclusions.excludes_namespace(&namespace)
            && !is_test_or_third_party(&file.name, &namespace)
    }
}

/// Returns the outermost directory that an input in `directory` can import from.
///
/// This is the first of the following that contains `directory`: the repository root, the outermost
/// `-I` directory, the directory of the settings file, or `directory` itself. Imports can also
/// reach a [`VersionRoot`] above it.
pub fn highest_importable_directory(
    tree: &FileTree,
    directory: &Path,
    options: &FileOptions,
) -> PathBuf {
    if let Some(top) = tree.root_around(directory) {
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

    if let Some(project) = absolute_path(&options.project_directory)
        && path_below(&project, &directory).is_some()
    {
        return project;
    }
    directory
}
