//! Finds where the checked branch left a commit that is not its ancestor.

use std::rc::Rc;

use crate::model::Result;
use crate::source::system::disk;
use crate::source::tree::git::objects::short_id;
use crate::source::tree::git::repository::Repository;
use crate::source::tree::git::snapshot::Snapshot;

impl Repository {
    /// Returns the last commit that `other` has in common with the `checked` commit, where `None`
    /// stands for the work tree. If a shallow clone hides it, returns the checked commit itself:
    /// the branch certainly had what is in there.
    ///
    /// Returns `None` if no merge can bring in anything from `other`, because the branch contains
    /// it already, or because their histories are unrelated.
    pub fn fork_from(
        self: &Rc<Self>,
        other: &str,
        checked: Option<&str>,
    ) -> Result<Option<Snapshot>> {
        let head = self.commit_id(checked.unwrap_or("HEAD"))?;
        let (Some(head), Some(other)) = (head, self.commit_id(other)?) else {
            return Ok(None);
        };

        let mut args = vec!["merge-base", "--end-of-options", &other, &head];
        // During a merge, the files already contain the changes of the other branch.
        if checked.is_none() && disk::exists(&self.git_dir.join("MERGE_HEAD"))? {
            args.push("MERGE_HEAD");
        } else if other == head {
            return Ok(None);
        }

        let fork = match self.query(&args)? {
            Some(common) if common == other => return Ok(None),
            Some(common) => common,
            None if self.is_shallow()? => head,
            None => return Ok(None),
        };
        self.snapshot_named(&short_id(&fork), &fork).map(Some)
    }
}
