//! Patterns for `--exclude` and for the paths in `[[allow]]`.

use std::cell::LazyCell;
use std::path::{Path, PathBuf};
use std::sync::{Arc, LazyLock};

use foldhash::HashMap;
use globset::{Glob, GlobBuilder, GlobSet};
use itertools::Itertools;
use regex_lite::Regex;

use super::OldNew;
use super::error::InvalidValue;
use super::origin::with_slashes;
use super::share::{Share, SourcePath};
use crate::wording;

/// The `--exclude` pattern that matches alpha, beta and test packages.
pub const UNSTABLE: &str = "@unstable";

/// A set of globs for relative paths, which use `/` on every platform.
///
/// A glob that matches a directory also matches every file below it. Unlike in `.gitignore`, a glob always
/// matches from the start of the path: `gen` matches `gen/a.proto`, but only `**/gen` matches
/// `api/gen/a.proto`.
#[derive(Clone, Debug, Default)]
pub struct PathPatterns(GlobSet);

impl PathPatterns {
    /// Compiles the patterns. Fails on an invalid glob.
    pub fn new<'p>(patterns: impl IntoIterator<Item = &'p String>) -> Result<Self, InvalidValue> {
        let mut set = GlobSet::builder();
        for pattern in patterns {
            set.add(parse_glob(pattern)?);
        }
        set.build()
            .map(Self)
            .map_err(|error| InvalidValue(error.to_string()))
    }

    /// Fails if `pattern` is not a valid glob. This is much faster than compiling it.
    pub fn validate(pattern: &str) -> Result<(), InvalidValue> {
        parse_glob(pattern).map(drop)
    }

    /// Returns the indices of the patterns that match a relative path or one of its parent directories,
    /// possibly with duplicates.
    pub fn matching(&self, path: &str) -> impl Iterator<Item = usize> {
        with_parents(path).flat_map(|path| self.0.matches(path))
    }
}

fn parse_glob(pattern: &str) -> Result<Glob, InvalidValue> {
    let glob = match pattern.trim_start_matches("./").trim_matches('/') {
        "" | "." => "**",
        glob => glob,
    };
    GlobBuilder::new(glob)
        .literal_separator(true)
        .backslash_escape(true)
        .build()
        .map_err(|error| InvalidValue(error.to_string()))
}

/// Returns `a`, `a/b` and `a/b/c.proto` for `a/b/c.proto`.
fn with_parents(path: &str) -> impl Iterator<Item = &str> {
    let parents = path.match_indices('/').map(|(slash, _)| &path[..slash]);
    parents.chain([path])
}

/// Excluded files, which are compared only where other files use their types.
///
/// A pattern containing `/` matches paths. Any other pattern matches a package or namespace,
/// including nested ones.
#[derive(Clone, Debug, Default)]
pub struct Exclusions {
    /// The patterns as they were written.
    patterns: Vec<String>,
    paths: PathPatterns,
    /// The indices of the `paths` that exclude all of a named directory, and so only match relative to it.
    only_relative: Vec<usize>,
    /// The indices of the `paths` that exclude a named file, and so match nothing.
    ignored: Vec<usize>,
    /// The path from the top to the project. No pattern matches that directory, or one above it.
    project: PathBuf,
    /// The two paths of a checked directory that has moved, relative to the repository.
    moved: Option<OldNew<PathBuf>>,
    namespaces: Vec<String>,
    /// The files of saved releases that would stand in for changed sources, relative to the repository. The
    /// user did not exclude them, so reports do not count them.
    saved_copies: HashMap<String, SavedCopy>,
    share: Arc<Share>,
    /// Those of the `share`.
    foreign_directories: Vec<PathBuf>,
}

/// How a check treats a file of a saved release or an export. Either way, no type lives on in that file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SavedCopy {
    Excluded,
    /// It may be a live file that only looks like a release, and the branch may have affected it.
    Checked,
}

/// Equal exclusions exclude the same files. Each subject compiles its own, but most have the same patterns.
impl PartialEq for Exclusions {
    fn eq(&self, other: &Self) -> bool {
        let Self {
            patterns,
            only_relative,
            ignored,
            project,
            moved,
            saved_copies,
            share,
            foreign_directories,
            // These are compiled from the patterns.
            paths: _,
            namespaces: _,
        } = self;
        *patterns == other.patterns
            && *only_relative == other.only_relative
            && *ignored == other.ignored
            && *project == other.project
            && *moved == other.moved
            && *saved_copies == other.saved_copies
            && Arc::ptr_eq(share, &other.share)
            && *foreign_directories == other.foreign_directories
    }
}

impl Exclusions {
    /// Compiles the patterns. Fails if a path is not a valid glob.
    pub fn new(patterns: &[String], share: Arc<Share>) -> Result<Self, InvalidValue> {
        let mut paths = Vec::new();
        let mut namespaces = Vec::new();
        for pattern in patterns {
            if pattern.contains('/') {
                paths.push(pattern);
            } else {
                namespaces.extend([pattern.clone(), format!("{pattern}.*")]);
            }
        }

        let paths = PathPatterns::new(paths)?;
        Ok(Self {
            patterns: patterns.to_vec(),
            paths,
            namespaces,
            foreign_directories: share.foreign_directories.clone(),
            share,
            ..Self::default()
        })
    }

    #[must_use]
    pub fn with_saved_copies(&self, saved_copies: HashMap<String, SavedCopy>) -> Self {
        Self {
            saved_copies,
            ..self.clone()
        }
    }

    /// Returns the same patterns for all files, including those that other subjects own.
    #[must_use]
    pub fn without_share(&self) -> Self {
        Self {
            share: Arc::default(),
            ..self.clone()
        }
    }

    /// Keeps the patterns from matching `project` or its parents, which the user does not see in any path.
    #[must_use]
    pub fn only_below(&self, project: &Path) -> Self {
        Self {
            project: project.to_owned(),
            ..self.clone()
        }
    }

    /// Returns the exclusions for the old version of a `directory` that has moved. The settings already name the new
    /// path, so `api/drafts/` must also match `proto/drafts/`, or its files would count as removed.
    #[must_use]
    pub fn before_move(&self, directory: OldNew<PathBuf>) -> Self {
        Self {
            moved: Some(directory),
            ..self.clone()
        }
    }

    /// Returns the exclusions for a `directory` that the user names, or `None` if no pattern excludes it as a
    /// whole. `files` are its schemas. All paths are relative to the repository.
    ///
    /// All the files must be excluded, and the pattern must also match a file with any other name. So
    /// `released/`, `released/**` and `released/*.proto` can exclude `released` as a whole. `released/drafts/`
    /// does not, even if there are only drafts.
    pub fn including_directory(&self, directory: &Path, files: &[PathBuf]) -> Option<Self> {
        let mut whole = Vec::new();
        for extension in files.iter().filter_map(|file| file.extension()).unique() {
            let any_file = directory.join("*").with_extension(extension);
            whole.extend(self.patterns_matching(&any_file));
        }
        let is_excluded = !whole.is_empty() && files.iter().all(|file| self.excludes_path(file));
        is_excluded.then(|| Self {
            only_relative: whole,
            ..self.clone()
        })
    }

    /// Like [`Self::including_directory`], but for a single file, which a pattern can also match by name.
    pub fn including_file(&self, file: &Path) -> Option<Self> {
        let mut ignored = self.patterns_matching(file);
        ignored.extend(self.patterns_matching(file.file_name()?.as_ref()));
        (!ignored.is_empty()).then(|| Self {
            ignored,
            ..self.clone()
        })
    }

    /// Whether these come from [`Self::including_directory`], so that the directory is excluded already.
    pub fn includes_named_directory(&self) -> bool {
        !self.only_relative.is_empty()
    }

    /// Returns the indices of the patterns that apply to a path in the repository.
    fn patterns_matching(&self, path: &Path) -> Vec<usize> {
        let matching = |path: &Path, outer: &Path| {
            let path = with_slashes(path);
            let below =
                with_parents(&path).filter(|path| path.is_empty() || !outer.starts_with(path));
            below
                .flat_map(|path| self.paths.0.matches(path))
                .collect_vec()
        };
        let mut patterns = matching(path, &self.project);
        if let Some(OldNew { old, new }) = &self.moved
            && let Ok(inside) = path.strip_prefix(old)
        {
            patterns.extend(matching(&new.join(inside), new));
        }
        patterns
            .retain(|index| !self.only_relative.contains(index) && !self.ignored.contains(index));
        patterns
    }

    /// Returns the indices of the patterns that exclude the path `name` in the `checked` directory, possibly
    /// with duplicates. They match either `name`, or the whole path in the repository.
    pub fn patterns_for_entry(&self, checked: &Path, name: &Path) -> Vec<usize> {
        let mut patterns = self.patterns_matching(&checked.join(name));
        patterns.extend(self.paths.matching(&with_slashes(name)));
        patterns.retain(|index| !self.ignored.contains(index));
        patterns
    }

    /// Whether the file at this path in the repository is a saved copy.
    pub fn is_saved_copy(&self, file: &Path) -> bool {
        self.saved_copy(file).is_some()
    }

    pub fn saved_copy(&self, file: &Path) -> Option<SavedCopy> {
        if self.saved_copies.is_empty() {
            return None;
        }
        self.saved_copies.get(&with_slashes(file)).copied()
    }

    /// Whether any pattern is for paths.
    pub fn has_paths(&self) -> bool {
        !self.paths.0.is_empty()
    }

    /// Whether any pattern is for packages or namespaces.
    pub fn has_namespaces(&self) -> bool {
        !self.namespaces.is_empty()
    }

    /// Whether a pattern matches a path that is relative to the repository.
    fn excludes_path(&self, path: &Path) -> bool {
        self.has_paths() && !self.patterns_matching(path).is_empty()
    }

    /// Whether a pattern matches a path that is relative to the checked directory.
    pub fn excludes_relative_path(&self, name: &str) -> bool {
        self.paths
            .matching(name)
            .any(|index| !self.ignored.contains(&index))
    }

    /// Whether an entry of the checked directory is [foreign](Share::foreign), or a pattern matches it: by its `name`
    /// in there, by its path in the repository, or by the paths of its sources. The path in the repository can be
    /// slow to find, so `from_top` is only called if it matters.
    pub fn excludes_entry(&self, name: &str, from_top: impl FnOnce() -> PathBuf) -> bool {
        let from_top = LazyCell::new(from_top);
        let matches = || {
            self.excludes_relative_path(name)
                || self.excludes_sources_of(name)
                || self.excludes_path(&from_top)
        };
        self.is_foreign(name, || from_top.clone()) || (self.has_paths() && matches())
    }

    /// Whether another subject checks an entry. The parameters are those of [`Self::excludes_entry`].
    pub fn is_foreign(&self, name: &str, from_top: impl FnOnce() -> PathBuf) -> bool {
        let from_top = LazyCell::new(from_top);
        let mut directories = self.foreign_directories.iter();
        self.share.foreign.contains(name)
            || directories.any(|directory| from_top.starts_with(directory))
    }

    /// Returns the exclusions for the files of a descriptor set, whose names are no paths in the repository.
    pub fn in_set(&self) -> Self {
        Self {
            foreign_directories: Vec::new(),
            ..self.clone()
        }
    }

    /// All sources must match, or excluding a backup would exclude the files that it has copies of. A directory that
    /// the user names although it is excluded must not be emptied through its sources.
    fn excludes_sources_of(&self, name: &str) -> bool {
        let is_excluded = |SourcePath { path, checked, .. }: &SourcePath| {
            let inside = path.strip_prefix(checked).unwrap_or(path);
            !self.patterns_for_entry(checked, inside).is_empty()
        };
        let sources = self.share.sources_of(name);
        !self.includes_named_directory() && !sources.is_empty() && sources.iter().all(is_excluded)
    }

    /// Whether `file` is an excluded saved copy, or matches a pattern either as it is or relative to the
    /// `checked` directory.
    pub fn excludes_file(&self, file: &Path, checked: &Path) -> bool {
        self.saved_copy(file) == Some(SavedCopy::Excluded)
            || match file.strip_prefix(checked) {
                Ok(name) => self.excludes_entry(&with_slashes(name), || file.to_owned()),
                Err(_) => self.excludes_path(file),
            }
    }

    /// Whether `file` is checked, or is another subject's, whose types the checked files may use.
    pub fn may_affect_check(&self, file: &Path, checked: &Path) -> bool {
        let name = file.strip_prefix(checked).unwrap_or(file);
        !self.excludes_file(file, checked)
            || self.is_foreign(&with_slashes(name), || file.to_owned())
    }

    pub fn excludes_namespace(&self, namespace: &str) -> bool {
        self.namespaces
            .iter()
            .any(|pattern| match pattern.as_str() {
                UNSTABLE => is_unstable(namespace),
                _ => wording::matches(pattern, namespace),
            })
    }
}

/// Whether buf calls a package unstable: it has several components, and the last is a version such as `v1alpha1`,
/// `v2p1beta` or `v1test`, whose numbers start at 1.
pub fn is_unstable(package: &str) -> bool {
    static VERSION: LazyLock<Result<Regex, regex_lite::Error>> = LazyLock::new(|| {
        Regex::new(r"\.v0*[1-9]\d*((p0*[1-9]\d*)?(alpha|beta)(0*[1-9]\d*)?|test\w*)$")
    });

    VERSION.as_ref().is_ok_and(|regex| regex.is_match(package))
}
