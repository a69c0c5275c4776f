//! Finds the commit to compare with if the user names none: where the branch left the default branch or the target of a pull
//! request. In CI, it is the commit before a push to that branch, or the release before a new one.

use itertools::Itertools;

use super::ci::Build;
use super::fetch::{fetch_branch, quote};
use super::release::Release;
use super::repository::Repository;
use super::tags::CheckedTag;
use crate::model::{InputError, Result};
use crate::source::disk;

/// What the proposed schemas are compared with.
#[derive(Debug)]
pub struct ComparisonBase {
    /// A tag, or the start of an id. `None` if everything is new.
    pub commit: Option<String>,
    /// The commit and why it was chosen: `71aa48a, where this branch left origin/main`.
    pub description: String,
}

/// Where the proposed schemas are.
#[derive(Clone, Copy)]
pub enum CheckedRevision<'a> {
    /// In the work tree or the index, on top of `HEAD`.
    WorkTree,
    /// In a commit that the user named.
    Named(&'a str),
    /// In the commit that pre-commit is about to push.
    Pushed(&'a str),
}

impl ComparisonBase {
    /// Finds the base of a commit, or else of the work tree.
    pub fn find(repository: &Repository, checked: CheckedRevision<'_>) -> Result<Self> {
        let is_named = matches!(checked, CheckedRevision::Named(_));
        let checked = match checked {
            CheckedRevision::WorkTree => None,
            CheckedRevision::Named(name) | CheckedRevision::Pushed(name) => Some(name),
        };
        repository.prefetch();
        if checked.is_none() && repository.commit("HEAD")?.is_none() && repository.is_unborn()? {
            return Ok(Self::nothing("the repository has no commit yet"));
        }
        let head = repository.require_commit(checked.unwrap_or("HEAD"), false)?;
        let build = Build::new(&repository.environment);
        if build.wrong_checkout.as_ref() == Some(&head) {
            let help =
                "check out the pull request: `ref: ${{ github.event.pull_request.head.sha }}`";
            return Err(repository
                .no_revision("this is the target branch, not the pull request")
                .help(help));
        }
        if let Some(tag) = CheckedTag::find(repository, checked.unwrap_or("HEAD"))? {
            return previous_release(repository, &tag.name, &head);
        }
        Branch {
            remote: remote_with_commits(repository)?,
            repository,
            build,
            head,
        }
        .base(checked, is_named)
    }

    fn at(commit: &str, why: &str) -> Self {
        Self {
            commit: Some(commit.to_owned()),
            description: format!("{commit}, {why}"),
        }
    }

    fn nothing(why: &str) -> Self {
        Self {
            commit: None,
            description: format!("nothing, because {why}"),
        }
    }
}

/// The base of a tag, which is usually a release. The previous one may be on another branch.
fn previous_release(repository: &Repository, tag: &str, head: &str) -> Result<ComparisonBase> {
    // Some projects publish each release as a commit without a parent.
    if is_first(repository, head)?
        && repository
            .output(&["tag", "--no-contains", head])?
            .is_empty()
    {
        return Ok(ComparisonBase::nothing("this is the first commit"));
    }
    let Some(current) = Release::parse(tag) else {
        let message =
            format!("the tag `{tag}` has no version number, so the previous release is unknown");
        return Err(repository
            .no_revision(message)
            .help("name it: `--against git:TAG`"));
    };
    let tags = repository.output(&["for-each-ref", "--format=%(refname:strip=2)", "refs/tags"])?;
    // Some projects also tag v2.1.0 as `v2` and `v2.1`.
    let tagged = repository
        .commit(&format!("refs/tags/{tag}"))?
        .unwrap_or_else(|| head.to_owned());
    let later =
        repository.output(&["tag", "--format=%(refname:strip=2)", "--contains", &tagged])?;
    let is_alias = |other: &str| tag.starts_with(other) && later.lines().any(|it| it == other);
    if let Some(previous) = current.previous(tags.lines().filter(|it| !is_alias(it))) {
        return Ok(ComparisonBase::at(previous.tag, "the previous release"));
    }
    let name_it =
        "or name it with `--against git:TAG`; for the first release, use `--against git:HEAD`";
    let help = format!("{}, {name_it}", repository.find_tags()?);
    Err(repository
        .no_revision(format!("cannot find the release before `{tag}`"))
        .help(help))
}

/// Whether there is no earlier commit, not even one that a shallow clone lacks.
fn is_first(repository: &Repository, commit: &str) -> Result<bool> {
    let commit = repository.output(&["cat-file", "commit", commit])?;
    Ok(!commit
        .lines()
        .take_while(|line| !line.is_empty())
        .any(|line| line.starts_with("parent ")))
}

/// The remote, unless nothing was ever pushed to it or fetched from it.
fn remote_with_commits(repository: &Repository) -> Result<Option<String>> {
    let is_fetched = repository
        .git_dir
        .join("FETCH_HEAD")
        .metadata()
        .is_ok_and(|file| file.len() > 0);
    let is_new = !repository.environment.is_ci()
        && !is_fetched
        && repository
            .output(&["for-each-ref", "--count=1", "refs/remotes"])?
            .is_empty()
        && !repository.is_shallow()?;
    if is_new {
        Ok(None)
    } else {
        repository.main_remote()
    }
}

/// The branch that is checked.
struct Branch<'r> {
    repository: &'r Repository,
    remote: Option<String>,
    build: Build,
    /// The id of its last commit.
    head: String,
}

impl Branch<'_> {
    fn base(&self, checked: Option<&str>, is_named: bool) -> Result<ComparisonBase> {
        let Self {
            repository, head, ..
        } = self;
        let target = self.target()?;
        let (from, tip) = self.tip(target.as_deref())?;
        let mut args = vec!["merge-base", "--end-of-options", &tip, head];
        // During a merge, the files already contain the changes of the other branch.
        if checked.is_none() && disk::exists(&repository.git_dir.join("MERGE_HEAD"))? {
            args.push("MERGE_HEAD");
        }
        // A shallow clone may lack a later common commit.
        let is_shallow = repository.is_shallow()?;
        let base = repository
            .query(&args)?
            .filter(|base| !is_shallow || [head, &tip].contains(&base));
        let Some(base) = base else {
            return Err(
                repository.no_history(format!("cannot find where this branch left `{from}`"))?
            );
        };
        if base != *head {
            return Ok(ComparisonBase::at(
                &repository.short(&base)?,
                &format!("where this branch left {from}"),
            ));
        }
        if let Some(name) = checked.filter(|_| is_named)
            && !(repository.environment.is_ci()
                && repository.commit("HEAD")?.as_ref() == Some(head))
        {
            let help = format!("compare it with an earlier commit: `--against git:{name}~1`");
            return Err(repository
                .no_revision(format!("`{from}` already contains `{name}`"))
                .help(help));
        }
        self.without_commits(target.as_deref())
    }

    /// The base if the branch has no commits of its own. The default branch never has any in CI, where it has just been pushed.
    fn without_commits(&self, target: Option<&str>) -> Result<ComparisonBase> {
        let Self {
            repository,
            head,
            build,
            ..
        } = self;
        if !repository.environment.is_ci() {
            return Ok(ComparisonBase::at(
                &repository.short(head)?,
                "the last commit",
            ));
        }
        if build
            .branch
            .as_deref()
            .is_some_and(|branch| Some(branch) != target)
        {
            return Ok(ComparisonBase::at(
                &repository.short(head)?,
                "because this branch has no commit of its own",
            ));
        }
        let Some(before) = &build.commit_before else {
            if is_first(repository, head)? {
                return Ok(ComparisonBase::nothing("this is the first commit"));
            }
            let help = "if each push is one commit, use `--against git:HEAD~1`; for a release, name the previous tag";
            return Err(repository
                .no_revision("cannot tell which commits are new in this build")
                .help(help));
        };
        if repository.commit(before)?.is_none() {
            let message = format!("this clone lacks {before:.12}, the commit before this push");
            let help = format!(
                "fetch it with `{}`",
                repository.fetch_command(&quote(before), false)?
            );
            return Err(repository.no_revision(message).help(help));
        }
        let why = format!("{} before this push", target.unwrap_or("the branch"));
        Ok(ComparisonBase::at(&repository.short(before)?, &why))
    }

    /// The branch that changes are merged into, without the name of the remote.
    fn target(&self) -> Result<Option<String>> {
        if self.build.target.is_some() {
            return Ok(self.build.target.clone());
        }
        if let Some(remote) = &self.remote {
            let prefix = format!("refs/remotes/{remote}/");
            let args = [
                "rev-parse",
                "--verify",
                "--quiet",
                "--symbolic-full-name",
                &format!("{prefix}HEAD"),
            ];
            let default = self.repository.query(&args)?.unwrap_or_default();
            if let Some(default) = default.strip_prefix(&prefix).filter(|name| *name != "HEAD") {
                return Ok(Some(default.to_owned()));
            }
        }
        if self.build.default_branch.is_some() {
            return Ok(self.build.default_branch.clone());
        }
        for name in ["main", "master"] {
            if self.repository.commit(&self.on_remote(name))?.is_some() {
                return Ok(Some(name.to_owned()));
            }
        }
        if self.remote.is_some() {
            return Ok(None);
        }
        let branches =
            self.repository
                .output(&["for-each-ref", "--format=%(refname:short)", "refs/heads"])?;
        Ok(branches.lines().exactly_one().ok().map(str::to_owned))
    }

    /// The name and the id of the commit that this branch will be merged with.
    fn tip(&self, target: Option<&str>) -> Result<(String, String)> {
        let Self {
            repository, remote, ..
        } = self;
        let environment = &repository.environment;
        // An explicit range. For `git push`, pre-commit also sets the name of the remote branch.
        let is_push = environment.get("PRE_COMMIT_REMOTE_BRANCH").is_some();
        let range = environment.get("PRE_COMMIT_FROM_REF").filter(|_| !is_push);
        let from = range
            .map(str::to_owned)
            .or(target.map(|target| self.on_remote(target)));
        let from = from.ok_or_else(|| self.no_default_branch())?;
        // Tags and branches may have the same name.
        let branches = if remote.is_some() {
            "refs/remotes"
        } else {
            "refs/heads"
        };
        for name in [format!("{branches}/{from}"), from.clone()] {
            if let Some(tip) = repository.commit(&name)? {
                return Ok((from, tip));
            }
        }
        let help = match (remote, target, range) {
            (Some(remote), Some(target), None) => {
                format!("fetch it with `{}`", fetch_branch(remote, target))
            }
            _ => "fetch it, or name another commit with `--against git:REF`".to_owned(),
        };
        Err(repository
            .no_revision(format!("this clone has no `{from}` to compare with"))
            .help(help))
    }

    fn on_remote(&self, branch: &str) -> String {
        self.remote
            .as_ref()
            .map_or_else(|| branch.to_owned(), |remote| format!("{remote}/{branch}"))
    }

    fn no_default_branch(&self) -> InputError {
        let find = |it: &str| {
            format!(
                "find it with `{} && git remote set-head {} --auto`",
                fetch_branch(it, "*"),
                quote(it)
            )
        };
        let name = "name the branch to compare with: `--against git:BRANCH...`";
        let help = self.remote.as_deref().map_or(name.into(), find);
        self.repository
            .no_revision("cannot find the default branch")
            .help(help)
    }
}
