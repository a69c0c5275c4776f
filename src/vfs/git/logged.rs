//! The results of `git log`, as plain data.
//!
//! Each log visits every commit, however few paths it has. An audit of 200 subjects lists the commits of each, and
//! both the subjects and the commits grow with the repository. So they share one log, and filter it.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;

use super::objects::Commit;
use crate::model::{OldNew, file_name};
use crate::parallel::lock;
use crate::vfs::cache::{Cache, memoized};

/// How often a range of commits is logged for a few paths. A log of all files must also compare every directory
/// that each commit changes, which a check of one or two subjects should not pay for.
const MAX_SEPARATE_LOGS: usize = 8;

/// Prints the IDs of each commit, its tree and its parents, and no signature, whatever the user has configured.
pub(super) const LOG: &[&str] = &["log", "--no-show-signature", "-z", "--format=%H %T %P"];

/// A commit that changed at least one of the requested files.
#[derive(Clone, Debug)]
pub struct LoggedCommit {
    pub id: String,
    /// The ID of its root tree.
    pub tree: Arc<str>,
    /// The first parent's ID. Also `None` at the boundary of a shallow clone.
    pub parent: Option<String>,
    pub is_merge: bool,
    /// Changes to the requested files, relative to the first parent.
    pub files: Vec<ChangedFile>,
}

impl LoggedCommit {
    /// Parses what [`LOG`] prints for a commit: `71aa48a… 4b825dc… 3c1f9d2…`.
    pub(super) fn parse_header(header: &str) -> Option<Self> {
        let mut ids = header.split_ascii_whitespace();
        Some(Self {
            id: ids.next()?.to_owned(),
            tree: ids.next()?.into(),
            parent: ids.next().map(str::to_owned),
            is_merge: ids.next().is_some(),
            files: Vec::new(),
        })
    }
}

impl From<&Commit> for LoggedCommit {
    fn from(commit: &Commit) -> Self {
        Self {
            id: commit.id.to_string(),
            tree: Arc::clone(&commit.tree),
            parent: commit.parents.first().map(ToString::to_string),
            is_merge: commit.parents.len() > 1,
            files: Vec::new(),
        }
    }
}

/// A path that differs between two commits.
#[derive(Clone, Debug)]
pub struct ChangedFile {
    pub path: String,
    /// The blob ID on each side where the path is a regular file.
    pub ids: OldNew<Option<Arc<str>>>,
}

impl ChangedFile {
    /// Whether the path is a symlink or a submodule on every side where it exists.
    pub fn is_link(&self) -> bool {
        self.ids.old.is_none() && self.ids.new.is_none()
    }

    /// Returns the file that this added one probably was: one of the same content or name that its commit deleted.
    pub fn moved_from<'f>(&self, changed: &'f [Self]) -> Option<&'f Self> {
        let id = self.ids.new.as_ref()?;
        let deleted = || changed.iter().filter(|file| file.ids.new.is_none());
        let identical = deleted().find(|file| file.ids.old.as_ref() == Some(id));
        identical.or_else(|| deleted().find(|file| file_name(&file.path) == file_name(&self.path)))
    }
}

/// The logs that subjects share, by a key that names their range of commits and how it is traversed.
#[derive(Debug, Default)]
pub(super) struct SharedLogs {
    requests: Cache<String, usize>,
    logs: Cache<String, Option<Arc<SharedLog>>>,
}

impl SharedLogs {
    /// Returns the shared log for `key`, or `None` if the caller must run its own.
    ///
    /// `log_all` can fail where a log of a few paths does not: it can be too large, or need a directory that a
    /// partial clone lacks.
    pub(super) fn get(
        &self,
        key: &str,
        log_all: impl FnOnce() -> Option<Vec<LoggedCommit>>,
    ) -> Option<Arc<SharedLog>> {
        if self.count_request(key) <= MAX_SEPARATE_LOGS {
            return None;
        }
        memoized(&self.logs, key.to_owned(), || {
            Some(Arc::new(SharedLog::new(log_all()?)))
        })
    }

    fn count_request(&self, key: &str) -> usize {
        let mut requests = lock(&self.requests);
        let count = requests.entry(key.to_owned()).or_default();
        *count += 1;
        *count
    }
}

/// A log of many files, from which each subject selects the changes to its own.
#[derive(Debug)]
pub(super) struct SharedLog {
    commits: Vec<LoggedCommit>,
    changes_by_path: BTreeMap<String, Vec<ChangeIndex>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct ChangeIndex {
    commit: usize,
    file: usize,
}

impl SharedLog {
    fn new(commits: Vec<LoggedCommit>) -> Self {
        let mut changes_by_path: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for (commit, logged) in commits.iter().enumerate() {
            for (file, changed) in logged.files.iter().enumerate() {
                let changes = changes_by_path.entry(changed.path.clone()).or_default();
                changes.push(ChangeIndex { commit, file });
            }
        }
        Self {
            commits,
            changes_by_path,
        }
    }

    /// Returns the commits that changed a file at or below one of the `paths`.
    pub(super) fn select(&self, paths: &[&str]) -> Vec<LoggedCommit> {
        let mut changes: Vec<&ChangeIndex> = Vec::new();
        for &path in paths {
            let following = self.changes_by_path.range(path.to_owned()..);
            for (file, indices) in following.take_while(|(file, _)| file.starts_with(path)) {
                if Path::new(file).starts_with(path) {
                    changes.extend(indices);
                }
            }
        }
        changes.sort();
        changes.dedup();

        let mut commits = Vec::new();
        for in_commit in changes.chunk_by(|one, other| one.commit == other.commit) {
            let whole = &self.commits[in_commit[0].commit];
            let files = in_commit.iter().map(|change| &whole.files[change.file]);
            commits.push(LoggedCommit {
                id: whole.id.clone(),
                tree: whole.tree.clone(),
                parent: whole.parent.clone(),
                is_merge: whole.is_merge,
                files: files.cloned().collect(),
            });
        }
        commits
    }
}
