//! The results of `git log`, as plain data.
//!
//! Each log visits every commit, however few paths it has. A check of 200 subjects searches the past of each, and
//! both the subjects and the commits grow with the repository. So they share one log of all schemas.

use std::sync::Arc;

use foldhash::HashMap;
use itertools::Itertools;

use crate::model::{OldNew, Result, file_name};
use crate::parallel::lock;
use crate::vfs::cache::{Cache, memoized};

/// How often a range of commits is logged for a few paths. A log of all schemas must also compare every directory
/// that each commit changes, which a check of one or two subjects should not pay for.
const MAX_SEPARATE_LOGS: usize = 8;

/// A commit that changed at least one of the requested files.
#[derive(Debug)]
pub struct LoggedCommit {
    pub id: String,
    /// The ID of its root tree.
    pub tree: String,
    /// The first parent's ID. Also `None` at the boundary of a shallow clone.
    pub parent: Option<String>,
    pub is_merge: bool,
    /// Changes to the requested files, relative to the first parent.
    pub files: Vec<ChangedFile>,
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

/// The logs of all schemas, by range of commits.
#[derive(Debug, Default)]
pub(super) struct SharedLogs {
    requests: Cache<String, usize>,
    logs: Cache<String, Option<Arc<SchemaLog>>>,
}

impl SharedLogs {
    /// Returns the commits of `range` that changed `files`, or `None` if those need their own log.
    pub(super) fn of_files(
        &self,
        range: &str,
        files: &[&str],
        log_all: impl FnOnce() -> Result<Vec<LoggedCommit>>,
    ) -> Option<Vec<LoggedCommit>> {
        if self.count_request(range) <= MAX_SEPARATE_LOGS {
            return None;
        }
        // The log of all schemas can be too large, or need a directory that a partial clone lacks.
        let log = memoized(&self.logs, range.to_owned(), || {
            Some(Arc::new(SchemaLog::new(log_all().ok()?)))
        });
        Some(log?.of_files(files))
    }

    fn count_request(&self, range: &str) -> usize {
        let mut requests = lock(&self.requests);
        let count = requests.entry(range.to_owned()).or_default();
        *count += 1;
        *count
    }
}

/// The first-parent commits of a range that changed any schema, newest first.
#[derive(Debug)]
struct SchemaLog {
    commits: Vec<LoggedCommit>,
    changes_by_path: HashMap<String, Vec<ChangeIndex>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct ChangeIndex {
    commit: usize,
    file: usize,
}

impl SchemaLog {
    fn new(commits: Vec<LoggedCommit>) -> Self {
        let mut changes_by_path: HashMap<_, Vec<_>> = HashMap::default();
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

    fn of_files(&self, paths: &[&str]) -> Vec<LoggedCommit> {
        let by_path = paths
            .iter()
            .filter_map(|&path| self.changes_by_path.get(path));
        let changes = by_path.flatten().sorted().dedup().collect_vec();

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
