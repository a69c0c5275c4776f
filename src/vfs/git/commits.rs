//! Reads commit objects.

use std::sync::Arc;

use chrono::DateTime;

use super::objects::Commit;
use super::repository::Repository;
use crate::model::Result;
use crate::parallel::lock;
use crate::vfs::cache::cached;

/// How many commits are read one by one before git is asked to walk them. Up to here, that is faster than starting a
/// process.
const MAX_NEAR_COMMITS: usize = 100;

impl Repository {
    pub(super) fn commit(&self, id: &str) -> Result<Arc<Commit>> {
        let commit = self.read_commit(id)?;
        commit.ok_or_else(|| self.revision_error(format!("the commit {id} is corrupt")))
    }

    fn read_commit(&self, id: &str) -> Result<Option<Arc<Commit>>> {
        cached(&self.commits, id, || {
            Ok(Commit::parse(id, &self.content(id)?).map(Arc::new))
        })
    }

    /// Returns the root tree of each of `ids`, if it is a commit. The unknown ones are read in one batch.
    pub(super) fn root_trees(&self, ids: &[&str]) -> Result<Vec<Option<Arc<str>>>> {
        let is_missing = |id: &&&str| !lock(&self.commits).contains_key(**id);
        let missing: Vec<Arc<str>> = ids.iter().filter(is_missing).map(|&id| id.into()).collect();
        for (id, object) in missing.iter().zip(self.read_objects(&missing)) {
            let commit = Commit::parse(id, &object?).map(Arc::new);
            lock(&self.commits).insert(id.to_string(), commit);
        }
        let tree = |id: &&str| Ok(self.read_commit(id)?.map(|commit| Arc::clone(&commit.tree)));
        ids.iter().map(tree).collect()
    }

    /// Whether the object with this ID is a commit. A tag can also point to a tree or a blob.
    pub fn is_commit(&self, id: &str) -> Result<bool> {
        Ok(self.read_commit(id)?.is_some())
    }

    /// Whether `commit` is a true root commit, as opposed to the boundary of a shallow clone.
    pub fn is_root_commit(&self, commit: &str) -> Result<bool> {
        Ok(self.first_parent(commit)?.is_none())
    }

    /// Returns the ID of the first parent, even if a shallow clone lacks that commit.
    pub fn first_parent(&self, commit: &str) -> Result<Option<String>> {
        let commit = self.read_commit(commit)?;
        Ok(commit.and_then(|commit| commit.parents.first().map(ToString::to_string)))
    }

    /// Returns the ID of the branch that `commit` merges, if it is a merge and the clone has that.
    pub fn second_parent(&self, commit: &str) -> Result<Option<String>> {
        if self.commit(commit)?.parents.len() < 2 {
            return Ok(None);
        }
        self.commit_id(&format!("{commit}^2"))
    }

    /// Returns the root tree ID of `commit`.
    pub(super) fn tree_of(&self, commit: &str) -> Result<Arc<str>> {
        Ok(Arc::clone(&self.commit(commit)?.tree))
    }

    /// Describes the time before `commit`: `until commit 71aa48a (March 2024)`. The month tells a team whether data from then
    /// can still be around. It is that of the committer, in UTC, and is left out if the commit has none.
    pub fn until(&self, commit: &str) -> String {
        let seconds = self.commit(commit).ok().and_then(|commit| commit.time);
        match seconds.and_then(|seconds| DateTime::from_timestamp(seconds, 0)) {
            Some(time) => format!("until commit {commit:.7} ({})", time.format("%B %Y")),
            None => format!("until commit {commit:.7}"),
        }
    }

    /// Returns `start` and its nearest first parents. It only serves shortcuts, so it just ends if a commit cannot be read,
    /// and is empty in a shallow clone, where git does not follow all parents that the objects name.
    pub(super) fn near_commits(&self, start: &str) -> impl Iterator<Item = Arc<Commit>> {
        let read = |id: &str| self.commit(id).ok();
        let first = match self.is_shallow() {
            Ok(false) => read(start),
            Ok(true) | Err(_) => None,
        };
        std::iter::successors(first, move |commit| read(commit.parents.first()?))
            .take(MAX_NEAR_COMMITS)
    }
}
