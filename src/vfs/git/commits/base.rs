//! Chooses the default baseline commit, or *base*.
//!
//! The base is usually the point where the checked branch forked from its target: the pull
//! request's target branch, or else the default branch. When CI builds a push to the target itself,
//! the base is the commit before the push. The base of a tag is the previous release.
//!
//! This module also finds the tips of the target and default branches, which may have advanced past
//! the base.

use itertools::Itertools;

use super::ci::CiBuild;
use super::release::Release;
use super::tags::{CheckedTag, NAME_FORMAT};
use crate::model::{GitBaseline, Incomplete, IncompleteCause, InputError, MissingData, Result};
use crate::vfs::git::command::shell_quote;
use crate::vfs::git::fetch::{FetchDepth, fetch_branch_command};
use crate::vfs::git::objects::short_id;
use crate::vfs::git::repository::Repository;

/// The revision containing the proposed schemas.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum CheckedRevision<'a> {
    /// The working tree or index, on top of `HEAD`.
    WorkTree,
    /// A commit specified by the user.
    Named(&'a str),
    /// The commit being pushed, as reported by pre-commit.
    Pushed(&'a str),
}

impl<'a> CheckedRevision<'a> {
    /// Returns the git name of the latest checked commit.
    pub(super) fn name(self) -> &'a str {
        match self {
            Self::WorkTree => "HEAD",
            Self::Named(name) | Self::Pushed(name) => name,
        }
    }
}

impl Repository {
    /// Returns the merge base of `other` and `head`, the tip of the `checked` revision.
    pub(super) fn merge_base(
        &self,
        other: &str,
        head: &str,
        checked: CheckedRevision<'_>,
    ) -> Result<Option<String>> {
        // During a merge, the files already contain the changes of the merged branches.
        let merged = if checked == CheckedRevision::WorkTree {
            self.merged_commits()?
        } else {
            Vec::new()
        };
        let mut args = vec!["merge-base", "--end-of-options", other, head];
        args.extend(merged.iter().map(String::as_str));
        self.query(&args)
    }
}

impl GitBaseline {
    /// Finds the baseline for `checked`. If it is ambiguous or missing from the clone, the error
    /// explains how to specify or fetch it.
    pub(crate) fn find(repository: &Repository, checked: CheckedRevision<'_>) -> Result<Self> {
        // List the working tree in the background while choosing the base.
        repository.prefetch_work_tree_files();

        if checked == CheckedRevision::WorkTree
            && repository.commit_id("HEAD")?.is_none()
            && repository.is_unborn()?
        {
            return Ok(Self::nothing("the repository has no commits yet"));
        }

        let head = repository.require_commit(checked.name(), FetchDepth::OneCommit)?;

        // Some workflows check out the target branch instead of the pull request, which would hide
        // its changes.
        let build = CiBuild::new(&repository.environment);
        if build.is_target_instead_of_pull_request(&head) {
            let message = "this is the target branch, not the pull request";
            let help =
                "check out the pull request: `ref: ${{ github.event.pull_request.head.sha }}`";
            return Err(repository.revision_error(message).help(help));
        }

        if let Some(tag) = CheckedTag::find(repository, checked.name())? {
            return base_of_tag(repository, &tag.name, &head);
        }

        let branch = CheckedBranch {
            repository,
            remote: remote_with_commits(repository)?,
            build,
            revision: checked,
            head,
        };
        branch.base()
    }

    /// Explains why `what` is unavailable after [`Self::find`] has failed for the working tree.
    /// Returns `None` unless the target branch or its history is missing from the clone.
    pub(crate) fn incomplete(
        repository: &Repository,
        what: MissingData,
    ) -> Result<Option<Incomplete>> {
        let branch = CheckedBranch {
            repository,
            remote: remote_with_commits(repository)?,
            build: CiBuild::new(&repository.environment),
            revision: CheckedRevision::WorkTree,
            head: repository.require_commit("HEAD", FetchDepth::OneCommit)?,
        };
        match branch.incomplete_without_target(what.clone())? {
            Some(incomplete) => Ok(Some(incomplete)),
            None => repository.incomplete_if_shallow(what),
        }
    }
}

/// Diverged branches that the change will eventually be merged with.
pub struct OtherBranches {
    /// The ID of the baseline commit.
    pub base: String,
    /// The target and default branches, if they are available and have diverged.
    pub tips: Vec<BranchTip>,
    /// Set if the target branch is missing from the clone.
    pub incomplete: Option<Incomplete>,
}

impl OtherBranches {
    /// Finds the tips of the target and default branches when comparing `checked` against `base`.
    pub fn find(repository: &Repository, checked: CheckedRevision<'_>, base: &str) -> Result<Self> {
        let mut found = Self {
            base: repository.require_commit(base, FetchDepth::OneCommit)?,
            tips: Vec::new(),
            incomplete: None,
        };

        // The proposed schemas may come from a different repository.
        let Some(head) = repository.commit_id(checked.name())? else {
            return Ok(found);
        };
        let branch = CheckedBranch {
            repository,
            remote: remote_with_commits(repository)?,
            build: CiBuild::new(&repository.environment),
            revision: checked,
            head,
        };

        let target = branch.build.target_branch.clone();
        for name in target.into_iter().chain(branch.default_branch()?) {
            if let Some(tip) = branch.find_tip(&branch.with_remote(&name))? {
                found.add(tip, &branch)?;
            }
        }
        found.incomplete = branch.incomplete_without_target(MissingData::EarlierVersions)?;
        Ok(found)
    }

    /// Adds `tip` if it has diverged from `branch` and is not already listed.
    fn add(&mut self, tip: BranchTip, branch: &CheckedBranch<'_>) -> Result<()> {
        let is_known = self.tips.iter().any(|known| known.id == tip.id);
        if !is_known && branch.has_diverged_from(&tip, &self.base)? {
            self.tips.push(tip);
        }
        Ok(())
    }
}

/// Finds the base of `tag`, which points to `head`.
///
/// A tag is usually a release, so its base is the previous release. That release can be on a
/// different branch, so it is chosen by version number.
fn base_of_tag(repository: &Repository, tag: &str, head: &str) -> Result<GitBaseline> {
    // A root commit isn't always the first commit: some projects publish each release as an orphan
    // commit. Detect this by looking for unrelated tags.
    if repository.is_root_commit(head)? {
        let unrelated_tags = repository.output(&["tag", "--no-contains", head])?;
        if unrelated_tags.is_empty() {
            return Ok(GitBaseline::nothing("this is the first commit"));
        }
    }

    let Some(release) = Release::parse(tag) else {
        let message =
            format!("the tag `{tag}` has no version number, so the previous release is unknown");
        let help = "specify it with `--against git:TAG`";
        return Err(repository.revision_error(message).help(help));
    };

    if let Some(previous) = previous_release(repository, &release, head)? {
        return Ok(GitBaseline::previous_release(previous));
    }

    let message = format!("cannot find the release before `{tag}`");
    let help = format!(
        "{}, or pass `--against git:TAG`; for the first release, use `--against git:HEAD`",
        repository.missing_tag_help()?
    );
    Err(repository.revision_error(message).help(help))
}

/// Returns the tag of the release before `release`, if the clone has it.
///
/// A CI clone may be missing the tag for `release` itself, in which case `head` is used.
fn previous_release(
    repository: &Repository,
    release: &Release<'_>,
    head: &str,
) -> Result<Option<String>> {
    let all_tags = repository.output(&["for-each-ref", NAME_FORMAT, "refs/tags"])?;

    let tagged_commit = repository.commit_id(&format!("refs/tags/{}", release.tag))?;
    let commit = tagged_commit.as_deref().unwrap_or(head);
    let containing_tags = repository.output(&["tag", NAME_FORMAT, "--contains", commit])?;

    // Some projects also tag v2.1.0 as `v2` and `v2.1`. These aliases are not earlier releases.
    let mut aliases: Vec<&str> = containing_tags.lines().collect();
    aliases.retain(|tag| release.tag.starts_with(tag));
    let candidates = all_tags.lines().filter(|tag| !aliases.contains(tag));

    let previous = release.previous(candidates);
    Ok(previous.map(|previous| previous.tag.to_owned()))
}

/// Returns the main remote, unless nothing was ever pushed to it or fetched from it.
fn remote_with_commits(repository: &Repository) -> Result<Option<String>> {
    if !may_have_used_remote(repository)? {
        return Ok(None);
    }
    repository.main_remote()
}

/// Whether anything suggests that this repository has exchanged commits with a remote.
fn may_have_used_remote(repository: &Repository) -> Result<bool> {
    let fetch_head = repository.git_dir.join("FETCH_HEAD");
    let has_fetched = fetch_head.metadata().is_ok_and(|file| file.len() > 0);
    if has_fetched || repository.environment.is_ci() {
        return Ok(true);
    }

    let remote_branch = repository.output(&["for-each-ref", "--count=1", "refs/remotes"])?;
    Ok(!remote_branch.is_empty() || repository.is_shallow()?)
}

/// Returns a command that fetches all branches and records the default branch.
fn find_default_branch_command(remote: &str) -> String {
    let fetch = fetch_branch_command(remote, "*");
    format!(
        "{fetch} && git remote set-head {} --auto",
        shell_quote(remote)
    )
}

struct CheckedBranch<'r> {
    repository: &'r Repository,
    /// The target branch's remote, or `None` if the target is local.
    remote: Option<String>,
    build: CiBuild,
    revision: CheckedRevision<'r>,
    /// The commit ID of the branch tip.
    head: String,
}

/// The latest commit on a branch.
pub struct BranchTip {
    /// The display name, such as `origin/main`.
    pub name: String,
    pub id: String,
}

impl CheckedBranch<'_> {
    /// Finds this branch's baseline, usually its fork point from the target branch.
    fn base(&self) -> Result<GitBaseline> {
        let target_branch = self.target_branch()?;
        let tip = self.target_tip(target_branch.as_deref())?;

        let fork_point = self.fork_point(&tip)?;
        if let Some(base) = self.base_in_hook(fork_point.as_deref())? {
            return Ok(base);
        }
        let Some(fork_point) = fork_point else {
            let message = format!("cannot find where this branch forked from `{}`", tip.name);
            return Err(self.repository.missing_history_error(message)?);
        };
        if fork_point != self.head {
            let commit = self.repository.abbreviate(&fork_point)?;
            return Ok(GitBaseline::fork_point(commit, &tip.name).with_id(&fork_point));
        }

        // The target branch already contains the checked commit. If the user named that commit,
        // comparing it with itself would be pointless.
        if let CheckedRevision::Named(name) = self.revision
            && !self.is_built_by_ci()?
        {
            let message = format!("`{}` already contains `{name}`", tip.name);
            let help = format!("compare it with an earlier commit: `--against git:{name}~1`");
            return Err(self.repository.revision_error(message).help(help));
        }
        self.base_without_own_commits(&tip, target_branch.as_deref())
    }

    /// Returns the baseline to use in a commit hook during a merge or on an orphan branch, where
    /// the usual baseline would wrongly block the commit.
    fn base_in_hook(&self, fork_point: Option<&str>) -> Result<Option<GitBaseline>> {
        if !self.repository.environment.is_commit_hook()
            || self.revision != CheckedRevision::WorkTree
        {
            return Ok(None);
        }
        match (&self.repository.merged_commits()?[..], fork_point) {
            // Compare with the branch being merged, so that breaks it already contains don't block
            // the merge.
            ([merged], _) if fork_point != Some(merged) => self
                .base_at(merged, "the merged branch", "the merged commit")
                .map(Some),
            // An orphan branch has no fork point.
            (_, None) => self
                .base_at(&self.head, "HEAD", "the last commit")
                .map(Some),
            _ => Ok(None),
        }
    }

    /// Returns the merge base with `tip`, or `None` if there is none or a shallow clone makes it
    /// uncertain.
    fn fork_point(&self, tip: &BranchTip) -> Result<Option<String>> {
        let repository = self.repository;

        let is_shallow = repository.is_shallow()?;
        let Some(commit) = repository.merge_base(&tip.id, &self.head, self.revision)? else {
            return Ok(None);
        };

        // A shallow clone can hide a newer common ancestor, unless the merge base is one of the two
        // tips.
        let is_last_of_a_branch = commit == self.head || commit == tip.id;
        if is_shallow && !is_last_of_a_branch {
            return Ok(None);
        }
        Ok(Some(commit))
    }

    /// Whether `tip` has commits beyond both this branch and `base`, and doesn't contain the
    /// checked changes.
    fn has_diverged_from(&self, tip: &BranchTip, base: &str) -> Result<bool> {
        if tip.id == base || tip.id == self.head {
            return Ok(false);
        }

        let args = ["merge-base", "--end-of-options", &tip.id, &self.head];
        let Some(common) = self.repository.query(&args)? else {
            // In a shallow clone, the common ancestor may just be missing.
            return self.repository.is_shallow();
        };
        if common == self.head {
            // `tip` contains the checked commit, but not any uncommitted changes.
            return Ok(self.revision == CheckedRevision::WorkTree && base == self.head);
        }
        Ok(common != tip.id)
    }

    /// Whether the checked commit is `HEAD` in a CI build.
    fn is_built_by_ci(&self) -> Result<bool> {
        if !self.repository.environment.is_ci() {
            return Ok(false);
        }
        let checked_out = self.repository.commit_id("HEAD")?;
        Ok(checked_out.as_ref() == Some(&self.head))
    }

    /// Finds the base of a branch whose commits are all on `target_branch` already.
    fn base_without_own_commits(
        &self,
        tip: &BranchTip,
        target_branch: Option<&str>,
    ) -> Result<GitBaseline> {
        if !self.repository.environment.is_ci() {
            return self.base_at(&self.head, &tip.name, "the last commit");
        }
        if let Some(pushed) = self.build.pushed_branch.as_deref()
            && Some(pushed) != target_branch
        {
            return self.base_at(
                &self.head,
                &tip.name,
                "because this branch has no commits of its own",
            );
        }

        // CI is building a push to the target branch, so check the pushed commits.
        self.base_before_push(target_branch)
    }

    /// Finds the target branch's tip before the current push. Fails if CI doesn't report it or it
    /// is missing from the clone.
    fn base_before_push(&self, target_branch: Option<&str>) -> Result<GitBaseline> {
        let repository = self.repository;

        let Some(before) = &self.build.commit_before else {
            if repository.is_root_commit(&self.head)? {
                return Ok(GitBaseline::nothing("this is the first commit"));
            }
            let message = "cannot tell which commits are new in this build";
            let help = "if each push is one commit, use `--against git:HEAD~1`; for a release, \
                        pass the previous tag";
            return Err(repository.revision_error(message).help(help));
        };

        if repository.commit_id(before)?.is_none() {
            let id = short_id(before);
            let message = format!("this clone is missing {id}, the commit before this push");
            let command = repository.fetch_command(&shell_quote(before), FetchDepth::OneCommit)?;
            let help = format!("fetch it with `{command}`");
            return Err(repository.revision_error(message).help(help));
        }

        let branch = target_branch.unwrap_or("the branch");
        self.base_at(before, branch, &format!("{branch} before this push"))
    }

    /// Creates a baseline named by the abbreviated ID of `commit`.
    fn base_at(&self, commit: &str, branch: &str, reason: &str) -> Result<GitBaseline> {
        let abbreviated = self.repository.abbreviate(commit)?;
        Ok(GitBaseline::on_branch(abbreviated, branch, reason).with_id(commit))
    }

    /// Returns the pull request's target branch, falling back to the default branch. The name has
    /// no remote prefix.
    fn target_branch(&self) -> Result<Option<String>> {
        if let Some(branch) = &self.build.target_branch {
            return Ok(Some(branch.clone()));
        }
        self.default_branch()
    }

    /// Returns a diagnostic that `what` is unavailable if the target branch has not been fetched.
    fn incomplete_without_target(&self, what: MissingData) -> Result<Option<Incomplete>> {
        let Some(remote) = &self.remote else {
            return Ok(None);
        };

        // In a single-branch clone, `--unshallow` alone does not fetch the target branch.
        let command = match self.target_branch()? {
            Some(target) if self.find_tip(&self.with_remote(&target))?.is_some() => {
                return Ok(None);
            }
            Some(target) => fetch_branch_command(remote, &target),
            None => find_default_branch_command(remote),
        };
        let why = if self.repository.is_shallow()? {
            IncompleteCause::ShallowClone(command)
        } else {
            IncompleteCause::MissingBranch(command)
        };
        Ok(Some(Incomplete { what, why }))
    }

    /// Returns the default branch, if known, without the remote prefix.
    fn default_branch(&self) -> Result<Option<String>> {
        if let Some(branch) = self.default_branch_of_remote()? {
            return Ok(Some(branch));
        }
        if let Some(branch) = &self.build.default_branch {
            return Ok(Some(branch.clone()));
        }

        // No default branch is configured, so try the usual names.
        for branch in ["main", "master"] {
            let name = self.with_remote(branch);
            if self.find_tip(&name)?.is_some() {
                return Ok(Some(branch.to_owned()));
            }
        }

        // Without a remote, a lone branch is the default regardless of its name.
        if self.remote.is_some() {
            return Ok(None);
        }
        let args = ["for-each-ref", "--format=%(refname:short)", "refs/heads"];
        let branches = self.repository.output(&args)?;
        Ok(branches.lines().exactly_one().ok().map(str::to_owned))
    }

    /// Returns the branch that the remote's `HEAD` points to, if the clone has recorded it.
    fn default_branch_of_remote(&self) -> Result<Option<String>> {
        let Some(remote) = &self.remote else {
            return Ok(None);
        };
        let prefix = format!("refs/remotes/{remote}/");

        // For `refs/remotes/origin/HEAD`, git prints `refs/remotes/origin/main`.
        let full_name = self.repository.query(&[
            "rev-parse",
            "--verify",
            "--quiet",
            "--symbolic-full-name",
            &format!("{prefix}HEAD"),
        ])?;

        match full_name.unwrap_or_default().strip_prefix(&prefix) {
            // A detached `HEAD` names no branch.
            Some("HEAD") | None => Ok(None),
            Some(branch) => Ok(Some(branch.to_owned())),
        }
    }

    /// Returns the tip of `target_branch`, or `REF` during `pre-commit run --from-ref REF`. Fails
    /// if it is unknown or missing from the clone.
    fn target_tip(&self, target_branch: Option<&str>) -> Result<BranchTip> {
        if let Some(start) = self.start_of_pre_commit_range() {
            let id = self
                .repository
                .commit_id(start)?
                .ok_or_else(|| self.missing_tip_error(start))?;
            return Ok(BranchTip {
                name: start.to_owned(),
                id,
            });
        }

        let Some(branch) = target_branch else {
            return Err(self.no_default_branch_error());
        };
        let name = self.with_remote(branch);
        if let Some(tip) = self.find_tip(&name)? {
            return Ok(tip);
        }

        let error = self.missing_tip_error(&name);
        let Some(remote) = &self.remote else {
            return Err(error);
        };
        let command = fetch_branch_command(remote, branch);
        Err(error.help(format!("fetch it with `{command}`")))
    }

    /// Returns `REF` during `pre-commit run --from-ref REF`.
    fn start_of_pre_commit_range(&self) -> Option<&str> {
        let environment = &self.repository.environment;

        // Ignore the implicit range that pre-commit sets during `git push`, the only case where it
        // also sets the remote branch.
        if environment.get("PRE_COMMIT_REMOTE_BRANCH").is_some() {
            return None;
        }
        environment.get("PRE_COMMIT_FROM_REF")
    }

    /// Resolves `name` to a commit, or `None` if it is missing from the clone.
    fn find_tip(&self, name: &str) -> Result<Option<BranchTip>> {
        let as_branch = if self.remote.is_some() {
            format!("refs/remotes/{name}")
        } else {
            format!("refs/heads/{name}")
        };

        let id = self.repository.ref_target(&as_branch)?;
        Ok(id.map(|id| BranchTip {
            name: name.to_owned(),
            id,
        }))
    }

    /// Turns `main` into `origin/main`, if there is a remote.
    fn with_remote(&self, branch: &str) -> String {
        match &self.remote {
            Some(remote) => format!("{remote}/{branch}"),
            None => branch.to_owned(),
        }
    }

    fn missing_tip_error(&self, name: &str) -> InputError {
        let message = format!("this clone has no `{name}` to compare with");
        let help = "fetch it, or choose a different commit with `--against git:REF`";
        self.repository.revision_error(message).help(help)
    }

    fn no_default_branch_error(&self) -> InputError {
        let help = match &self.remote {
            Some(remote) => format!("find it with `{}`", find_default_branch_command(remote)),
            None => "specify the branch to compare with: `--against git:BRANCH...`".to_owned(),
        };
        let message = "cannot find the default branch";
        self.repository.revision_error(message).help(help)
    }
}
