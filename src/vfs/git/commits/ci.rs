//! Finds out what a CI system says about the current build.
//!
//! Each system has its own environment variables for that. This file only collects the names of
//! branches, tags and commits from them. Whether the clone has those is for git to say.

use std::fs;

use serde_json::Value;

use crate::vfs::environment::Environment;

/// The variables that name the target branch of a pull request.
const TARGET_VARIABLES: [&str; 7] = [
    "GITHUB_BASE_REF",
    "CI_MERGE_REQUEST_TARGET_BRANCH_NAME",
    "CI_EXTERNAL_PULL_REQUEST_TARGET_BRANCH_NAME",
    "CHANGE_TARGET",
    "SYSTEM_PULLREQUEST_TARGETBRANCH",
    "BITBUCKET_PR_DESTINATION_BRANCH",
    "BUILDKITE_PULL_REQUEST_BASE_BRANCH",
];

/// The variables that name the default branch of the repository.
const DEFAULT_BRANCH_VARIABLES: [&str; 2] =
    ["CI_DEFAULT_BRANCH", "BUILDKITE_PIPELINE_DEFAULT_BRANCH"];

/// The variables that name the commit before a push, or the last one that was built successfully.
const COMMIT_BEFORE_VARIABLES: [&str; 2] =
    ["CI_COMMIT_BEFORE_SHA", "GIT_PREVIOUS_SUCCESSFUL_COMMIT"];

/// The variables that name the tag that is built, each with the prefix before the tag's name.
const TAG_VARIABLES: [(&str, &str); 6] = [
    ("GITHUB_REF", "refs/tags/"),
    ("CI_COMMIT_TAG", ""),
    ("BUILD_SOURCEBRANCH", "refs/tags/"),
    ("BITBUCKET_TAG", ""),
    ("BUILDKITE_TAG", ""),
    ("CIRCLE_TAG", ""),
];

/// Returns the name of the tag that is built, if this is the build of a tag.
pub(super) fn built_tag(environment: &Environment) -> Option<&str> {
    for (variable, prefix) in TAG_VARIABLES {
        if let Some(value) = environment.get(variable)
            && let Some(tag) = value.strip_prefix(prefix)
        {
            return Some(tag);
        }
    }

    // Jenkins sets both of these to the tag. `TAG_NAME` is not enough, as other scripts use it too.
    let tag = environment.get("TAG_NAME")?;
    if environment.get("BRANCH_NAME") != Some(tag) {
        return None;
    }
    Some(tag)
}

/// What a CI system says about the build of a branch. Outside of CI, all fields are `None`.
pub(super) struct CiBuild {
    /// The branch that a pull request or a merge queue merges into.
    pub(super) target_branch: Option<String>,
    pub(super) default_branch: Option<String>,
    pub(super) pushed_branch: Option<String>,
    /// The commit before a push, or the last one that was built successfully. A new branch has
    /// none.
    pub(super) commit_before: Option<String>,
    /// The last commit of the target branch, if the CI system checks it out by default. GitHub does
    /// that for the event `pull_request_target`.
    checked_out_target_commit: Option<String>,
}

impl CiBuild {
    /// Collects what the environment says about the build.
    pub(super) fn new(environment: &Environment) -> Self {
        let context = CiContext::read(environment);
        Self {
            target_branch: context.target_branch().map(str::to_owned),
            default_branch: context.default_branch().map(str::to_owned),
            pushed_branch: context.pushed_branch().map(str::to_owned),
            commit_before: context.commit_before().map(str::to_owned),
            checked_out_target_commit: context.checked_out_target_commit().map(str::to_owned),
        }
    }

    /// Whether `commit` is the target branch, which the CI system checks out in place of the pull
    /// request unless the workflow says otherwise.
    pub(super) fn is_target_instead_of_pull_request(&self, commit: &str) -> bool {
        self.checked_out_target_commit.as_deref() == Some(commit)
    }
}

/// The places in which CI systems describe a build.
struct CiContext<'e> {
    environment: &'e Environment,
    /// The event that started a workflow on GitHub, or else `null`.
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
            .first_variable(&TARGET_VARIABLES)
            .or_else(|| self.event_field("/pull_request/base/ref"))
            .or_else(|| self.event_field("/merge_group/base_ref"))?;
        Some(branch.trim_start_matches("refs/heads/"))
    }

    fn default_branch(&self) -> Option<&str> {
        self.first_variable(&DEFAULT_BRANCH_VARIABLES)
            .or_else(|| self.event_field("/repository/default_branch"))
    }

    fn pushed_branch(&self) -> Option<&str> {
        if let Some(branch) = self.environment.get("CI_COMMIT_BRANCH") {
            return Some(branch);
        }

        let is_branch = self.environment.get("GITHUB_REF_TYPE") == Some("branch");
        if self.is_github_event("push") && is_branch {
            return self.environment.get("GITHUB_REF_NAME");
        }
        None
    }

    fn commit_before(&self) -> Option<&str> {
        let commit = match self.event_field("/before") {
            Some(commit) if self.is_github_event("push") => commit,
            _ => self.first_variable(&COMMIT_BEFORE_VARIABLES)?,
        };

        // For a new branch, the id is all zeros.
        if commit.bytes().all(|digit| digit == b'0') {
            return None;
        }
        Some(commit)
    }

    fn checked_out_target_commit(&self) -> Option<&str> {
        if !self.is_github_event("pull_request_target") {
            return None;
        }
        self.environment.get("GITHUB_SHA")
    }

    /// Returns the value of the first of these variables that is set.
    fn first_variable(&self, names: &[&str]) -> Option<&str> {
        names.iter().find_map(|name| self.environment.get(name))
    }

    /// Returns the string at a JSON pointer in GitHub's event.
    fn event_field(&self, pointer: &str) -> Option<&str> {
        self.github_event.pointer(pointer)?.as_str()
    }

    fn is_github_event(&self, name: &str) -> bool {
        self.environment.get("GITHUB_EVENT_NAME") == Some(name)
    }
}

/// Reads the event that started a workflow on GitHub. It is no error if that fails: a container may
/// have the path, but not the file.
fn read_github_event(environment: &Environment) -> Option<Value> {
    let path = environment.get("GITHUB_EVENT_PATH")?;
    let json = fs::read(path).ok()?;
    serde_json::from_slice(&json).ok()
}
