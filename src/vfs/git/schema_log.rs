//! Lets many searches of the history share one `git log`.
//!
//! Each log visits every commit, however few paths it has. A check of 200 subjects searches the past of each, and
//! both the subjects and the commits grow with the repository.

use std::sync::Arc;

use foldhash::HashMap;
use itertools::Itertools;

use super::log::LoggedCommit;
use super::repository::Repository;
use crate::model::Result;
use crate::parallel::lock;
use crate::vfs::cache::cached;

/// How often a range of commits is logged for a few paths. A log of all schemas must also compare every directory
/// that each commit changes, which a check of one or two subjects should not pay for.
const MAX_SEPARATE_LOGS: usize = 8;

/// The first-parent commits of a range that changed any schema, newest first.
#[derive(Debug)]
pub(super) struct SchemaLog {
    commits: Vec<LoggedCommit>,
    changes_by_path: HashMap<String, Vec<ChangeIndex>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct ChangeIndex {
    commit: usize,
    file: usize,
}

impl Repository {
    /// Like [`Self::log_of_files`], but filters a shared log once a `range` is asked for often. None of the `files` may
    /// be a directory.
    pub fn shared_log_of_files(&self, range: &str, files: &[&str]) -> Result<Vec<LoggedCommit>> {
        let is_schema = |file: &&str| self.file_types.is_schema(file.as_ref());
        let log_all = || {
            let commits = self.log_of_suffixes(range, self.file_types.schema_suffixes)?;
            Ok(Arc::new(SchemaLog::new(commits)))
        };
        // The log of all schemas can be too large, or need a directory that a partial clone lacks.
        if !files.is_empty()
            && files.iter().all(is_schema)
            && self.count_log(range) > MAX_SEPARATE_LOGS
            && let Ok(log) = cached(&self.schema_logs, range, log_all)
        {
            return Ok(log.of_files(files));
        }
        self.log_of_files(range, files)
    }

    /// Returns how often the `range` has been asked for, including this time.
    fn count_log(&self, range: &str) -> usize {
        let mut counts = lock(&self.log_counts);
        let count = counts.entry(range.to_owned()).or_default();
        *count += 1;
        *count
    }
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
