//! Detects a target branch or tags that an earlier CI build may have left behind.
//!
//! Many runners keep their clone between builds, and fetch only the commit that they
//! build. Comparing with an old `origin/main` or release hides breaks: if a field was added since then
//! and the branch changes its type, the field merely looks new.
//!
//! Git does not record when a ref was last up to date. So a ref is trusted if the most recent
//! `git fetch` included it, or the command that brought the checked commit did, or if the clone has never fetched,
//! which means that it was just created.

use super::branches::Branches;
use super::ci::CiBuild;
use crate::model::{IncompleteCause, Result};
use crate::shell::CommandLine;
use crate::vfs::{BranchTip, CiFact, FetchDepth, RemoteRefs, Repository, fetch_branch_command};

/// The clone's copy of a remote branch, when the branch may have advanced on the remote.
pub(super) struct OutdatedBranch {
    /// The display name, such as `origin/main`.
    name: String,
    pub(super) cause: IncompleteCause,
}

impl OutdatedBranch {
    /// Examines the branch that the change will be merged into.
    pub(super) fn of_target(repository: &Repository) -> Result<Option<Self>> {
        Self::find(repository, Branches::target_name)
    }

    /// Examines the branch that `revision` names, if it is one of the main remote, such as `origin/develop`.
    fn named(repository: &Repository, revision: &str) -> Result<Option<Self>> {
        let short = revision
            .trim_start_matches("refs/")
            .trim_start_matches("remotes/");
        Self::find(repository, |branches, _| {
            match short.strip_prefix(&branches.with_remote("")) {
                Some("HEAD") => branches.default_name(None),
                branch => Ok(branch.map(str::to_owned)),
            }
        })
    }

    /// Examines the local branch that `revision` names, if the main remote has one of that name. A fetch leaves it
    /// where the first build on this runner had it.
    fn local(repository: &Repository, revision: &str) -> Result<Option<Self>> {
        if !may_keep_old_refs(repository)? {
            return Ok(None);
        }
        let name = revision
            .trim_start_matches("refs/")
            .trim_start_matches("heads/");
        let branches = Branches::of_main_remote(repository)?;
        let (Some(remote), Some(tracked), Some(local)) = (
            &branches.remote,
            branches.tip(name)?,
            repository.ref_target(&format!("refs/heads/{name}"))?,
        ) else {
            return Ok(None);
        };

        // Git refuses to fetch into the branch that is checked out, and that one is not from an earlier build.
        let is_current = repository.commit_id("HEAD")?.as_ref() == Some(&local)
            || (repository.is_ancestor(&tracked.id, &local)?
                && Self::named(repository, &tracked.name)?.is_none());
        if is_current {
            return Ok(None);
        }
        let refspec = format!("+refs/heads/{name}:refs/heads/{name}");
        let command = CommandLine::git(["fetch", remote, &refspec]);
        Ok(Some(Self {
            name: name.to_owned(),
            cause: IncompleteCause::ReusedClone(command.to_string()),
        }))
    }

    fn find<'r>(
        repository: &'r Repository,
        choose: impl FnOnce(&Branches<'r>, &CiBuild) -> Result<Option<String>>,
    ) -> Result<Option<Self>> {
        if !may_keep_old_refs(repository)? {
            return Ok(None);
        }

        let build = CiBuild::new(&repository.environment);
        let branches = Branches::of_main_remote(repository)?;
        let branch = choose(&branches, &build)?;
        let (Some(remote), Some(branch)) = (&branches.remote, branch) else {
            return Ok(None);
        };
        match branches.tip(&branch)? {
            Some(tip) if !is_new_enough(repository, &build, &branch, &tip)? => Ok(Some(Self {
                name: tip.name,
                cause: IncompleteCause::ReusedClone(
                    fetch_branch_command(remote, &branch).to_string(),
                ),
            })),
            _ => Ok(None),
        }
    }
}

/// Whether the clone may have branches and tags that an earlier build left behind.
fn may_keep_old_refs(repository: &Repository) -> Result<bool> {
    let environment = &repository.environment;
    // With `GIT_DEPTH=0`, GitLab fetches all branches, so none of them is outdated.
    if environment.get("GITLAB_CI").is_some() {
        return Ok(environment.get("GIT_DEPTH") != Some("0"));
    }
    // So does Azure Pipelines, unless the fetch is shallow.
    if environment.get("TF_BUILD").is_some() {
        return repository.is_shallow();
    }
    // GitHub's own runners start empty.
    Ok(environment.get("RUNNER_ENVIRONMENT") == Some("self-hosted")
        || environment.ci_values(CiFact::ReusesClone).next().is_some())
}

/// Fails if `revision` is an [`OutdatedBranch`].
pub(super) fn reject_if_outdated(repository: &Repository, revision: &str) -> Result<()> {
    let outdated = OutdatedBranch::named(repository, revision)?;
    let Some(OutdatedBranch { name, cause }) =
        outdated.or(OutdatedBranch::local(repository, revision)?)
    else {
        return Ok(());
    };
    let message = format!("`{name}` may be outdated: the last fetch did not update it");
    Err(repository.revision_error(message).help(cause.help()))
}

/// Returns the cause to report if this is a reused clone whose last fetch included no tags. For
/// example, `git fetch origin main` does not fetch any.
pub(super) fn outdated_tags(repository: &Repository) -> Result<Option<IncompleteCause>> {
    if !may_keep_old_refs(repository)?
        || repository
            .last_fetch()?
            .is_none_or(|fetch| !fetch.tags.is_empty())
    {
        return Ok(None);
    }
    let command = repository.fetch_tags_command(None)?.to_string();
    Ok(Some(IncompleteCause::ReusedClone(command)))
}

/// Whether `tag` may be left over from an earlier build.
///
/// For example, a runner that once built `v1.2` now fetches only `v1.5`. It would take `v1.2` for the
/// previous release, and miss `v1.4`. A tag is trusted if the last fetch included it, or a branch, which brings its tags. A
/// shallow clone must instead have enough history to show that `checked` contains it.
pub(super) fn may_be_left_over(repository: &Repository, tag: &str, checked: &str) -> Result<bool> {
    let Some(fetch) = repository.last_fetch()? else {
        return Ok(false);
    };
    if fetch.tags.iter().any(|fetched| fetched == tag) {
        return Ok(false);
    }
    if !repository.is_shallow()? {
        return Ok(fetch.commits.is_empty()
            && may_keep_old_refs(repository)?
            && !repository.was_just_cloned()?);
    }

    let release = repository.require_commit(&format!("refs/tags/{tag}"), FetchDepth::OneCommit)?;
    let head = repository.require_commit(checked, FetchDepth::OneCommit)?;
    Ok(!repository.is_ancestor(&release, &head)?)
}

/// Whether `tip` is recent enough to find the right fork point.
///
/// It is if the last fetch included it, or an earlier one of this build that brought `HEAD` or came after its commit. It also is if it
/// contains the merge base that CI reports, or `HEAD` if CI reports none, because newer commits on the target branch then
/// cannot move the fork point.
fn is_new_enough(
    repository: &Repository,
    build: &CiBuild,
    branch: &str,
    tip: &BranchTip,
) -> Result<bool> {
    let last_fetch = repository.last_fetch()?;
    if last_fetch.is_none_or(|fetch| fetch.commits.contains(&tip.id)) {
        return Ok(true);
    }

    let Some(head) = repository.commit_id("HEAD")? else {
        return Ok(false);
    };
    if repository.arrived_with(&head, RemoteRefs::Branch(branch))?
        || repository.was_fetched_after(&tip.name, branch, &head)?
    {
        return Ok(true);
    }
    match repository.commit_id(&build.named_base(repository, &head)?.unwrap_or(head))? {
        Some(required) => repository.is_ancestor(&required, &tip.id),
        None => Ok(false),
    }
}
