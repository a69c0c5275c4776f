//! Finds the fork point between the checked revision and a diverged commit.

use std::sync::Arc;

use super::branches::CheckedRevision;
use crate::model::Result;
use crate::vfs::git::{Repository, Snapshot, short_id};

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
}
