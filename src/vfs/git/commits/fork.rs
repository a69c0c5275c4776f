//! Finds the fork point between the checked revision and a diverged commit.

use std::rc::Rc;

use super::base::CheckedRevision;
use crate::model::Result;
use crate::vfs::git::objects::short_id;
use crate::vfs::git::repository::Repository;
use crate::vfs::git::snapshot::Snapshot;

impl Repository {
    /// Returns the commit where `checked` and `other` diverged.
    ///
    /// Returns `None` unless `other` has commits left to merge.
    pub fn fork_from(
        self: &Rc<Self>,
        other: &str,
        checked: CheckedRevision<'_>,
    ) -> Result<Option<Snapshot>> {
        let ids = (self.commit_id(checked.name())?, self.commit_id(other)?);
        let (Some(checked_id), Some(other_id)) = ids else {
            return Ok(None);
        };

        let fork_id = match self.common_ancestor(&other_id, &checked_id, checked)? {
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

    /// Returns the merge base of the two commits, if the clone has it.
    fn common_ancestor(
        &self,
        other_id: &str,
        checked_id: &str,
        checked: CheckedRevision<'_>,
    ) -> Result<Option<String>> {
        if other_id == checked_id {
            return Ok(Some(other_id.to_owned()));
        }

        self.merge_base(other_id, checked_id, checked)
    }
}
