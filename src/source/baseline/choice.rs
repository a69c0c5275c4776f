//! Chooses the default baseline commit, or *base*.
//!
//! | what is checked | base |
//! |---|---|
//! | a pull request | its fork point from the target branch, or the base that CI reports |
//! | a push to the default branch, in CI | the commit before the push |
//! | a tag | the previous release |
//! | a merge, in a commit hook | the commit being merged, and the latest release on the branch |
//! | any other branch | the newest of the candidates below |
//!
//! A *fork point* is the merge base of the checked commit and another branch. The candidates are:
//!
//! - The fork point from the default branch of `origin`.
//! - The fork point from the default branch of `upstream`, because `origin` may be an outdated fork.
//! - The latest release that the branch contains, because a branch such as `release/1.x` must stay
//!   compatible with its own releases. Unless that release is on such a branch, the fork point counts too.
//!
//! This module also finds the tips of the target and default branches, which may have advanced past the
//! base.

use std::sync::Arc;

use itertools::chain;

use super::branches::{Branches, is_release_branch};
use super::ci::CiBuild;
use super::release::Release;
use super::reused_clone::{OutdatedBranch, may_be_left_over, outdated_tags, reject_if_outdated};
use super::tags::{CheckedTag, NAME_FORMAT};
use crate::model::{
    ErrorKind, GitBaseline, Incomplete, IncompleteCause, InputError, MissingData, Result,
};
use crate::shell::CommandLine;
use crate::vfs::{
    BranchTip, CheckedRevision, FetchDepth, OtherBranches, Repository, Snapshot,
    fetch_branch_command, short_id,
};

/// A base, and the reason for choosing it.
#[derive(Clone, Debug)]
pub struct BaseCommit {
    /// `None` if there is no earlier commit.
    pub snapshot: Option<Snapshot>,
    pub description: GitBaseline,
    /// Whether a release is being checked, so that the commits since the base are already merged.
    pub is_for_release: bool,
}

/// Tells whether the checked files differ from a commit.
type ChangeTest<'a> = &'a dyn Fn(&Snapshot) -> Result<bool>;

impl BaseCommit {
    fn new(snapshot: Snapshot, description: GitBaseline) -> Self {
        Self {
            snapshot: Some(snapshot),
            description,
            is_for_release: false,
        }
    }

    fn nothing(reason: &str) -> Self {
        Self {
            snapshot: None,
            description: GitBaseline::nothing(reason),
            is_for_release: false,
        }
    }

    /// Finds the base of `checked`.
    ///
    /// There are several bases if no candidate contains all the others, as on a release branch that
    /// merged `main` after its latest release.
    ///
    /// If the base is ambiguous or missing from the clone, the error explains how to specify or fetch
    /// it.
    pub fn find(
        repository: &Arc<Repository>,
        checked: CheckedRevision<'_>,
        has_changes_since: ChangeTest<'_>,
    ) -> Result<Vec<Self>> {
        // List the working tree in the background while choosing the base.
        repository.prefetch_work_tree_files();

        if checked == CheckedRevision::WorkTree && repository.is_unborn()? {
            return Ok(vec![Self::nothing("the repository has no commits yet")]);
        }

        let head = repository.require_commit(checked.name(), FetchDepth::OneCommit)?;

        // Some workflows check out the target branch instead of the pull request, which would hide
        // its changes.
        let build = CiBuild::new(&repository.environment);
        if build.is_target_instead_of_pull_request(&head) {
            return Err(target_checkout_error(repository));
        }

        if let Some(tag) = CheckedTag::find(repository, checked.name())? {
            return bases_of_tag(repository, &tag.name, &head);
        }

        let branch = CheckedBranch {
            repository,
            branches: Branches::of_main_remote(repository)?,
            build,
            revision: checked,
            head,
        };
        branch.bases(has_changes_since)
    }

    /// Returns a diagnostic that `what` is unavailable if the clone is shallow, or if the target branch
    /// of the working tree is missing or possibly outdated.
    pub(crate) fn incomplete(
        repository: &Arc<Repository>,
        what: MissingData,
    ) -> Result<Option<Incomplete>> {
        let branch = CheckedBranch {
            repository,
            branches: Branches::of_main_remote(repository)?,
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

impl OtherBranches {
    /// Finds the tips of the target and default branches when comparing `checked` against `base`.
    pub fn find(
        repository: &Arc<Repository>,
        checked: CheckedRevision<'_>,
        base: &str,
    ) -> Result<Self> {
        let mut found = Self::default();

        // The proposed schemas may come from a different repository.
        let Some(head) = repository.commit_id(checked.name())? else {
            return Ok(found);
        };
        let branch = CheckedBranch {
            repository,
            branches: Branches::of_main_remote(repository)?,
            build: CiBuild::new(&repository.environment),
            revision: checked,
            head,
        };

        let mut tips = Vec::new();
        if let Some(target) = &branch.build.target_branch {
            tips.extend(branch.branches.tip(target)?);
        }
        tips.extend(Branches::default_tips(repository, &branch.build)?);
        for tip in tips {
            let is_duplicate = found.tips.iter().any(|known| known.id == tip.id);
            if !is_duplicate && branch.has_diverged_from(&tip, base)? {
                found.tips.push(tip);
            }
        }
        found.incomplete = branch.incomplete_without_target(MissingData::EarlierVersions)?;
        found.is_merge_expected = branch.is_merge_expected()?;
        Ok(found)
    }
}

fn target_checkout_error(repository: &Repository) -> InputError {
    let message = "this is the target branch, not the pull request";
    // Do not advise checking out the pull request here: this job has the secrets of the repository.
    let help = "run this job on the `pull_request` event, which checks out the result of the merge";
    InputError {
        // Unlike after a missing revision, no other baseline would help.
        kind: ErrorKind::NothingToCompare,
        ..repository.revision_error(message).help(help)
    }
}

/// Finds the base of `tag`, which points to `head`.
///
/// A tag is usually a release, so its base is the previous release. That release can be on a
/// different branch, so it is chosen by version number. If `0.2.0` comes between `v0.1.0` and `v0.3.0`, it may
/// be the previous release or belong to another product, so both are bases.
fn bases_of_tag(repository: &Arc<Repository>, tag: &str, head: &str) -> Result<Vec<BaseCommit>> {
    // A root commit isn't always the first commit: some projects publish each release as an orphan
    // commit. Detect this by looking for unrelated tags.
    if repository.is_root_commit(head)? {
        let unrelated_tags = repository.output(&["tag", "--no-contains", head])?;
        if unrelated_tags.is_empty() {
            return Ok(vec![BaseCommit::nothing("this is the first commit")]);
        }
    }

    let Some(release) = Release::parse(tag) else {
        let message =
            format!("the tag `{tag}` has no version number, so the previous release is unknown");
        let help = "specify it with `--against git:TAG`";
        return Err(repository.revision_error(message).help(help));
    };

    // A reused clone that has not fetched this tag may also lack the previous release.
    if let Some(cause) = outdated_tags(repository)?
        && !repository.is_tag(tag)?
    {
        let message = format!("this clone lacks `{tag}`, so its other tags may be outdated");
        return Err(repository.revision_error(message).help(cause.help()));
    }

    if let Some(previous) = previous_release(repository, &release, head)?
        && !may_be_left_over(repository, &previous, head)?
    {
        // A tag that contains `head` is an alias of this release, or a later one.
        let earlier_tags = repository.output(&["tag", NAME_FORMAT, "--no-contains", head])?;
        let skipped = release.skipped_since(&previous, earlier_tags.lines());
        let base = |tag: &str| {
            Ok(BaseCommit {
                snapshot: Some(repository.snapshot_named(tag, &format!("refs/tags/{tag}"))?),
                description: GitBaseline::release(tag.to_owned(), "the previous release"),
                is_for_release: true,
            })
        };
        return [&*previous].into_iter().chain(skipped).map(base).collect();
    }

    let message = format!("cannot find the release before `{tag}`");
    let help = format!(
        "{}, or pass `--against git:TAG`; for the first release, use `{}`",
        repository.missing_tag_help(FetchDepth::OneCommit, None)?,
        CommandLine::option("--against", format!("git:{tag}..{}*", release.prefix))
    );
    Err(repository.revision_error(message).help(help))
}

/// Returns the tag of the release before `release`, if the clone has it.
///
/// A CI clone may be missing the tag for `release` itself, in which case `head` is used.
fn previous_release(
    repository: &Arc<Repository>,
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

/// Returns a command that fetches all branches and records the default branch.
fn find_default_branch_command(remote: &str) -> String {
    let fetch = fetch_branch_command(remote, "*");
    let record = CommandLine::git(["remote", "set-head", remote, "--auto"]);
    format!("{fetch} && {record}")
}

/// The branch being checked, with everything that is needed to choose its base.
struct CheckedBranch<'r> {
    repository: &'r Arc<Repository>,
    /// The branches among which the target branch is looked up, usually those of `origin`.
    branches: Branches<'r>,
    build: CiBuild,
    revision: CheckedRevision<'r>,
    /// The commit ID of the branch tip.
    head: String,
}

/// A commit in the checked branch that can be its base.
struct PossibleBase {
    id: String,
    kind: BaseKind,
}

enum BaseKind {
    /// The merge base of the checked branch and the given branch.
    ForkPoint(BranchTip),
    /// The release with this tag.
    Release(String),
}

impl CheckedBranch<'_> {
    fn bases(&self, has_changes_since: ChangeTest<'_>) -> Result<Vec<BaseCommit>> {
        if let Some(base) = self.base_named_by_ci()? {
            return Ok(vec![base]);
        }

        let target_branch = self.branches.target_name(&self.build)?;
        let tip = self.target_tip(target_branch.as_deref())?;
        let fork_point = self.fork_point(&tip)?;
        if let Some(base) = self.base_in_hook(fork_point.as_deref())? {
            return self.with_latest_release(base, fork_point.as_deref(), has_changes_since);
        }
        let Some(id) = fork_point else {
            let message = format!("cannot find where this branch forked from `{}`", tip.name);
            let mut error = self.repository.missing_history_error(message)?;
            let help = "name a commit of this branch, as in `--against git:HEAD~1`";
            error.help.get_or_insert_with(|| help.to_owned());
            return Err(error);
        };

        // Other candidates do not matter if none can be newer than the fork point, if CI or pre-commit
        // names what to compare with, or if this is a push to the target branch.
        let is_only_candidate = id == self.head
            || self.build.target_branch.is_some()
            || self.start_of_pre_commit_range().is_some()
            || self.build.pushed_branch == target_branch;
        let others = if is_only_candidate {
            Vec::new()
        } else {
            self.other_candidates(&id, has_changes_since)?
        };

        let mut newest = vec![PossibleBase {
            id,
            kind: BaseKind::ForkPoint(tip),
        }];
        for candidate in others {
            // A feature branch must not get a break past the check by tagging it.
            if matches!(candidate.kind, BaseKind::Release(_))
                && !self.is_on_release_branch(&candidate.id)?
            {
                newest.push(candidate);
            } else {
                newest = self.keep_newest(newest, candidate)?;
            }
        }
        newest
            .into_iter()
            .map(|candidate| self.base_for(candidate, target_branch.as_deref()))
            .collect()
    }

    /// Returns the base that CI reports for a pull request, if it is better than the fork point.
    ///
    /// The reported base wins if the fork point is unknown, as in a shallow clone. It also wins if the
    /// checked commit contains it and the fork point does not. That happens when a runner reuses its
    /// clone, and `origin/main` is outdated.
    fn base_named_by_ci(&self) -> Result<Option<BaseCommit>> {
        let (Some(target), Some(named)) = (&self.build.target_branch, self.commit_named_by_ci()?)
        else {
            return Ok(None);
        };
        if let Some(tip) = self.branches.tip(target)?
            && let Some(fork_point) = self.fork_point(&tip)?
            && (self.repository.is_ancestor(&named, &fork_point)?
                || !self.repository.is_ancestor(&named, &self.head)?)
        {
            return Ok(None);
        }
        let reason = format!("where this branch left {target}");
        self.base_at(&named, target, &reason).map(Some)
    }

    /// Returns the full ID of the base that CI names for the checked commit, if the clone has it.
    fn commit_named_by_ci(&self) -> Result<Option<String>> {
        // An explicit `--from-ref` takes precedence, and CI's base only applies to the commit that CI builds.
        if self.start_of_pre_commit_range().is_some() || !self.is_built_by_ci()? {
            return Ok(None);
        }
        match self.build.named_base(self.repository, &self.head)? {
            Some(named) => self.repository.commit_id(&named),
            None => Ok(None),
        }
    }

    /// Returns the candidates that can be newer than `fork_point`.
    fn other_candidates(
        &self,
        fork_point: &str,
        has_changes_since: ChangeTest<'_>,
    ) -> Result<Vec<PossibleBase>> {
        let mut candidates = Vec::new();
        for tip in Branches::default_tips(self.repository, &self.build)? {
            if let Some(id) = self.fork_point(&tip)? {
                candidates.push(PossibleBase {
                    id,
                    kind: BaseKind::ForkPoint(tip),
                });
            }
        }

        candidates.extend(self.latest_release(fork_point, has_changes_since)?);
        Ok(candidates)
    }

    /// Returns the latest release that was tagged on this branch after `fork_point`.
    fn latest_release(
        &self,
        fork_point: &str,
        has_changes_since: ChangeTest<'_>,
    ) -> Result<Option<PossibleBase>> {
        for release in self.repository.releases_between(fork_point, &self.head)? {
            // Comparing a release with itself would always pass, so a tag at the checked commit only
            // counts if there are uncommitted changes.
            let is_earlier = release.id != self.head
                || (self.revision == CheckedRevision::WorkTree
                    && has_changes_since(&self.repository.snapshot("HEAD")?)?);
            if is_earlier {
                return Ok(Some(PossibleBase {
                    id: release.id,
                    kind: BaseKind::Release(release.tag),
                }));
            }
        }
        Ok(None)
    }

    /// Whether a branch with `commit` is [named like a line of releases](is_release_branch).
    fn is_on_release_branch(&self, commit: &str) -> Result<bool> {
        let containing = |format: &str, refs: &str| {
            let arguments = ["for-each-ref", format, "--contains", commit, refs];
            self.repository.output(&arguments)
        };
        let local = containing("--format=%(refname:lstrip=2)", "refs/heads")?;
        let remote = containing("--format=%(refname:lstrip=3)", "refs/remotes")?;
        let pushed = self.build.pushed_branch.as_deref();
        Ok(chain!(local.lines(), remote.lines(), pushed).any(is_release_branch))
    }

    /// Returns `base`, followed by the latest release on this branch, if any.
    ///
    /// While `fix` is being merged into `release/1.x`, `base` is the tip of `fix`. If that commit does
    /// not contain `v1.4.1`, comparing with it alone would miss a break of that release.
    fn with_latest_release(
        &self,
        base: BaseCommit,
        fork_point: Option<&str>,
        has_changes_since: ChangeTest<'_>,
    ) -> Result<Vec<BaseCommit>> {
        let mut bases = vec![base];
        if let Some(fork_point) = fork_point
            && let Some(release) = self.latest_release(fork_point, has_changes_since)?
        {
            bases.push(self.base_for(release, None)?);
        }
        Ok(bases)
    }

    /// Adds `candidate` to `known`, and keeps only the commits that are not an ancestor of another one.
    fn keep_newest(
        &self,
        known: Vec<PossibleBase>,
        candidate: PossibleBase,
    ) -> Result<Vec<PossibleBase>> {
        for other in &known {
            if self.repository.is_ancestor(&candidate.id, &other.id)? {
                return Ok(known);
            }
        }

        let mut newest = Vec::new();
        for other in known {
            if !self.repository.is_ancestor(&other.id, &candidate.id)? {
                newest.push(other);
            }
        }
        newest.push(candidate);
        Ok(newest)
    }

    /// Turns a candidate into a base. A fork point that is the checked commit itself needs special
    /// handling, because the branch then has no commits of its own.
    fn base_for(
        &self,
        PossibleBase { id, kind }: PossibleBase,
        target_branch: Option<&str>,
    ) -> Result<BaseCommit> {
        let tip = match kind {
            BaseKind::ForkPoint(tip) => tip,
            BaseKind::Release(tag) => {
                let snapshot = self.repository.snapshot_of_id(&tag, &id)?;
                return Ok(BaseCommit::new(
                    snapshot,
                    GitBaseline::release(tag, "the latest release on this branch"),
                ));
            }
        };
        if id != self.head {
            let description = GitBaseline::fork_point(self.repository.abbreviate(&id)?, &tip.name);
            return Ok(BaseCommit::new(
                self.repository.snapshot_of_id(&tip.name, &id)?,
                description,
            ));
        }

        // The target branch already contains the checked commit. If the user named that commit,
        // comparing it with itself would be pointless. The commit that CI builds is exempt, because it
        // can be compared with the commit before the push.
        if let CheckedRevision::Named(name) = self.revision
            && !self.is_built_by_ci()?
        {
            let message = format!("`{}` already contains `{name}`", tip.name);
            let parent = CommandLine::option("--against", format!("git:{name}~1"));
            let help = format!("compare it with an earlier commit: `{parent}`");
            return Err(self.repository.revision_error(message).help(help));
        }
        self.base_without_own_commits(&tip, target_branch)
    }

    /// Returns the baseline to use in a commit hook during a merge or without a fork point, where
    /// the usual baseline would wrongly block the commit.
    fn base_in_hook(&self, fork_point: Option<&str>) -> Result<Option<BaseCommit>> {
        if !self.repository.environment.is_commit_hook()
            || self.revision != CheckedRevision::WorkTree
        {
            return Ok(None);
        }
        match (&self.repository.commits_being_merged()?[..], fork_point) {
            // Compare with the branch being merged, so that breaks it already contains don't block
            // the merge. If that commit is the fork point, the usual baseline already does this.
            ([merged], _) if fork_point != Some(merged) => self
                .base_at(merged, "MERGE_HEAD", "the merged commit")
                .map(Some),
            // An orphan branch has no fork point, and a shallow clone may not show one.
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
        let is_either_tip = commit == self.head || commit == tip.id;
        if is_shallow && !is_either_tip {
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
            // `tip` contains the checked commit, but not any uncommitted changes. Those are all that is
            // being checked if the base is the checked commit itself.
            return Ok(self.revision == CheckedRevision::WorkTree && base == self.head);
        }
        Ok(common != tip.id)
    }

    /// Whether CI builds a pull request, or a branch that may become one. If the clone has a second branch, the job has
    /// fetched what it merges into, and if CI builds a tag, a release branch or the default one, no merge follows.
    fn is_merge_expected(&self) -> Result<bool> {
        if self.build.target_branch.is_some() {
            return Ok(true);
        }
        let pushed = self.build.pushed_branch.as_deref();
        let is_final =
            self.branches.is_merged_build(&self.build)? || pushed.is_some_and(is_release_branch);
        let refs = self.repository.refs()?;
        let is_alone = refs
            .below("refs/remotes/")
            .all(|branch| branch.id == self.head);
        Ok(self.is_built_by_ci()? && !is_final && is_alone)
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
    ) -> Result<BaseCommit> {
        // Outside CI, only the uncommitted changes are new.
        if !self.repository.environment.is_ci() {
            return self.base_at(&self.head, &tip.name, "the last commit");
        }
        if self.build.checks_out_target {
            return Err(target_checkout_error(self.repository));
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
    fn base_before_push(&self, target_branch: Option<&str>) -> Result<BaseCommit> {
        let repository = self.repository;

        let Some(before) = &self.build.commit_before else {
            if repository.is_root_commit(&self.head)? {
                return Ok(BaseCommit::nothing("this is the first commit"));
            }
            let message = "cannot tell which commits are new in this build";
            let help = "in builds of the default branch only, pass the previous release to \
                        `--against`, or use `--against git:HEAD~1` if each push is one commit";
            return Err(repository.revision_error(message).help(help));
        };

        let Some(before) = repository.commit_id(before)? else {
            let id = short_id(before);
            let message = format!("this clone is missing {id}, the commit before this push");
            let command = repository.fetch_command(&[before], FetchDepth::OneCommit)?;
            let help = format!(
                "fetch it with `{command}`; if a force push has dropped it, pass the previous release to `--against`"
            );
            return Err(repository.revision_error(message).help(help));
        };

        let branch = target_branch.unwrap_or("the branch");
        self.base_at(&before, branch, &format!("{branch} before this push"))
    }

    /// Creates a base from the full ID `commit`. Reports show it under the name `branch`.
    fn base_at(&self, commit: &str, branch: &str, reason: &str) -> Result<BaseCommit> {
        let description =
            GitBaseline::on_branch(self.repository.abbreviate(commit)?, branch, reason);
        Ok(BaseCommit::new(
            self.repository.snapshot_of_id(branch, commit)?,
            description,
        ))
    }

    /// Returns a diagnostic that `what` is unavailable if the target branch is missing or outdated.
    fn incomplete_without_target(&self, what: MissingData) -> Result<Option<Incomplete>> {
        if let Some(outdated) = OutdatedBranch::of_target(self.repository)? {
            let why = outdated.cause;
            return Ok(Some(Incomplete { what, why }));
        }
        let Some(remote) = &self.branches.remote else {
            return Ok(None);
        };

        // In a single-branch clone, `--unshallow` alone does not fetch the target branch.
        let command = match self.branches.target_name(&self.build)? {
            Some(target) if self.branches.tip(&target)?.is_some() => {
                return Ok(None);
            }
            Some(target) => fetch_branch_command(remote, &target).to_string(),
            None => find_default_branch_command(remote),
        };
        let why = if self.repository.is_shallow()? {
            IncompleteCause::ShallowClone(command)
        } else {
            IncompleteCause::MissingBranch(command)
        };
        Ok(Some(Incomplete { what, why }))
    }

    /// Returns the tip of `target_branch`, or `REF` during `pre-commit run --from-ref REF`. Fails
    /// if it is unknown, missing from the clone, or possibly outdated.
    fn target_tip(&self, target_branch: Option<&str>) -> Result<BranchTip> {
        if let Some(start) = self.start_of_pre_commit_range() {
            reject_if_outdated(self.repository, start)?;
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
        if let Some(tip) = self.branches.tip(branch)? {
            reject_if_outdated(self.repository, &tip.name)?;
            return Ok(tip);
        }

        let error = self.missing_tip_error(&self.branches.with_remote(branch));
        let Some(remote) = &self.branches.remote else {
            return Err(error);
        };
        let command = fetch_branch_command(remote, branch);
        let alternative = match self.repository.environment.get("GITHUB_ACTIONS") {
            Some(_) => ", or set `fetch-depth: 0` for `actions/checkout`",
            None => "",
        };
        Err(error.help(format!("fetch it with `{command}`{alternative}")))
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

    fn missing_tip_error(&self, name: &str) -> InputError {
        let message = format!("this clone has no `{name}` to compare with");
        let help = "fetch it, or choose a different commit with `--against git:REF`";
        self.repository.revision_error(message).help(help)
    }

    fn no_default_branch_error(&self) -> InputError {
        let help = match &self.branches.remote {
            Some(remote) => format!("find it with `{}`", find_default_branch_command(remote)),
            None => "specify the branch to compare with: `--against git:BRANCH...`".to_owned(),
        };
        let message = "cannot find the default branch";
        self.repository.revision_error(message).help(help)
    }
}
