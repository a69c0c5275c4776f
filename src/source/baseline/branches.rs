//! Finds the default branch, locally or on a remote.

use std::sync::Arc;

use itertools::Itertools;

use super::ci::{CiBuild, built_tag};
use crate::model::Result;
use crate::vfs::{BranchTip, Repository, Revision, Snapshot};

/// The conventional name for the repository that `origin` was forked from.
const UPSTREAM: &str = "upstream";

/// The guesses for a default branch that neither the clone nor CI names.
const USUAL_DEFAULTS: [&str; 2] = ["main", "master"];

/// Words in the names of long-lived branches, such as `support/1.4`, `3.2-stable` and `branch-3.0`.
const RELEASE_WORDS: [&str; 13] = [
    "branch",
    "hotfix",
    "lts",
    "maint",
    "maintenance",
    "next",
    "prod",
    "production",
    "rel",
    "release",
    "stable",
    "support",
    "v",
];

/// Whether a branch is named like a line of releases: `release/orders`, `sdk-1.x`, or by nothing but [`RELEASE_WORDS`] and a
/// version. `bump-1.1`, `support/ticket-12` and `1234` are not.
pub(super) fn is_release_branch(name: &str) -> bool {
    let name = name.to_lowercase();
    let is_series = matches!(name.rsplit_once('.'), Some((_, "x")));
    if is_series || matches!(name.split_once('/'), Some(("release" | "releases", _))) {
        return true;
    }
    let mut words = name
        .split(|c: char| !c.is_alphabetic())
        .filter(|word| !word.is_empty());
    let is_number = words.clone().next().is_none() && !name.contains('.');
    !is_number && words.all(|word| RELEASE_WORDS.contains(&word))
}

impl Repository {
    /// Returns a baseline to suggest for pull requests, such as `origin/main...`. The clone may lack that
    /// branch. If its name is unknown, `BRANCH` is a placeholder.
    pub fn suggested_baseline(&self) -> Result<Revision> {
        let branches = Branches::of_main_remote(self)?;
        let target = branches.target_name(&CiBuild::new(&self.environment))?;
        let name = branches.with_remote(target.as_deref().unwrap_or("BRANCH"));
        Ok(Revision::MergeBase(name, String::new()))
    }

    /// Returns the tip of the target branch, if the clone has it. If CI builds a tag or the default branch, returns
    /// `HEAD`, because such a clone often has nothing else.
    pub fn merged_tip(self: &Arc<Self>) -> Result<Option<Snapshot>> {
        let build = CiBuild::new(&self.environment);
        let branches = Branches::of_main_remote(self)?;
        if branches.is_merged_build(&build)? {
            return self.snapshot("HEAD").map(Some);
        }
        let target = branches.target_name(&build)?;
        let tip = target
            .map(|target| branches.tip(&target))
            .transpose()?
            .flatten();
        tip.map(|tip| self.snapshot_of_id(&tip.name, &tip.id))
            .transpose()
    }
}

/// The branches of one remote, or the local branches.
pub(super) struct Branches<'r> {
    repository: &'r Repository,
    pub(super) remote: Option<String>,
}

impl<'r> Branches<'r> {
    /// Selects the branches of the main remote, usually `origin`. Selects the local branches if there
    /// is no remote, or nothing was ever pushed or fetched.
    pub(super) fn of_main_remote(repository: &'r Repository) -> Result<Self> {
        let remote = if repository
            .refs()?
            .below("refs/remotes/origin/")
            .next()
            .is_some()
        {
            Some("origin".to_owned())
        } else if may_have_used_remote(repository)? {
            repository.main_remote()?
        } else {
            None
        };
        Ok(Self { repository, remote })
    }

    /// Returns the tips of the default branch on the main remote and on `upstream`, omitting any that
    /// the clone lacks.
    pub(super) fn default_tips(
        repository: &'r Repository,
        build: &CiBuild,
    ) -> Result<Vec<BranchTip>> {
        let main = Self::of_main_remote(repository)?;
        let upstream = Self {
            repository,
            remote: Some(UPSTREAM.to_owned()),
        };

        let name = main.default_name(build.default_branch.as_deref())?;
        let mut tips = Vec::new();
        // A fork usually has the same default branch as its upstream.
        let mut inherited = None;
        if let Some(name) = &name {
            tips.extend(main.tip(name)?);
            inherited = upstream.tip(name)?.and(Some(name.as_str()));
        }
        if let Some(name) = upstream.default_name(inherited)? {
            tips.extend(upstream.tip(&name)?);
        }
        Ok(tips)
    }

    /// Returns the default branch only if the clone or CI names it. A command to fetch a guessed `main` would
    /// fail if there is none.
    pub(super) fn known_default_name(repository: &'r Repository) -> Result<Option<String>> {
        let recorded = Self::of_main_remote(repository)?.remote_head()?;
        Ok(recorded.or(CiBuild::new(&repository.environment).default_branch))
    }

    /// Returns the pull request's target branch, falling back to the default branch. The name has
    /// no remote prefix.
    pub(super) fn target_name(&self, build: &CiBuild) -> Result<Option<String>> {
        if let Some(branch) = &build.target_branch {
            return Ok(Some(branch.clone()));
        }
        self.default_name(build.default_branch.as_deref())
    }

    /// Returns the default branch, if known, without the remote prefix. `fallback` applies unless
    /// the clone has recorded the remote's `HEAD`.
    pub(super) fn default_name(&self, fallback: Option<&str>) -> Result<Option<String>> {
        if let Some(branch) = self.remote_head()?.as_deref().or(fallback) {
            return Ok(Some(branch.to_owned()));
        }
        for branch in USUAL_DEFAULTS {
            if self.tip(branch)?.is_some() {
                return Ok(Some(branch.to_owned()));
            }
        }

        // Without a remote, a lone branch is the default regardless of its name.
        if self.remote.is_some() {
            return Ok(None);
        }
        let refs = self.repository.refs()?;
        let only = refs.below("refs/heads/").exactly_one().ok();
        Ok(only.map(|branch| branch.name.to_owned()))
    }

    /// Whether CI builds a tag or the default branch.
    pub(super) fn is_merged_build(&self, build: &CiBuild) -> Result<bool> {
        let builds_default_branch = match (&build.pushed_branch, self.target_name(build)?) {
            (Some(pushed), Some(target)) => *pushed == target,
            (Some(pushed), None) => USUAL_DEFAULTS.contains(&pushed.as_str()),
            (None, _) => false,
        };
        // The branch of a pull request from a fork can be called `main`, too.
        Ok(build.target_branch.is_none()
            && (builds_default_branch || built_tag(&self.repository.environment).is_some()))
    }

    /// Returns the branch that the remote's `HEAD` points to, if the clone has recorded it.
    fn remote_head(&self) -> Result<Option<String>> {
        let (Some(_), Some(head)) = (&self.remote, self.tip("HEAD")?) else {
            return Ok(None);
        };
        // Every check asks this. Usually, `main` is the only branch at that commit, which saves a process.
        let (refs, prefix) = (self.repository.refs()?, self.full_name(""));
        let at_head = refs
            .below(&prefix)
            .filter(|branch| branch.id == head.id && branch.name != "HEAD");
        if let Ok(only) = at_head.exactly_one()
            && USUAL_DEFAULTS.contains(&only.name)
        {
            return Ok(Some(only.name.to_owned()));
        }
        let target =
            self.repository
                .query(&["symbolic-ref", "--quiet", &self.full_name("HEAD")])?;
        Ok(target
            .unwrap_or_default()
            .strip_prefix(&self.full_name(""))
            .map(str::to_owned))
    }

    /// Returns the latest commit of `branch`, or `None` if it is missing from the clone.
    pub(super) fn tip(&self, branch: &str) -> Result<Option<BranchTip>> {
        let id = self.repository.ref_target(&self.full_name(branch))?;
        Ok(id.map(|id| BranchTip {
            name: self.with_remote(branch),
            id,
        }))
    }

    /// Turns `main` into `origin/main`, if there is a remote.
    pub(super) fn with_remote(&self, branch: &str) -> String {
        match &self.remote {
            Some(remote) => format!("{remote}/{branch}"),
            None => branch.to_owned(),
        }
    }

    fn full_name(&self, branch: &str) -> String {
        match &self.remote {
            Some(remote) => format!("refs/remotes/{remote}/{branch}"),
            None => format!("refs/heads/{branch}"),
        }
    }
}

/// Whether anything suggests that this repository has exchanged commits with a remote.
///
/// A CI checkout or a shallow clone came from a remote, even if it has no remote branches.
fn may_have_used_remote(repository: &Repository) -> Result<bool> {
    let fetch = repository.last_fetch()?.unwrap_or_default();
    let has_fetched = !fetch.commits.is_empty() || !fetch.tags.is_empty();
    if has_fetched || repository.environment.is_ci() {
        return Ok(true);
    }

    let has_remote_branch = repository.refs()?.below("refs/remotes/").next().is_some();
    Ok(has_remote_branch || repository.is_shallow()?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_of_release_branches() {
        for name in
            "release/orders release-0.2 sdk-1.x 1.4 v2 REL_16_STABLE hotfix/1.1.1 production"
                .split(' ')
        {
            assert!(is_release_branch(name), "{name}");
        }
        for name in
            "bump-1.1 prepare-release support/ticket-12 1234 1234/fix 2027-01-08 x/foo".split(' ')
        {
            assert!(!is_release_branch(name), "{name}");
        }
    }
}
