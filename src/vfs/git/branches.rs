//! Relates the checked revision to other commits: where they diverged, and which contains which.

use std::sync::Arc;

use super::objects::short_id;
use super::repository::Repository;
use super::snapshot::Snapshot;
use crate::model::{Incomplete, Result};

/// How many seconds the clocks of two committers can differ: a day covers a wrong time zone.
const MAX_CLOCK_ERROR: i64 = 24 * 60 * 60;

/// The revision containing the proposed schemas.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum CheckedRevision<'a> {
    /// The working tree or index, on top of `HEAD`.
    WorkTree,
    /// A commit specified by the user.
    Named(&'a str),
    /// The last commit that the pre-commit framework checks, during `git push` or with `--to-ref`.
    PreCommitRangeEnd(&'a str),
}

impl<'a> CheckedRevision<'a> {
    /// Returns the git name of the latest checked commit.
    pub fn name(self) -> &'a str {
        match self {
            Self::WorkTree => "HEAD",
            Self::Named(name) | Self::PreCommitRangeEnd(name) => name,
        }
    }
}

/// The latest commit on a branch.
#[derive(Clone)]
pub struct BranchTip {
    /// The display name, such as `origin/main`.
    pub name: String,
    pub id: String,
}

/// Diverged branches that the change will eventually be merged with.
#[derive(Clone, Default)]
pub struct OtherBranches {
    /// The target and default branches, if they are available and have diverged.
    pub tips: Vec<BranchTip>,
    /// Set if the target branch is missing from the clone, or possibly outdated.
    pub incomplete: Option<Incomplete>,
    /// Whether a merge is likely to follow, so that a check cannot pass a new number without the target branch.
    pub is_merge_expected: bool,
}

impl Repository {
    /// Returns the commit where `checked` and `other` diverged.
    ///
    /// Returns `None` if `checked` already contains `other`, if either is unknown, or if their histories
    /// are unrelated. If a shallow clone has no common ancestor, returns the checked commit.
    pub fn fork_point_with(
        self: &Arc<Self>,
        other: &str,
        checked: CheckedRevision<'_>,
    ) -> Result<Option<Snapshot>> {
        let ids = (self.commit_id(checked.name())?, self.commit_id(other)?);
        let (Some(checked_id), Some(other_id)) = ids else {
            return Ok(None);
        };

        let fork_id = match self.merge_base(&other_id, &checked_id, checked)? {
            // The checked revision already contains all of the other branch.
            Some(ancestor) if ancestor == other_id => return Ok(None),
            Some(ancestor) => ancestor,
            // A shallow clone may be missing the common ancestor. The checked commit is the best
            // substitute, since its contents were definitely on this branch.
            None if self.is_shallow()? => checked_id,
            // The histories are unrelated.
            None => return Ok(None),
        };
        self.snapshot_named(&short_id(&fork_id), &fork_id).map(Some)
    }

    /// Whether the commit `other` has history that `checked` lacks. Returns false if the clone has no
    /// common ancestor of the two. `other` must be a full ID.
    pub fn is_behind(&self, checked: CheckedRevision<'_>, other: &str) -> Result<bool> {
        let Some(head) = self.commit_id(checked.name())? else {
            return Ok(false);
        };
        Ok(self
            .merge_base(other, &head, checked)?
            .is_some_and(|common| common != other))
    }

    /// Returns the merge base of `other` and `head`, the tip of the `checked` revision.
    pub fn merge_base(
        &self,
        other: &str,
        head: &str,
        checked: CheckedRevision<'_>,
    ) -> Result<Option<String>> {
        // During a merge, the working tree already contains the changes of the merged branches. Given
        // extra commits, `git merge-base` acts as if they had been merged into `head`.
        let merged = if checked == CheckedRevision::WorkTree {
            self.commits_being_merged()?
        } else {
            Vec::new()
        };
        if other == head {
            return Ok(Some(head.to_owned()));
        }
        if merged.is_empty() && self.is_shortly_before(other, head) {
            return Ok(Some(other.to_owned()));
        }
        if merged.is_empty() && self.is_shortly_before(head, other) {
            return Ok(Some(head.to_owned()));
        }
        let mut args = vec!["merge-base", "--end-of-options", other, head];
        args.extend(merged.iter().map(String::as_str));
        self.query(&args)
    }

    /// Whether `older` is one of the nearest first parents of `newer`. That is the usual case for a branch or a hotfix,
    /// and needs no process.
    fn is_shortly_before(&self, older: &str, newer: &str) -> bool {
        let Some(older) = self.near_commits(older).next() else {
            return false;
        };
        self.near_commits(newer)
            .take_while(|commit| commit.time >= older.time)
            .any(|commit| commit.id == older.id)
    }

    /// Returns the IDs of the commits that `head` contains and `start` does not, one per line.
    pub fn commits_between(&self, start: &str, head: &str) -> Result<Arc<str>> {
        self.output(&["rev-list", head, "--not", start, "--"])
    }

    /// Like [`Self::is_ancestor`], but trusts that no commit is much older than its ancestors. Otherwise, git walks back
    /// to the fork, which can be years away.
    pub fn is_dated_ancestor(&self, ancestor: &str, descendant: &str) -> Result<bool> {
        if let (Some(start), Some(end)) =
            (self.commit(ancestor)?.time, self.commit(descendant)?.time)
            && start.saturating_sub(end) > MAX_CLOCK_ERROR
        {
            return Ok(false);
        }
        self.is_ancestor(ancestor, descendant)
    }

    /// Whether `descendant` is `ancestor` or contains it. Both are full IDs.
    pub fn is_ancestor(&self, ancestor: &str, descendant: &str) -> Result<bool> {
        let base = self.merge_base(ancestor, descendant, CheckedRevision::Named(descendant))?;
        Ok(base.as_deref() == Some(ancestor))
    }
}
