//! Reads build metadata from CI systems.
//!
//! `ci_variables` lists their environment variables. This module only extracts branch, tag and commit
//! names, without checking that they exist in the clone.

use serde_json::Value;

use crate::model::Result;
use crate::vfs::{CiFact, Environment, Repository, is_commit_id};

/// Returns the tag being built, if any.
pub(super) fn built_tag(environment: &Environment) -> Option<&str> {
    let mut tags = environment
        .ci_values(CiFact::Ref)
        .filter_map(|name| name.strip_prefix("refs/tags/"))
        .chain(environment.ci_values(CiFact::Tag));
    if let Some(tag) = tags.next() {
        return Some(tag);
    }

    // Jenkins sets both variables to the tag. `TAG_NAME` alone is unreliable because other scripts
    // also use it.
    let tag = environment.get("TAG_NAME")?;
    if environment.get("BRANCH_NAME") != Some(tag) {
        return None;
    }
    Some(tag)
}

/// CI metadata for the build of a push or a pull request. Outside CI, nothing is set.
pub(super) struct CiBuild {
    /// The branch that a pull request or a merge queue merges into.
    pub(super) target_branch: Option<String>,
    pub(super) default_branch: Option<String>,
    pub(super) pushed_branch: Option<String>,
    /// The commit before a push, or the last successfully built commit. `None` for a new branch.
    pub(super) commit_before: Option<String>,
    /// The commit that GitLab compares a merge request with, or the base of an entry in a merge queue.
    merge_base: Option<String>,
    /// GitHub's merge of a pull request, whose first parent is on the target branch.
    merge_commit: Option<String>,
    /// Whether CI checks out the target branch by default, as GitHub does for `pull_request_target`.
    pub(super) checks_out_target: bool,
    /// The tip of that branch, if CI reports it.
    checked_out_target_commit: Option<String>,
}

impl CiBuild {
    pub(super) fn new(environment: &Environment) -> Self {
        let context = CiContext::read(environment);
        Self {
            target_branch: context.target_branch().map(str::to_owned),
            default_branch: context.default_branch().map(str::to_owned),
            pushed_branch: context.pushed_branch().map(str::to_owned),
            commit_before: context.commit_before().map(str::to_owned),
            merge_base: context.merge_base().map(str::to_owned),
            merge_commit: context.merge_commit().map(str::to_owned),
            checks_out_target: context.is_github_event("pull_request_target"),
            checked_out_target_commit: context.checked_out_target_commit().map(str::to_owned),
        }
    }

    /// Returns the ID of the base that CI names for `head`, the commit that it builds. The clone may lack that base.
    pub(super) fn named_base(&self, repository: &Repository, head: &str) -> Result<Option<String>> {
        let named = if self.merge_commit.as_deref() == Some(head) {
            repository.first_parent(head)?
        } else {
            self.merge_base.clone()
        };
        Ok(named.filter(|id| is_commit_id(id)))
    }

    /// Whether `commit` is the tip of the target branch, which CI checked out instead of the pull
    /// request.
    pub(super) fn is_target_instead_of_pull_request(&self, commit: &str) -> bool {
        self.checked_out_target_commit.as_deref() == Some(commit)
    }
}

/// The sources of CI build metadata.
struct CiContext<'e> {
    environment: &'e Environment,
    /// The GitHub event payload, or `null`.
    github_event: Value,
}

impl<'e> CiContext<'e> {
    fn read(environment: &'e Environment) -> Self {
        Self {
            environment,
            github_event: read_github_event(environment).unwrap_or(Value::Null),
        }
    }

    fn target_branch(&self) -> Option<&str> {
        let branch = self
            .variable(CiFact::TargetBranch)
            .or_else(|| self.event_field("/pull_request/base/ref"))
            .or_else(|| self.event_field("/merge_group/base_ref"))
            .or_else(|| self.target_of_queue())?;
        Some(branch.trim_start_matches("refs/heads/"))
    }

    /// Other CI systems see an entry of GitHub's merge queue as a push to `gh-readonly-queue/TARGET/pr-7-SHA`.
    fn target_of_queue(&self) -> Option<&str> {
        let others = ["BRANCH_NAME", "BUILD_SOURCEBRANCH"].map(|name| self.environment.get(name));
        let mut branches = self
            .variable(CiFact::PushedBranch)
            .into_iter()
            .chain(others.into_iter().flatten());
        branches.find_map(|branch| {
            let entry = branch
                .trim_start_matches("refs/heads/")
                .strip_prefix("gh-readonly-queue/")?;
            Some(entry.rsplit_once('/')?.0)
        })
    }

    fn default_branch(&self) -> Option<&str> {
        self.variable(CiFact::DefaultBranch)
            .or_else(|| self.event_field("/repository/default_branch"))
    }

    fn pushed_branch(&self) -> Option<&str> {
        if let Some(branch) = self.variable(CiFact::PushedBranch) {
            return Some(branch);
        }

        let is_branch = self.environment.get("GITHUB_REF_TYPE") == Some("branch");
        if self.is_github_event("push") && is_branch {
            return self.environment.get("GITHUB_REF_NAME");
        }

        // Jenkins also puts a tag or `PR-7` there, and other scripts use the same name.
        if self.environment.get("JENKINS_URL").is_some()
            && self.target_branch().is_none()
            && built_tag(self.environment).is_none()
        {
            return self.environment.get("BRANCH_NAME");
        }
        self.environment
            .get("BUILD_SOURCEBRANCH")?
            .strip_prefix("refs/heads/")
    }

    fn commit_before(&self) -> Option<&str> {
        let commit = match self.event_field("/before") {
            Some(commit) if self.is_github_event("push") => commit,
            _ => self.variable(CiFact::CommitBefore)?,
        };

        // For a new branch, the id is all zeros.
        if commit.bytes().all(|digit| digit == b'0') {
            return None;
        }
        Some(commit)
    }

    fn merge_base(&self) -> Option<&str> {
        self.variable(CiFact::MergeBase)
            .or_else(|| self.event_field("/merge_group/base_sha"))
    }

    fn merge_commit(&self) -> Option<&str> {
        let name = self.environment.get("GITHUB_REF")?;
        let is_merge = name.starts_with("refs/pull/") && name.ends_with("/merge");
        if !is_merge {
            return None;
        }
        self.environment.get("GITHUB_SHA")
    }

    fn checked_out_target_commit(&self) -> Option<&str> {
        if !self.is_github_event("pull_request_target") {
            return None;
        }
        self.environment.get("GITHUB_SHA")
    }

    fn variable(&self, fact: CiFact) -> Option<&str> {
        self.environment.ci_values(fact).next()
    }

    /// Looks up a string in the GitHub event payload by JSON pointer.
    fn event_field(&self, pointer: &str) -> Option<&str> {
        self.github_event.pointer(pointer)?.as_str()
    }

    fn is_github_event(&self, name: &str) -> bool {
        self.environment.get("GITHUB_EVENT_NAME") == Some(name)
    }
}

fn read_github_event(environment: &Environment) -> Option<Value> {
    let json = environment.read_file("GITHUB_EVENT_PATH")?;
    serde_json::from_slice(&json).ok()
}
