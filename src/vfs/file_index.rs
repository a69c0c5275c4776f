//! Indexes the schema files of a repository or directory, to list them and to resolve imports.
//!
//! An import such as `common/money.proto` is relative to an include directory that only the build knows, so
//! the index looks for files whose path ends with the import. A symlink counts as a copy of its target.

use std::cmp::Ordering;
use std::sync::OnceLock;

use foldhash::HashMap;
use itertools::Itertools;

use super::cache::Cache;
use crate::model::is_for_tests;
use crate::parallel::lock;

/// The source files of a repository or directory. All paths are relative to it.
#[derive(Debug)]
pub struct FileIndex {
    /// The regular files, sorted by path.
    files: Vec<String>,
    /// Indices for [`Self::entry`], sorted by reversed lowercase path so that files with the same name are
    /// adjacent.
    by_ending: OnceLock<Vec<usize>>,
    /// The symlinks to files, and the files behind symlinks to directories. Sorted by path.
    symlinks: Vec<IndexedSymlink>,
    /// The symlinks that are not named like a source file, and so can lead to a directory. Sorted by path.
    directory_symlinks: Vec<IndexedSymlink>,

    /// Cached results of [`Self::nearest_files`], keyed by import.
    nearest: Cache<String, NearestFiles>,
    /// Cached results of [`Self::find_in_other_case`], keyed by import.
    in_other_case: Cache<String, Option<usize>>,
    /// The hidden directories whose files are not indexed.
    pub(super) hidden: Vec<String>,
}

/// A path that is a symlink or leads through one.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct IndexedSymlink {
    pub path: String,
    /// The real path, or `None` if it is missing or outside the repository.
    pub target: Option<String>,
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub struct IndexedFile<'i> {
    /// The path under which the file is listed, relative to the listed directory. It may lead through a
    /// symlink.
    pub name: &'i str,
    /// The real path, with symlinks resolved.
    pub path: &'i str,
}

/// Maps each directory to the indices of the two files under it that best match an import. The
/// second is used when the best match is the importing file itself.
type NearestFiles = HashMap<String, Vec<usize>>;

impl FileIndex {
    pub fn new(mut files: Vec<String>, mut symlinks: Vec<IndexedSymlink>) -> Self {
        files.sort_unstable();
        symlinks.sort_unstable();
        Self {
            files,
            symlinks,
            directory_symlinks: Vec::new(),
            by_ending: OnceLock::new(),
            nearest: Cache::default(),
            in_other_case: Cache::default(),
            hidden: Vec::new(),
        }
    }

    pub(super) fn with_more_files(&self, more: impl Iterator<Item = String>) -> Self {
        let files = self.files.iter().cloned().chain(more).collect();
        Self {
            directory_symlinks: self.directory_symlinks.clone(),
            ..Self::new(files, self.symlinks.clone())
        }
    }

    /// Adds the `symlinks` to directories, and the `files` behind them.
    pub(super) fn add_directory_symlinks(
        &mut self,
        symlinks: Vec<IndexedSymlink>,
        files: Vec<IndexedSymlink>,
    ) {
        self.directory_symlinks = symlinks;
        self.directory_symlinks.sort_unstable();
        self.symlinks.extend(files);
        self.symlinks.sort_unstable();
    }

    /// Returns the paths of all regular files, in sorted order.
    pub fn files(&self) -> &[String] {
        &self.files
    }

    /// Returns the symlinks to files, and the files behind symlinks to directories.
    pub fn symlinks(&self) -> &[IndexedSymlink] {
        &self.symlinks
    }

    /// Returns the symlinks to files and to directories.
    pub fn all_symlinks(&self) -> impl Iterator<Item = &IndexedSymlink> {
        self.symlinks.iter().chain(&self.directory_symlinks)
    }

    /// Whether `path` is an indexed file, or a symlink that is listed as one.
    pub fn contains(&self, path: &str) -> bool {
        self.file(path).is_some() || self.symlink_to_file(path).is_some()
    }

    /// Returns the real path of an indexed file, or of the target of a symlink to one.
    pub fn real_file(&self, path: &str) -> Option<&str> {
        self.file(path)
            .or_else(|| self.symlink_to_file(path)?.target.as_deref())
    }

    /// Whether there is an indexed file, or a symlink that is listed as one, under `directory`.
    pub fn has_any_below(&self, directory: &str) -> bool {
        let mut files = sorted_below(&self.files, String::as_str, directory);
        files.next().is_some() || symlinks_below(&self.symlinks, directory).next().is_some()
    }

    pub fn symlink_to_file(&self, path: &str) -> Option<&IndexedSymlink> {
        find_symlink(&self.symlinks, path)
    }

    pub fn symlink_to_file_or_directory(&self, path: &str) -> Option<&IndexedSymlink> {
        find_symlink(&self.directory_symlinks, path).or_else(|| self.symlink_to_file(path))
    }

    /// Returns the files under `directory`, sorted by name. Includes the symlinks whose target is known.
    pub fn below(&self, directory: &str) -> Vec<IndexedFile<'_>> {
        let mut found = Vec::new();
        for (name, path) in sorted_below(&self.files, String::as_str, directory) {
            found.push(IndexedFile { name, path });
        }
        for (name, symlink) in symlinks_below(&self.symlinks, directory) {
            if let Some(path) = &symlink.target {
                found.push(IndexedFile { name, path });
            }
        }
        found.sort_unstable();
        found
    }

    /// Resolves `import` to a file whose path ends with it, or to the target of such a symlink.
    ///
    /// Prefers the file sharing the most directories with `importer`, then the shallowest, then the
    /// first by name. Test fixtures are a last resort unless `importer` is in the same test
    /// directory. The result is never `importer` itself. If no path ends with `import`, falls back to
    /// [`Self::find_above_root`].
    pub fn find(&self, import: &str, importer: &str) -> Option<&str> {
        self.find_by_suffix(import, importer)
            .or_else(|| self.find_above_root(import, importer))
    }

    fn find_by_suffix(&self, import: &str, importer: &str) -> Option<&str> {
        let mut known = lock(&self.nearest);
        if !known.contains_key(import) {
            known.insert(import.to_owned(), self.nearest_files(import));
        }
        let indices = directories(importer)
            .filter_map(|directory| known[import].get(directory))
            .flatten();
        let mut paths = indices.map(|&index| self.entry(index).path);
        paths.find(|path| *path != importer)
    }

    /// Resolves an import that starts with directories above the repository root, by dropping them. For
    /// example, `github.com/acme/shop/api/order.proto` resolves to `api/order.proto`.
    fn find_above_root(&self, import: &str, importer: &str) -> Option<&str> {
        import
            .match_indices('/')
            .filter_map(|(slash, _)| self.file(&import[slash + 1..]))
            .find(|path| *path != importer)
    }

    /// Returns a file that `import` would match if case were ignored, as it usually is on macOS.
    pub fn find_in_other_case(&self, import: &str) -> Option<&str> {
        let mut known = lock(&self.in_other_case);
        let index = known.entry(import.to_owned()).or_insert_with(|| {
            let mut indices = self.files_ending_with(import).into_iter();
            indices.find(|&index| !self.entry(index).name.ends_with(import))
        });
        Some(self.entry((*index)?).name)
    }

    /// Returns the real paths of all files whose path ends with `import`.
    pub fn matches(&self, import: &str) -> impl Iterator<Item = &str> {
        let files = self
            .files_ending_with(import)
            .into_iter()
            .map(|index| self.entry(index));
        files
            .filter(move |file| file.name.ends_with(import))
            .map(|file| file.path)
    }

    /// Returns each directory from which `import` names a file. Unless it is empty, it ends with a slash.
    pub fn import_roots(&self, import: &str) -> impl Iterator<Item = &str> {
        let indices = self.files_ending_with(import).into_iter();
        indices.filter_map(move |index| self.entry(index).name.strip_suffix(import))
    }

    /// Returns the indices of the files whose trailing path components match `import` in any case. A symlink
    /// only counts if its target is indexed too.
    fn files_ending_with(&self, import: &str) -> Vec<usize> {
        let by_ending = self.by_ending.get_or_init(|| {
            (0..self.files.len() + self.symlinks.len())
                .filter(|&index| index < self.files.len() || self.contains(self.entry(index).path))
                .sorted_unstable_by(|&one, &other| {
                    compare_ends(self.entry(one).name, self.entry(other).name)
                })
                .collect()
        });
        let first = by_ending
            .partition_point(|&index| compare_ends(self.entry(index).name, import).is_lt());

        let mut indices = Vec::new();
        for &index in &by_ending[first..] {
            let name = self.entry(index).name.as_bytes();
            let (start, end) = name.split_at(name.len().saturating_sub(import.len()));
            if !end.eq_ignore_ascii_case(import.as_bytes()) {
                break;
            }
            if start.is_empty() || start.ends_with(b"/") {
                indices.push(index);
            }
        }
        indices
    }

    /// Precomputes how `import` resolves from each directory, using the rules of [`Self::find`].
    ///
    /// Many files can share a name, so they are ranked once rather than once per importer.
    fn nearest_files(&self, import: &str) -> NearestFiles {
        let mut candidates = self.files_ending_with(import);
        candidates.retain(|&index| self.entry(index).name.ends_with(import));
        candidates.sort_by_key(|&index| {
            let path = self.entry(index).name;
            (rank(path, import), path)
        });

        let mut nearest = NearestFiles::default();
        for index in candidates {
            let IndexedFile { name, path } = self.entry(index);
            for directory in directories(name) {
                // Register a test fixture only under test directories and the repository root, so
                // that other importers use it as a last resort.
                if is_fixture(name, import) && !is_for_tests(directory) && !directory.is_empty() {
                    continue;
                }
                let best = nearest.entry(directory.to_owned()).or_default();
                // The second entry must be a different file, and not a symlink to the first.
                if best.len() < 2 && best.iter().all(|&other| self.entry(other).path != path) {
                    best.push(index);
                }
            }
        }
        nearest
    }

    /// Returns the entry at `index`, which counts the regular files first and then the symlinks. A symlink
    /// without a target has an empty real path.
    fn entry(&self, index: usize) -> IndexedFile<'_> {
        if let Some(path) = self.files.get(index) {
            return IndexedFile { name: path, path };
        }
        let IndexedSymlink { path: name, target } = &self.symlinks[index - self.files.len()];
        let path = target.as_deref().unwrap_or_default();
        IndexedFile { name, path }
    }

    fn file(&self, path: &str) -> Option<&str> {
        let index = self.files.binary_search_by(|known| (**known).cmp(path));
        Some(&self.files[index.ok()?])
    }
}

fn find_symlink<'s>(sorted: &'s [IndexedSymlink], path: &str) -> Option<&'s IndexedSymlink> {
    let index = sorted.binary_search_by(|symlink| (*symlink.path).cmp(path));
    Some(&sorted[index.ok()?])
}

/// Returns the `items` under `directory`, each with its path relative to `directory`. The items must be
/// sorted by `path_of`.
fn sorted_below<'i, T>(
    items: &'i [T],
    path_of: fn(&T) -> &str,
    directory: &str,
) -> impl Iterator<Item = (&'i str, &'i T)> {
    let prefix = match directory {
        "" => String::new(),
        _ => format!("{directory}/"),
    };
    let start = items.partition_point(|item| *path_of(item) < *prefix);
    items[start..]
        .iter()
        .map_while(move |item| Some((path_of(item).strip_prefix(&prefix)?, item)))
}

fn symlinks_below<'s>(
    symlinks: &'s [IndexedSymlink],
    directory: &str,
) -> impl Iterator<Item = (&'s str, &'s IndexedSymlink)> {
    sorted_below(symlinks, |symlink| &symlink.path, directory)
}

/// Sort key for the files that match an import, best first.
fn rank(path: &str, import: &str) -> (bool, usize) {
    (is_fixture(path, import), directories(path).count())
}

/// Whether the part of `path` before `import` has a test directory, as in `testdata/common/money.proto` for
/// the import `common/money.proto`.
fn is_fixture(path: &str, import: &str) -> bool {
    path.strip_suffix(import).is_some_and(is_for_tests)
}

/// Compares two paths from their last byte to their first, ignoring ASCII case.
fn compare_ends(one: &str, other: &str) -> Ordering {
    let lowercase = |byte: u8| byte.to_ascii_lowercase();
    let one = one.bytes().rev().map(lowercase);
    one.cmp(other.bytes().rev().map(lowercase))
}

/// Returns the ancestors of `path`, from its parent up to the root: `a/b`, `a` and the empty string for
/// `a/b/c.proto`.
pub fn directories(path: &str) -> impl Iterator<Item = &str> {
    let slashes = path.rmatch_indices('/');
    slashes.map(|(slash, _)| &path[..slash]).chain([""])
}

/// Returns `path` as seen from each of its [`directories`]: `c.proto`, `b/c.proto` and `a/b/c.proto`.
pub fn trailing_paths(path: &str) -> impl Iterator<Item = &str> {
    directories(path).map(|root| path[root.len()..].trim_start_matches('/'))
}

#[cfg(test)]
mod tests {
    use super::{FileIndex, IndexedSymlink};

    fn index() -> FileIndex {
        let paths = [
            "api/shop/order.proto",
            "api/common/money.proto",
            "old/common/money.proto",
            "old/v1/common/money.proto",
            "old/v1/shop/order.proto",
            "uncommon/money.proto",
            "top.proto",
        ];
        let symlinks = [
            ("api/link.proto", Some("top.proto")),
            ("api/more.proto", Some("top.proto")),
            ("api/same.proto", Some("api/shop/order.proto")),
            ("out/out.proto", None),
        ];
        let symlinks = symlinks.map(|(path, target)| IndexedSymlink {
            path: path.to_owned(),
            target: target.map(str::to_owned),
        });
        FileIndex::new(paths.map(str::to_owned).to_vec(), symlinks.into())
    }

    #[test]
    fn an_import_means_the_nearest_file_that_ends_with_it() {
        for (import, from, expected) in [
            (
                "common/money.proto",
                "api/shop/order.proto",
                Some("api/common/money.proto"),
            ),
            (
                "common/money.proto",
                "old/v1/shop/order.proto",
                Some("old/v1/common/money.proto"),
            ),
            (
                "common/money.proto",
                "old/v2/order.proto",
                Some("old/common/money.proto"),
            ),
            (
                "common/money.proto",
                "top.proto",
                Some("api/common/money.proto"),
            ),
            ("money.proto", "top.proto", Some("uncommon/money.proto")),
            (
                "shop/order.proto",
                "api/shop/order.proto",
                Some("old/v1/shop/order.proto"),
            ),
            (
                "example/repository/api/common/money.proto",
                "top.proto",
                Some("api/common/money.proto"),
            ),
            ("example/money.proto", "top.proto", None),
            ("google/api/http.proto", "top.proto", None),
        ] {
            assert_eq!(index().find(import, from), expected, "{import} in {from}");
        }
    }

    #[test]
    fn files_below_a_directory() {
        let index = index();
        let below = |directory| {
            let files = index.below(directory).into_iter();
            files.map(|file| file.name).collect::<Vec<_>>()
        };
        assert_eq!(
            below("api"),
            [
                "common/money.proto",
                "link.proto",
                "more.proto",
                "same.proto",
                "shop/order.proto"
            ]
        );
        assert_eq!(below("").len(), 10);
        assert!(below("ap").is_empty() && below("out").is_empty());
        assert!(index.contains("top.proto") && index.contains("api/link.proto"));
        assert!(!index.contains("order.proto"));
    }
}
