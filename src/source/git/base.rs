//! Finds the commit to compare with if the user names none: where the branch left the default branch or the target of a pull
//! request. In CI, it is the commit before a push to that branch, or the release before a new one.
//!
//! Git decides. The variables of CI systems only name the branch, and the commit before a push.

use std::fs;
use std::path::Path;

use serde_json::Value;

use super::super::InputError;
use super::super::argument::GitArg;
use super::super::paths::relative_to_here;
use super::repository::{Repositories, Repository};
use super::revision::{commit, fetch_history, fetch_tags, main_remote, quote};
use super::sources::{files_command, is_avro, is_source};
use super::tags::{CheckedTag, Release, is_ci, variable};

/// The target branch of a pull request.
const TARGETS: [&str; 7] = [
    "GITHUB_BASE_REF",
    "CI_MERGE_REQUEST_TARGET_BRANCH_NAME",
    "CI_EXTERNAL_PULL_REQUEST_TARGET_BRANCH_NAME",
    "CHANGE_TARGET",
    "SYSTEM_PULLREQUEST_TARGETBRANCH",
    "BITBUCKET_PR_DESTINATION_BRANCH",
    "BUILDKITE_PULL_REQUEST_BASE_BRANCH",
];

/// The default branch of the repository.
const DEFAULT_BRANCHES: [&str; 2] = ["CI_DEFAULT_BRANCH", "BUILDKITE_PIPELINE_DEFAULT_BRANCH"];

/// The commit before a push, or the last one that was built successfully.
const COMMITS_BEFORE: [&str; 2] = ["CI_COMMIT_BEFORE_SHA", "GIT_PREVIOUS_SUCCESSFUL_COMMIT"];

/// Options of `git fetch` for the whole history. Unlike `--unshallow`, they work in any clone. Without the tags, a clone would look
/// complete, but lack the releases on other branches.
const ALL_COMMITS: &str = "--depth=2147483647 --tags";

/// What to check in a repository, and what to compare it with.
#[derive(Clone, Debug)]
pub struct Base {
    /// The revision to check, unless it is the work tree.
    pub proposed: Option<String>,
    /// The argument for the commit to compare with, such as `git:71aa48a`. `None` if everything is new.
    pub against: Option<String>,
    /// The commit and why it was chosen: `71aa48a, where this branch left origin/main`.
    pub description: String,
    /// For each changed submodule or symbolic link, how to check it.
    pub notes: Vec<String>,
}

impl Base {
    /// Finds the base in the repository that contains a directory. `named` is the revision to check, if the user names one.
    ///
    /// # Errors
    ///
    /// If there is no repository, if the clone lacks the commits, or if nothing says what is new.
    pub fn find(
        directory: &Path,
        named: Option<&str>,
        repositories: &Repositories,
    ) -> Result<Self, InputError> {
        let repository = Repository::open(directory, ".", repositories)?;
        if let Some(revision) = named {
            commit(
                &repository,
                &GitArg { text: &format!("git:{revision}"), revision, path: None },
                revision,
            )?;
        }
        repository.start(&files_command(None));
        let search = Search {
            repository: &repository,
            remote: remote_with_commits(&repository)?,
            event: github_event(),
        };
        // With pre-commit, a branch that is not checked out can be pushed.
        let proposed = variable("PRE_COMMIT_TO_REF");
        let (commit, description) = search.run(named.or(proposed.as_deref()), named.is_some())?;

        let notes = commit
            .as_ref()
            .map_or(Ok(Vec::new()), |commit| changed_links_and_submodules(&repository, commit))?;
        let against = commit.map(|commit| format!("git:{commit}"));
        Ok(Self { proposed, against, description, notes })
    }
}

/// The argument for all schemas in the repository that contains a directory.
///
/// # Errors
///
/// If there is no repository with a work tree.
pub fn all_schemas(directory: &Path, repositories: &Repositories) -> Result<String, InputError> {
    let repository = Repository::open(directory, ".", repositories)?;
    let Some(top) = &repository.top else {
        let help = "name the schemas to check: `protoward check git:REF:PATH --against git:REF`";
        return Err(error("a bare repository has no working tree").help(help));
    };
    Ok(relative_to_here(top).display().to_string())
}

/// Schemas in submodules belong to other repositories, and those behind symbolic links are compared where they really are. So
/// nothing is found if one of these points to something else now.
fn changed_links_and_submodules(repository: &Repository, commit: &str) -> Result<Vec<String>, InputError> {
    let args = [
        "diff",
        "--raw",
        "--no-renames",
        "--diff-filter=MT",
        "--ignore-submodules=dirty",
        "--end-of-options",
        commit,
        "--",
    ];
    // `:OLD_MODE NEW_MODE OLD_ID NEW_ID STATUS<tab>PATH`
    let changed = |line: &str| {
        let (facts, path) = line.split_once('\t')?;
        let old = facts.split(' ').nth(2)?;
        if facts.starts_with(":160000 160000 ") {
            let command = format!("protoward check --against git:{old}");
            return Some(format!(
                "submodule `{path}` changed, but its schemas are not compared: run `{command}` in it"
            ));
        }
        let link = repository
            .top
            .as_ref()
            .filter(|_| facts.split([':', ' ']).take(3).any(|mode| mode == "120000"))?
            .join(path);
        let target = repository.output(&["cat-file", "blob", old]).ok()?;
        let is_changed = link.read_link().ok().as_deref() != Some(Path::new(&*target));
        let shown = quote(&relative_to_here(&link).to_string_lossy());
        (is_changed && (is_source(path) || is_avro(path) || link.is_dir())).then(|| {
            format!(
                "the symbolic link `{path}` changed: to compare its schemas, run `protoward check {shown}`"
            )
        })
    };
    Ok(repository.output(&args)?.lines().filter_map(changed).collect())
}

/// The remote, unless nothing was ever pushed to it or fetched from it.
fn remote_with_commits(repository: &Repository) -> Result<Option<String>, InputError> {
    let is_fetched = repository.git_dir.join("FETCH_HEAD").metadata().is_ok_and(|file| file.len() > 0);
    let is_new = !is_ci()
        && !is_fetched
        && repository.output(&["for-each-ref", "--count=1", "refs/remotes"])?.is_empty()
        && !repository.is_shallow()?;
    if is_new { Ok(None) } else { main_remote(repository) }
}

/// The event that started a workflow on GitHub.
fn github_event() -> Value {
    let text = variable("GITHUB_EVENT_PATH").and_then(|path| fs::read(path).ok());
    text.and_then(|text| serde_json::from_slice(&text).ok()).unwrap_or_default()
}

struct Search<'r> {
    repository: &'r Repository,
    remote: Option<String>,
    event: Value,
}

/// The commit to compare with, unless everything is new, and a description of it.
type Choice = (Option<String>, String);

fn nothing(why: &str) -> Choice {
    (None, format!("nothing, because {why}"))
}

impl Search<'_> {
    /// `proposed` is the revision to check, unless it is the work tree. `is_named` says whether the user named it.
    fn run(&self, proposed: Option<&str>, is_named: bool) -> Result<Choice, InputError> {
        let head_name = proposed.unwrap_or("HEAD");
        let Some(head) = self.commit(head_name)? else {
            if proposed.is_some() {
                return Err(error(format!("cannot find `{head_name}`, which PRE_COMMIT_TO_REF names")));
            }
            return Ok(nothing("the repository has no commit yet"));
        };
        let is_event = |name: &str| variable("GITHUB_EVENT_NAME").is_some_and(|event| event == name);
        if is_event("pull_request_target") && variable("GITHUB_SHA").as_ref() == Some(&head) {
            let help = "check out the pull request: `ref: ${{ github.event.pull_request.head.sha }}`";
            return Err(error("this is the target branch, not the pull request").help(help));
        }
        if let Some(tag) = CheckedTag::find(self.repository, proposed.unwrap_or_default()) {
            return self.previous_release(&tag, &head);
        }
        let target = self.target()?;
        // An explicit range. For `git push`, pre-commit also sets the name of the remote branch.
        let range =
            variable("PRE_COMMIT_FROM_REF").filter(|_| variable("PRE_COMMIT_REMOTE_BRANCH").is_none());
        let from = match (range, &target, &self.remote) {
            (Some(range), ..) => range,
            (None, Some(target), Some(remote)) => format!("{remote}/{target}"),
            (None, Some(target), None) => target.clone(),
            (None, None, remote) => return Err(no_default_branch(remote.as_deref())),
        };
        // Tags and branches may have the same name.
        let branch = self.remote.as_ref().map_or("refs/heads", |_| "refs/remotes");
        let tip = self.commit(&format!("{branch}/{from}"))?;
        let Some(tip) = tip.map_or_else(|| self.commit(&from), |tip| Ok(Some(tip)))? else {
            return Err(self.missing_branch(&from, target.as_deref()));
        };
        let mut args = vec!["merge-base", "--end-of-options", &tip, &head];
        // During a merge, the files already contain the changes of the other branch.
        if proposed.is_none() && self.repository.git_dir.join("MERGE_HEAD").exists() {
            args.push("MERGE_HEAD");
        }
        let base = self.repository.output(&args)?;
        let is_shallow = self.repository.is_shallow()?;
        let Some(base) = base.lines().next().filter(|base| !is_shallow || [&*head, &*tip].contains(base))
        else {
            let message = format!("cannot find the commit where this branch left `{from}`");
            let help = if is_shallow {
                fetch_history(self.repository)?
            } else {
                "they have no commit in common: name one with `--against git:REF`".to_owned()
            };
            return Err(error(message).help(help));
        };
        let short = self.repository.short(base)?;
        if base != head {
            let description = format!("{short}, where this branch left {from}");
            return Ok((Some(short), description));
        }
        if is_named && !(is_ci() && self.commit("HEAD")?.as_ref() == Some(&head)) {
            let message =
                format!("`{from}` already contains `{head_name}`, so there is nothing to compare it with");
            return Err(error(message).help(format!("name an earlier commit: `--against git:{head_name}~1`")));
        }
        self.without_commits(short, target.as_deref(), is_event("push"))
    }

    /// Chooses the base for a tag, which is usually a release. The previous one may be on another branch.
    fn previous_release(&self, checked: &CheckedTag<'_>, head: &str) -> Result<Choice, InputError> {
        let tag = &checked.name;
        // Some projects publish each release as a commit without a parent.
        if self.is_first(head)? && self.repository.output(&["tag", "--no-contains", head])?.is_empty() {
            return Ok(nothing("this is the first commit"));
        }
        let Some(current) = Release::parse(tag) else {
            let message =
                format!("the tag `{tag}` has no version number, so the previous release is unknown");
            return Err(error(message).help("name the release to compare with: `--against git:TAG`"));
        };
        let tags = self.repository.output(&["for-each-ref", "--format=%(refname:strip=2)", "refs/tags"])?;
        // Some projects also tag v2.1.0 as `v2` and `v2.1`.
        let tagged = self.commit(&format!("refs/tags/{tag}"))?.unwrap_or_else(|| head.to_owned());
        let later = self.repository.output(&["tag", "--format=%(refname:strip=2)", "--contains", &tagged])?;
        let is_alias = |other: &str| tag.starts_with(other) && later.lines().any(|it| it == other);
        let Some(Release { tag: previous, .. }) = current.previous(tags.lines().filter(|it| !is_alias(it)))
        else {
            let fetch = fetch_tags(self.repository, self.remote.as_deref().unwrap_or("origin"))?;
            let first = if checked.is_built {
                "for the first release, use `--against git:HEAD`"
            } else {
                "the first release needs no check"
            };
            let help = format!(
                "fetch all tags with `{fetch}`; if the previous one is a pre-release or is named differently, use `--against git:TAG`; \
                 {first}"
            );
            return Err(error(format!("cannot find the release before `{tag}`")).help(help));
        };
        Ok((Some(previous.to_owned()), format!("{previous}, the previous release")))
    }

    /// Whether there is no earlier commit, not even one that a shallow clone lacks.
    fn is_first(&self, commit: &str) -> Result<bool, InputError> {
        let commit = self.repository.output(&["cat-file", "commit", commit])?;
        Ok(!commit.lines().take_while(|line| !line.is_empty()).any(|line| line.starts_with("parent ")))
    }

    /// Chooses the base if the branch has no commits of its own. The default branch never has any in CI, where it has just been
    /// pushed.
    fn without_commits(
        &self,
        head: String,
        target: Option<&str>,
        is_github_push: bool,
    ) -> Result<Choice, InputError> {
        let is_branch = variable("GITHUB_REF_TYPE").is_some_and(|kind| kind == "branch");
        let github_branch = || variable("GITHUB_REF_NAME").filter(|_| is_github_push && is_branch);
        let branch = variable("CI_COMMIT_BRANCH").or_else(github_branch);
        if !is_ci() {
            let description = format!("{head}, the last commit");
            return Ok((Some(head), description));
        }
        if branch.is_some_and(|branch| Some(&*branch) != target) {
            let description = format!("{head}, because this branch has no commit of its own");
            return Ok((Some(head), description));
        }
        let pushed = || self.event["before"].as_str().filter(|_| is_github_push).map(str::to_owned);
        let before = pushed().or_else(|| COMMITS_BEFORE.into_iter().find_map(variable));
        let Some(before) = before.filter(|commit| commit.bytes().any(|digit| digit != b'0')) else {
            if self.is_first(&head)? {
                return Ok(nothing("this is the first commit"));
            }
            let help = "if each push is one commit, use `--against git:HEAD~1`; for a release, name the previous tag";
            return Err(error("cannot find out which commits are new in this build").help(help));
        };
        if self.commit(&before)?.is_none() {
            let remote = self.remote.as_deref().unwrap_or("origin");
            let message = format!("this clone lacks {before:.12}, the commit before this push");
            let help = format!("fetch it with `git fetch --depth=1 {} {}`", quote(remote), quote(&before));
            return Err(error(message).help(help));
        }
        let short = self.repository.short(&before)?;
        let description = format!("{short}, {} before this push", target.unwrap_or("the branch"));
        Ok((Some(short), description))
    }

    /// The branch that changes are merged into, without the name of the remote.
    fn target(&self) -> Result<Option<String>, InputError> {
        let queued = self.event["merge_group"]["base_ref"].as_str();
        let reviewed = || self.event["pull_request"]["base"]["ref"].as_str().or(queued).map(str::to_owned);
        if let Some(target) = TARGETS.into_iter().find_map(variable).or_else(reviewed) {
            return Ok(Some(target.trim_start_matches("refs/heads/").to_owned()));
        }
        let prefix = self.remote.as_ref().map_or(String::new(), |remote| format!("{remote}/"));
        if !prefix.is_empty() {
            let default = self.repository.output(&["rev-parse", "--abbrev-ref", &format!("{prefix}HEAD")])?;
            if let Some(default) = default.trim().strip_prefix(&prefix).filter(|name| *name != "HEAD") {
                return Ok(Some(default.to_owned()));
            }
        }
        let on_github = || self.event["repository"]["default_branch"].as_str().map(str::to_owned);
        if let Some(default) = DEFAULT_BRANCHES.into_iter().find_map(variable).or_else(on_github) {
            return Ok(Some(default));
        }
        for name in ["main", "master"] {
            if self.commit(&format!("{prefix}{name}"))?.is_some() {
                return Ok(Some(name.to_owned()));
            }
        }
        if self.remote.is_some() {
            return Ok(None);
        }
        let branches =
            self.repository.output(&["for-each-ref", "--format=%(refname:short)", "refs/heads"])?;
        let mut branches = branches.lines();
        Ok(branches.next().filter(|_| branches.next().is_none()).map(str::to_owned))
    }

    fn commit(&self, name: &str) -> Result<Option<String>, InputError> {
        self.repository.object_id(&format!("{name}^{{commit}}"))
    }

    /// The error for a target branch that was not fetched. Clones in CI often have a single branch.
    fn missing_branch(&self, from: &str, target: Option<&str>) -> InputError {
        let missing = error(format!("this clone has no `{from}` to compare with"));
        match (&self.remote, target) {
            (Some(remote), Some(target)) if *from == format!("{remote}/{target}") => {
                let refs = format!("+refs/heads/{target}:refs/remotes/{remote}/{target}");
                let command = format!("git fetch {ALL_COMMITS} {} {}", quote(remote), quote(&refs));
                let checkout =
                    variable("GITHUB_ACTIONS").map(|_| ", or add `fetch-depth: 0` to `actions/checkout`");
                missing.help(format!("fetch it with `{command}`{}", checkout.unwrap_or_default()))
            }
            _ => missing.help("fetch it, or name another commit with `--against git:REF`"),
        }
    }
}

fn no_default_branch(remote: Option<&str>) -> InputError {
    let error = error("cannot find the default branch");
    match remote {
        Some(remote) => {
            let (refs, remote) = (quote(&format!("+refs/heads/*:refs/remotes/{remote}/*")), quote(remote));
            error.help(format!(
                "find it with `git fetch {ALL_COMMITS} {remote} {refs} && git remote set-head {remote} --auto`"
            ))
        }
        None => error.help("name the branch to compare with: `--against git:BRANCH...`"),
    }
}

fn error(message: impl Into<String>) -> InputError {
    InputError::new("no-base", ".", message)
}
