//! A list of files in the format that git prints, and lookups in it.
//!
//! A repository can have a million files, so a listing stays one text. Each of hundreds of subjects asks for its own
//! directory and for the links, so those lookups have indexes.

use std::ops::Range;
use std::path::Path;
use std::sync::{Arc, OnceLock};

use itertools::Itertools;
use memchr::{memchr_iter, memrchr};

/// The `git ls-files -v` status of an ordinary tracked file.
const TRACKED: &str = "H";

pub(super) const UNTRACKED: &str = "?";

/// The `git ls-files -v` status of a file omitted by a sparse checkout.
const SKIP_WORKTREE: &str = "S";

/// The mode prefix of regular files: `100644`, or `100755` if executable.
pub(super) const FILE_MODE_PREFIX: &str = "100";

const SYMLINK_MODE_PREFIX: &str = "120";

const SUBMODULE_MODE_PREFIX: &str = "160";

/// A file listing from git, with paths relative to the repository root.
///
/// Records look like this:
///
/// ```text
/// commit:        100644 blob 8ab686e…<TAB>shop/order.proto
/// index:         100644 8ab686e… 0<TAB>shop/order.proto
/// working tree:  H 100644 8ab686e… 0<TAB>shop/order.proto
/// untracked:     ? shop/cart.proto
/// ```
#[derive(Clone, Debug)]
pub struct Listing(Arc<Records>);

#[derive(Debug)]
struct Records {
    /// Each record ends with NUL.
    text: Arc<str>,
    /// The records of symlinks and submodules.
    links: OnceLock<Vec<Range<usize>>>,
    /// The paths in `text`, sorted.
    sorted_paths: OnceLock<Vec<Range<usize>>>,
}

/// A file, symlink or submodule in a commit.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct CommitEntry<'l> {
    pub(super) path: &'l str,
    pub(super) mode: &'l str,
    pub(super) id: &'l str,
}

/// One record of a [`Listing`].
pub(super) struct ListedFile<'l> {
    /// The status letter, which only files in the working tree have.
    pub(super) status: Option<&'l str>,
    /// The rest of the text before the path. It starts with the file mode, and is empty for an
    /// untracked file.
    pub(super) details: &'l str,
    pub(super) path: &'l str,
}

impl<'l> ListedFile<'l> {
    fn parse(record: &'l str) -> Option<Self> {
        let (status, rest) = match record.split_at_checked(1) {
            Some((letter, rest)) if rest.starts_with(' ') => (Some(letter), &rest[1..]),
            _ => (None, record),
        };
        let (details, path) = match status {
            Some(UNTRACKED) => ("", rest),
            _ => rest.split_once('\t')?,
        };
        Some(Self {
            status,
            details,
            path,
        })
    }

    pub(super) fn is_tracked_symlink(&self) -> bool {
        self.details.starts_with(SYMLINK_MODE_PREFIX)
    }

    pub(super) fn is_skipped(&self) -> bool {
        self.status == Some(SKIP_WORKTREE)
    }

    fn is_submodule(&self) -> bool {
        self.details.starts_with(SUBMODULE_MODE_PREFIX)
    }
}

impl Listing {
    pub(super) fn new(text: Arc<str>) -> Self {
        Self(Arc::new(Records {
            text,
            links: OnceLock::new(),
            sorted_paths: OnceLock::new(),
        }))
    }

    pub fn paths(&self) -> impl Iterator<Item = &str> {
        self.files().map(|file| file.path)
    }

    /// Returns the entries of a commit, sorted by path.
    pub(super) fn entries_of_commit(&self) -> impl Iterator<Item = CommitEntry<'_>> {
        let entries = self.files().filter_map(|ListedFile { path, details, .. }| {
            let [mode, _, id] = details.split(' ').collect_array()?;
            Some(CommitEntry { path, mode, id })
        });
        entries.sorted_by_key(|entry| entry.path)
    }

    /// Returns each path with the ID of its contents, which an untracked file lacks.
    pub fn blobs(&self) -> impl Iterator<Item = (&str, Option<&str>)> {
        self.files().map(|file| {
            let mut words = file.details.split(' ').skip(1);
            (file.path, words.find(|word| *word != "blob"))
        })
    }

    /// The paths at or below `ancestor`, in the order of the listing.
    pub fn below<'l>(&'l self, ancestor: &'l Path) -> impl Iterator<Item = &'l str> {
        let mut paths = self.places_below(ancestor).collect_vec();
        paths.sort_unstable_by_key(|path| path.start);
        paths.into_iter().map(|path| &self.0.text[path.clone()])
    }

    /// Like [`Self::below`] in any order, for the files that a sparse checkout can omit.
    pub fn skipped_below<'l>(&'l self, ancestor: &'l Path) -> impl Iterator<Item = &'l str> {
        self.places_below(ancestor).filter_map(|path| {
            let start = memrchr(0, &self.0.text.as_bytes()[..path.start]).map_or(0, |end| end + 1);
            let file = ListedFile::parse(&self.0.text[start..path.end])?;
            file.is_skipped().then_some(file.path)
        })
    }

    /// Returns where the text has the paths at or below `ancestor`.
    fn places_below<'l>(&'l self, ancestor: &'l Path) -> impl Iterator<Item = &'l Range<usize>> {
        let text = |range: &Range<usize>| &self.0.text[range.clone()];
        let sorted = self.0.sorted_paths.get_or_init(|| {
            let paths = self
                .records()
                .map(|(record, file)| record.end - file.path.len()..record.end);
            paths.sorted_by_key(text).collect()
        });

        // `ancestor` may have other separators than `/`, or several in a row.
        let prefix = ancestor.iter().map(|part| part.to_string_lossy()).join("/");
        let following = &sorted[sorted.partition_point(|path| *text(path) < *prefix)..];
        let matches =
            &following[..following.partition_point(|path| text(path).starts_with(&prefix))];
        let is_below = move |path: &&Range<usize>| Path::new(text(path)).starts_with(ancestor);
        matches.iter().filter(is_below)
    }

    pub fn symlinks(&self) -> impl Iterator<Item = &str> {
        let symlinks = self.links().filter(ListedFile::is_tracked_symlink);
        symlinks.map(|file| file.path)
    }

    pub fn submodules(&self) -> impl Iterator<Item = &Path> {
        let submodules = self.links().filter(ListedFile::is_submodule);
        submodules.map(|file| Path::new(file.path))
    }

    fn links(&self) -> impl Iterator<Item = ListedFile<'_>> {
        let links = self.0.links.get_or_init(|| {
            let records = self.records();
            let links =
                records.filter(|(_, file)| file.is_tracked_symlink() || file.is_submodule());
            links.map(|(range, _)| range).collect()
        });
        links
            .iter()
            .filter_map(|range| ListedFile::parse(&self.0.text[range.clone()]))
    }

    pub fn tracked(&self) -> impl Iterator<Item = &str> {
        self.files()
            .filter(|file| file.status != Some(UNTRACKED))
            .map(|file| file.path)
    }

    /// Returns the untracked files of a working tree.
    pub fn untracked(&self) -> impl Iterator<Item = &str> {
        self.files()
            .filter(|file| file.status == Some(UNTRACKED))
            .map(|file| file.path)
    }

    /// Returns the files marked `--assume-unchanged` or `--skip-worktree`, whose edits `git diff` does
    /// not see, and the files with merge conflicts.
    pub(super) fn hidden_from_diff(&self) -> impl Iterator<Item = ListedFile<'_>> {
        self.files()
            .filter(|file| !matches!(file.status, Some(TRACKED | UNTRACKED)))
    }

    pub(super) fn select(
        &self,
        is_wanted: impl Fn(&ListedFile<'_>) -> bool,
    ) -> Vec<ListedFile<'_>> {
        self.files().filter(is_wanted).collect()
    }

    pub(super) fn files(&self) -> impl Iterator<Item = ListedFile<'_>> {
        self.records().map(|(_, file)| file)
    }

    /// Returns each record with its place in the text.
    fn records(&self) -> impl Iterator<Item = (Range<usize>, ListedFile<'_>)> {
        let text = &*self.0.text;
        let mut start = 0;
        memchr_iter(0, text.as_bytes()).filter_map(move |end| {
            let range = std::mem::replace(&mut start, end + 1)..end;
            Some((range.clone(), ListedFile::parse(&text[range])?))
        })
    }
}
