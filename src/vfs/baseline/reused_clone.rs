//! Detects a target branch that an earlier CI build may have left behind.
//!
//! Some runners keep their clone, and fetch only the commit that they build. Against an old `origin/main`,
//! a change to a recent field looks like an addition. The clone cannot tell how old a branch is, so the
//! job must show that it is current.

use super::branches::{BranchTip, Branches};
use super::ci::CiBuild;
use crate::model::{Incomplete, IncompleteCause, MissingData, Result};
use crate::vfs::git::{Repository, fetch_branch_command, is_commit_id};

/// The target branch of a build, if the real one may have advanced.
pub(super) struct OutdatedTarget {
    /// The display name, such as `origin/main`.
    name: String,
    pub(super) cause: IncompleteCause,
}

impl OutdatedTarget {
    pub(super) fn find(repository: &Repository) -> Result<Option<Self>> {
        let build = CiBuild::new(&repository.environment);
        if !build.may_keep_old_branches {
            return Ok(None);
        }

        let branches = Branches::main(repository)?;
        let (Some(remote), Some(target)) = (&branches.remote, branches.target_name(&build)?) else {
            return Ok(None);
        };
        match branches.tip(&target)? {
            Some(tip) if !is_new_enough(repository, &build, &tip)? => Ok(Some(Self {
                name: tip.name,
                cause: IncompleteCause::OutdatedBranch(fetch_branch_command(remote, &target)),
            })),
            _ => Ok(None),
        }
    }

    /// Returns a diagnostic that `what` may be missing for the same reason.
    pub(super) fn hides(self, what: MissingData) -> Incomplete {
        Incomplete {
            what,
            why: self.cause,
        }
    }
}

/// Fails if the revision `name` is an [`OutdatedTarget`].
pub(super) fn require_current(repository: &Repository, name: &str) -> Result<()> {
    let name = name.strip_prefix("refs/remotes/").unwrap_or(name);
    match OutdatedTarget::find(repository)? {
        Some(target) if target.name == name => {
            let message = format!("`{name}` may be outdated: the last fetch did not include it");
            Err(repository.revision_error(message).help(target.cause.help()))
        }
        _ => Ok(()),
    }
}

/// Whether `tip` was just fetched, or contains every commit at which the build can have left it.
fn is_new_enough(repository: &Repository, build: &CiBuild, tip: &BranchTip) -> Result<bool> {
    // A clone that has never fetched is fresh.
    if repository
        .last_fetched()?
        .is_none_or(|ids| ids.contains(&tip.id))
    {
        return Ok(true);
    }

    let named_base = build.merge_base.as_deref().filter(|id| is_commit_id(id));
    match repository.commit_id(named_base.unwrap_or("HEAD"))? {
        Some(newest) => repository.is_ancestor(&newest, &tip.id),
        None => Ok(false),
    }
}
