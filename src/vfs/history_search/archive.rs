//! Resource-limited access to logs and old file versions for the history search.
//!
//! A shallow or partial clone may be missing data, and a history may be too long to read. Neither
//! is an error: the search stops, and [`Archive::into_incomplete`] reports the cause.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use foldhash::HashSet;
use itertools::Itertools;

use crate::model::{
    ErrorKind, Incomplete, IncompleteCause, MissingData, OldNew, Origin, Result, operand,
    with_slashes,
};
use crate::shell::CommandLine;
use crate::vfs::git::{
    BranchTip, ChangedFile, CheckedRevision, CommitRange, Listing, LoggedCommit, Repository,
    Snapshot,
};

/// The number of bytes that may be read for each [`ReadPurpose`]. Reaching it leaves a check undecided, so it must be
/// enough for any real history. The first 75 versions of Google's `compute.proto` have 213 MiB.
const MAX_BYTES: usize = 1 << 30;

/// The maximum number of logs. Each commit that moved one of the changed types needs one.
const MAX_LOGS: usize = 5_000;

/// The maximum number of branches of one stack that are searched, newest first.
const MAX_RELATED_BRANCHES: usize = 20;

/// The minimum number of bytes charged to the read budget for diffing two commits. This limits the
/// number of diffs.
const BYTES_PER_COMPARISON: usize = 64 << 10;

/// Why the history search reads a file. Each purpose has its own byte budget, so that looking for
/// moves in a few huge commits does not end the search for types that never moved.
#[derive(Clone, Copy)]
pub enum ReadPurpose {
    /// Reading a different version of the file that declares a type.
    Version,
    /// Checking whether a type moved to or from the file.
    Move,
}

/// One version of a file.
#[derive(Clone)]
pub struct ArchivedText {
    /// The path relative to the repository root.
    pub path: Arc<str>,
    pub bytes: Vec<u8>,
}

type IsBuilt = Box<dyn Fn(&str) -> bool>;

/// Reads a repository's commits for one history search, and records why the search is incomplete, if it is.
pub struct Archive {
    repository: Arc<Repository>,
    /// The full ID of the baseline.
    pub base: Arc<str>,
    /// The full ID of the checked commit, or `None` for uncommitted files.
    checked: Option<Arc<str>>,
    /// Whether the baseline is a saved copy in `base`, from which no branch starts.
    is_saved: bool,
    /// The path of the repository in the checked one, if it is a submodule of that.
    pub submodule: Option<PathBuf>,
    /// Tells whether a buf module of the baseline has the file at a path.
    pub is_built_by_buf: Option<IsBuilt>,
    missing_from_clone: Option<Incomplete>,
    has_reached_limit: bool,
    /// The IDs of the file versions that have been read.
    read_ids: HashSet<Arc<str>>,
    log_count: usize,
    version_bytes: usize,
    move_bytes: usize,
}

impl Archive {
    pub(in crate::vfs) fn new(
        repository: Arc<Repository>,
        base: Arc<str>,
        checked: Option<Arc<str>>,
    ) -> Self {
        Self {
            repository,
            base,
            checked,
            is_saved: false,
            submodule: None,
            is_built_by_buf: None,
            missing_from_clone: None,
            has_reached_limit: false,
            read_ids: HashSet::default(),
            log_count: 0,
            version_bytes: 0,
            move_bytes: 0,
        }
    }

    pub(in crate::vfs) fn of_saved(repository: Arc<Repository>, head: Arc<str>) -> Self {
        Self {
            is_saved: true,
            ..Self::new(repository, head, None)
        }
    }

    pub(in crate::vfs) fn of_submodule(mut self, path: PathBuf) -> Self {
        self.submodule = Some(path);
        self
    }

    /// Returns the path of a file of the baseline relative to the repository root, if it is in the repository.
    pub fn path_of(&self, file: &Origin) -> Option<String> {
        if !file.is_in_git() && !self.is_saved {
            return None;
        }
        self.path_of_checked(file)
    }

    /// Like [`Self::path_of`], for a checked file. That can also be on disk beside a baseline from git.
    pub fn path_of_checked(&self, file: &Origin) -> Option<String> {
        match file {
            _ if file.is_in_git() => match &self.submodule {
                Some(top) => Some(with_slashes(Path::new(file.path()).strip_prefix(top).ok()?)),
                None => Some(file.path().to_owned()),
            },
            Origin::Path(path) => {
                Some(with_slashes(&self.repository.path_from_top(path.as_ref())?))
            }
            _ => None,
        }
    }

    /// Returns an archive of the same commits, with limits of its own.
    #[must_use]
    pub fn restarted(&self) -> Self {
        let (repository, base) = (Arc::clone(&self.repository), Arc::clone(&self.base));
        Self {
            is_saved: self.is_saved,
            submodule: self.submodule.clone(),
            ..Self::new(repository, base, self.checked.clone())
        }
    }

    pub fn repository(&self) -> &Arc<Repository> {
        &self.repository
    }

    /// Returns the commit that the baseline is, unless it is a saved copy.
    pub fn baseline_commit(&self) -> Option<Arc<str>> {
        (!self.is_saved).then(|| Arc::clone(&self.base))
    }

    /// Returns the ID of the checked commit, or of the one that the checked files are based on.
    pub fn checked_commit(&self) -> Result<Arc<str>> {
        if let Some(checked) = &self.checked {
            return Ok(Arc::clone(checked));
        }
        let head = self.repository.commit_id("HEAD")?;
        Ok(head.map_or_else(|| Arc::clone(&self.base), Arc::from))
    }

    /// Reads a file of a commit. Returns `None` if it is absent or unavailable.
    pub fn read_at(&mut self, commit: &str, path: &str) -> Result<Option<ArchivedText>> {
        match self.file_id(commit, path)? {
            Some(id) => self.read(path, &id, ReadPurpose::Version),
            None => Ok(None),
        }
    }

    /// Leaves out the `releases` that lack the file at `path`, or have the same as one before them.
    pub fn distinct_releases<'r>(
        &self,
        releases: &'r [BranchTip],
        path: &str,
    ) -> Vec<&'r BranchTip> {
        let ids = releases.iter().map(|release| &*release.id).collect_vec();
        match self.repository.distinct_at(&ids, path) {
            Ok(indices) => indices.into_iter().map(|index| &releases[index]).collect(),
            // Reading them one by one reports what the clone lacks, and still finds the others.
            Err(_) => releases.iter().collect(),
        }
    }

    /// Reads the file at `path` in a `release`, unless it is like the baseline's or like one that was read before. After a
    /// walk, that leaves the versions that only a release branch had.
    pub fn read_if_unseen(&mut self, release: &str, path: &str) -> Result<Option<ArchivedText>> {
        if self.if_available(self.repository.is_commit(release))? != Some(true) {
            return Ok(None);
        }
        let id = self.if_available(self.repository.file_id(release, path))?;
        let Some(id) = id.flatten().filter(|id| !self.read_ids.contains(id)) else {
            return Ok(None);
        };
        let in_baseline = self.if_available(self.repository.file_id(&self.base, path))?;
        if in_baseline.flatten().as_ref() == Some(&id) {
            self.read_ids.insert(id);
            return Ok(None);
        }
        self.read(path, &id, ReadPurpose::Version)
    }

    /// Whether a `release` is neither one of the commits since the baseline nor a later one. Those have the new members
    /// themselves, perhaps under other names.
    pub fn is_beside_checked(&self, release: &str) -> Result<bool> {
        let checked = self.checked_commit()?;
        // No release has a change that is not committed yet.
        if checked == self.base {
            return Ok(true);
        }
        let own_commits = self.repository.commits_between(&self.base, &checked)?;
        Ok(!own_commits.lines().contains(&release)
            && !self.repository.is_dated_ancestor(&checked, release)?)
    }

    /// Runs a `search` whose gaps in a partial clone do not make the result incomplete.
    pub(super) fn ignoring_missing<T>(&mut self, search: impl FnOnce(&mut Self) -> T) -> T {
        let missing = self.missing_from_clone.clone();
        let result = search(self);
        self.missing_from_clone = missing;
        result
    }

    /// Lists at least the files of a `commit` that have the extension of `path`.
    pub(super) fn list_like(&mut self, commit: &str, path: &str) -> Result<Option<Listing>> {
        let list = |snapshot: Snapshot| {
            if self.repository.file_types.is_schema(path.as_ref()) {
                snapshot.schemas_and_links()
            } else {
                snapshot.all_files()
            }
        };
        let snapshot = self.repository.snapshot_of_id(commit, commit);
        self.if_available(snapshot.and_then(list))
    }

    pub(super) fn list_checked_like(&mut self, path: &str) -> Result<Option<Listing>> {
        match self.checked.clone() {
            Some(commit) => self.list_like(&commit, path),
            None => self.if_available(self.repository.work_tree_files()),
        }
    }

    /// Returns the ID of a file's contents, or `None` if the file is absent or unavailable.
    pub(super) fn file_id(&mut self, commit: &str, path: &str) -> Result<Option<Arc<str>>> {
        Ok(self
            .if_available(self.repository.file_id(commit, path))?
            .flatten())
    }

    pub fn first_parent(&mut self, commit: &str) -> Result<Option<String>> {
        let parent = self.if_available(self.repository.first_parent(commit))?;
        Ok(parent.flatten())
    }

    /// Returns the IDs of some other branches that have the first commit of the checked one, as in a stack of branches.
    pub fn related_branches(&self) -> Result<Vec<String>> {
        let checked = self.checked_commit()?;
        let range = CommitRange::between(&self.base, &checked);
        let own_commits = self.repository.first_parent_ids(range)?;
        let Some(first) = own_commits.last() else {
            return Ok(Vec::new());
        };
        let tips = self.repository.output(&[
            "for-each-ref",
            "--format=%(objectname)",
            "--sort=-committerdate",
            "--contains",
            first,
            "refs/heads",
            "refs/remotes",
        ])?;
        let others = tips.lines().filter(|tip| **tip != *checked).unique();
        Ok(others.take(MAX_RELATED_BRANCHES).map_into().collect())
    }

    /// Returns the commit where the checked branch left the baseline, if the baseline has advanced.
    pub(in crate::vfs) fn fork_point(&self) -> Result<Option<Snapshot>> {
        self.repository.fork_point_with(&self.base, self.checked())
    }

    pub fn checked(&self) -> CheckedRevision<'_> {
        self.checked
            .as_deref()
            .map_or(CheckedRevision::WorkTree, CheckedRevision::Named)
    }

    /// Compares one file in two commits. Returns `None` if it is unchanged or unavailable.
    pub fn changed_file(
        &mut self,
        commits: OldNew<&str>,
        path: &str,
    ) -> Result<Option<ChangedFile>> {
        let ids = OldNew {
            old: self.if_available(self.repository.file_id(commits.old, path))?,
            new: self.if_available(self.repository.file_id(commits.new, path))?,
        };
        let differing = ids.both().filter(|ids| ids.old != ids.new);
        Ok(differing.map(|ids| ChangedFile {
            path: path.to_owned(),
            ids,
        }))
    }

    /// Lists the first-parent commits that changed `paths`, newest first. Returns `None`
    /// if data is missing or a limit is reached.
    pub fn log(
        &mut self,
        range: CommitRange<'_>,
        paths: &[&str],
    ) -> Result<Option<Vec<LoggedCommit>>> {
        self.run_log(|repository| repository.log_in_range(range, paths))
    }

    /// Like [`Self::log`], for the files with a `suffix` that are directly in one of `directories`.
    pub fn log_of_directories(
        &mut self,
        range: CommitRange<'_>,
        directories: &[String],
        suffix: &str,
    ) -> Result<Option<Vec<LoggedCommit>>> {
        self.run_log(|repository| repository.log_of_directories(range, directories, suffix))
    }

    fn run_log(
        &mut self,
        log: impl FnOnce(&Repository) -> Result<Vec<LoggedCommit>>,
    ) -> Result<Option<Vec<LoggedCommit>>> {
        // A log is useless once the file versions that it lists can no longer be read.
        if self.log_count >= MAX_LOGS || self.is_exhausted(ReadPurpose::Version) {
            self.note_limit();
            return Ok(None);
        }
        self.log_count += 1;
        self.if_available(log(&self.repository))
    }

    /// Lists the files that differ between two commits. Returns `None` if data is missing or a
    /// limit is reached.
    pub fn changed_files(&mut self, commits: OldNew<&str>) -> Result<Option<Vec<ChangedFile>>> {
        if self.is_exhausted(ReadPurpose::Move) {
            self.note_limit();
            return Ok(None);
        }
        let changed = self.if_available(self.repository.files_changed_between(commits))?;
        let path_bytes: usize = changed.iter().flatten().map(|file| file.path.len()).sum();
        self.move_bytes += BYTES_PER_COMPARISON + path_bytes;
        Ok(changed)
    }

    /// Reads object `id` as the file at `path`. Returns `None` if it is missing or a limit is
    /// reached.
    pub fn read(
        &mut self,
        path: &str,
        id: &str,
        purpose: ReadPurpose,
    ) -> Result<Option<ArchivedText>> {
        if self.is_exhausted(purpose) {
            self.note_limit();
            return Ok(None);
        }
        let Some(bytes) = self.if_available(self.repository.content(id))? else {
            return Ok(None);
        };

        self.read_ids.insert(id.into());
        match purpose {
            ReadPurpose::Version => self.version_bytes += bytes.len(),
            ReadPurpose::Move => self.move_bytes += bytes.len(),
        }
        let path = path.into();
        Ok(Some(ArchivedText { path, bytes }))
    }

    /// Whether the read budget for `purpose` is used up.
    pub(super) fn is_exhausted(&self, purpose: ReadPurpose) -> bool {
        match purpose {
            ReadPurpose::Version => self.version_bytes >= MAX_BYTES,
            ReadPurpose::Move => self.move_bytes >= MAX_BYTES,
        }
    }

    /// Maps an error to `None` and marks the search as incomplete, if the output was too large or the clone
    /// is partial. In a partial clone, any error is taken to mean a missing object.
    fn if_available<T>(&mut self, answer: Result<T>) -> Result<Option<T>> {
        let error = match answer {
            Ok(value) => return Ok(Some(value)),
            Err(error) => error,
        };
        if error.kind == ErrorKind::TooLarge {
            self.note_limit();
            return Ok(None);
        }

        let what = MissingData::EarlierVersions;
        let Some(incomplete) = self.repository.incomplete_if_partial(what, None)? else {
            return Err(error);
        };
        self.missing_from_clone.get_or_insert(incomplete);
        Ok(None)
    }

    /// Records that the history search is incomplete because it reached a limit.
    pub fn note_limit(&mut self) {
        self.has_reached_limit = true;
    }

    /// Marks the search as incomplete if `oldest` only lacks a parent because the clone is shallow.
    pub(super) fn note_end_of_log(&mut self, oldest: &LoggedCommit) -> Result<()> {
        if self.repository.is_root_commit(&oldest.id)? {
            return Ok(());
        }

        // If the clone is both shallow and partial, report it as shallow, since fetching blobs is
        // useless without their commits.
        let what = MissingData::EarlierVersions;
        if let Some(incomplete) = self.repository.incomplete_if_shallow(what)? {
            self.missing_from_clone = Some(incomplete);
        }
        Ok(())
    }

    /// Whether something could not be read, because the clone lacks it or a limit was reached.
    pub fn is_incomplete(&self) -> bool {
        self.has_reached_limit || self.missing_from_clone.is_some()
    }

    /// Returns why the search was incomplete, preferring a cause that the user can fix.
    pub fn into_incomplete(self) -> Option<Incomplete> {
        let at_limit = self.has_reached_limit.then_some(Incomplete {
            what: MissingData::EarlierVersions,
            why: IncompleteCause::SearchLimit,
        });
        let mut incomplete = self.missing_from_clone.or(at_limit)?;
        if let (IncompleteCause::ShallowClone(command), Some(path)) =
            (&mut incomplete.why, &self.submodule)
        {
            let path = operand(&with_slashes(path));
            *command = CommandLine::git(["-C", &path, "fetch", "--unshallow"]).to_string();
        }
        Some(incomplete)
    }
}
