//! What CI systems say about a build. They only name branches, tags and commits: git decides what these mean.

use std::fs;

use serde_json::Value;

use crate::source::environment::Environment;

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

/// The tag that is built: a variable, and what its value has before the name.
const TAGS: [(&str, &str); 6] = [
    ("GITHUB_REF", "refs/tags/"),
    ("CI_COMMIT_TAG", ""),
    ("BUILD_SOURCEBRANCH", "refs/tags/"),
    ("BITBUCKET_TAG", ""),
    ("BUILDKITE_TAG", ""),
    ("CIRCLE_TAG", ""),
];

/// The tag that is built.
pub(super) fn built_tag(environment: &Environment) -> Option<&str> {
    // Other scripts use `TAG_NAME`, too.
    let in_jenkins = environment
        .get("TAG_NAME")
        .filter(|tag| Some(*tag) == environment.get("BRANCH_NAME"));
    TAGS.iter()
        .find_map(|(name, start)| environment.get(name)?.strip_prefix(start))
        .or(in_jenkins)
}

/// A build of a branch. Outside of CI, nothing is known about it.
pub(super) struct Build {
    /// The branch that a pull request or a merge queue merges into.
    pub(super) target: Option<String>,
    pub(super) default_branch: Option<String>,
    /// The branch that was pushed.
    pub(super) branch: Option<String>,
    /// The commit before a push, or the last one that was built successfully. A new branch has none.
    pub(super) commit_before: Option<String>,
    /// The target of the pull request, if that is what the CI system checks out by default.
    pub(super) wrong_checkout: Option<String>,
}

impl Build {
    pub(super) fn new(environment: &Environment) -> Self {
        // The event that started a workflow on GitHub. A container may have its path, but not the file.
        let text = environment
            .get("GITHUB_EVENT_PATH")
            .and_then(|path| fs::read(path).ok());
        let event: Value = text
            .and_then(|text| serde_json::from_slice(&text).ok())
            .unwrap_or_default();
        let in_event = |pointer: &str| Some(event.pointer(pointer)?.as_str()?.to_owned());
        let first = |names: &[&str]| {
            names
                .iter()
                .find_map(|name| environment.get(name))
                .map(str::to_owned)
        };
        let is_event = |name: &str| environment.get("GITHUB_EVENT_NAME") == Some(name);

        let target = first(&TARGETS)
            .or(in_event("/pull_request/base/ref"))
            .or(in_event("/merge_group/base_ref"));
        let default_branch = first(&["CI_DEFAULT_BRANCH", "BUILDKITE_PIPELINE_DEFAULT_BRANCH"]);
        let pushes_branch =
            is_event("push") && environment.get("GITHUB_REF_TYPE") == Some("branch");
        let before = in_event("/before").filter(|_| is_event("push"));
        let before = before.or(first(&[
            "CI_COMMIT_BEFORE_SHA",
            "GIT_PREVIOUS_SUCCESSFUL_COMMIT",
        ]));
        Self {
            target: target.map(|name| name.trim_start_matches("refs/heads/").to_owned()),
            default_branch: default_branch.or(in_event("/repository/default_branch")),
            branch: first(&["CI_COMMIT_BRANCH"])
                .or(first(&["GITHUB_REF_NAME"]).filter(|_| pushes_branch)),
            commit_before: before.filter(|commit| commit.bytes().any(|digit| digit != b'0')),
            wrong_checkout: first(&["GITHUB_SHA"]).filter(|_| is_event("pull_request_target")),
        }
    }
}
