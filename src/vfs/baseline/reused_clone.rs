//! Detects a target branch or tags that an earlier CI build may have left behind.
//!
//! Some runners keep their clone, and fetch only the commit that they build. Against an old `origin/main`
//! or release, a change to a recent field looks like an addition. The clone cannot tell how old a ref is,
//! so the job's last fetch must include it. A clone that has never fetched is fresh.

use super::branches::{BranchTip, Branches};
use super::ci::CiBuild;
use crate::model::{IncompleteCause, Result};
use crate::vfs::git::{ALL_TAGS, FetchDepth, Repository, fetch_branch_command, is_commit_id};

/// The target branch of a build, if the real one may have advanced.
pub(super) struct OutdatedTarget {
    /// The display name, such as `origin/main`.
    name: String,
    pub(super) cause: IncompleteCause,
}

impl OutdatedTarget {
    pub(super) fn find(repository: &Repository) -> Result<Option<Self>> {
        let build = CiBuild::new(&repository.environment);
        if !build.may_keep_old_refs {
            return Ok(None);
        }

        let branches = Branches::main(repository)?;
        let (Some(remote), Some(target)) = (&branches.remote, branches.target_name(&build)?) else {
            return Ok(None);
        };
        match branches.tip(&target)? {
            Some(tip) if !is_new_enough(repository, &build, &tip)? => Ok(Some(Self {
                name: tip.name,
                cause: IncompleteCause::ReusedClone(fetch_branch_command(remote, &target)),
            })),
            _ => Ok(None),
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

/// Returns why the clone may lack recent tags, if it may. `git fetch origin main` does not fetch any.
pub(super) fn outdated_tags(repository: &Repository) -> Result<Option<IncompleteCause>> {
    let build = CiBuild::new(&repository.environment);
    if !build.may_keep_old_refs
        || repository
            .last_fetch()?
            .is_none_or(|fetch| !fetch.tags.is_empty())
    {
        return Ok(None);
    }
    let command = format!("git fetch {ALL_TAGS} {}", repository.quoted_remote()?);
    Ok(Some(IncompleteCause::ReusedClone(command)))
}

/// Whether `tag` may be left over from an earlier build, so that a shallow clone can lack the releases
/// between it and the `checked` revision.
pub(super) fn may_be_left_over(repository: &Repository, tag: &str, checked: &str) -> Result<bool> {
    if !repository.is_shallow()? {
        return Ok(false);
    }
    let last_fetch = repository.last_fetch()?;
    if last_fetch.is_none_or(|fetch| fetch.tags.iter().any(|fetched| fetched == tag)) {
        return Ok(false);
    }

    let release = repository.require_commit(&format!("refs/tags/{tag}"), FetchDepth::OneCommit)?;
    let head = repository.require_commit(checked, FetchDepth::OneCommit)?;
    Ok(!repository.is_ancestor(&release, &head)?)
}

/// Whether `tip` was just fetched, or already contains the base that CI names, or else the checked commit.
/// Later commits then cannot move the fork point.
fn is_new_enough(repository: &Repository, build: &CiBuild, tip: &BranchTip) -> Result<bool> {
    let last_fetch = repository.last_fetch()?;
    if last_fetch.is_none_or(|fetch| fetch.commits.contains(&tip.id)) {
        return Ok(true);
    }

    let named_base = build.merge_base.as_deref().filter(|id| is_commit_id(id));
    match repository.commit_id(named_base.unwrap_or("HEAD"))? {
        Some(newest) => repository.is_ancestor(&newest, &tip.id),
        None => Ok(false),
    }
}
