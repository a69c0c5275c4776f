//! The environment variables of all CI systems. `baseline/ci.rs` interprets them, and GitHub's events.

use CiFact::{
    CommitBefore, DefaultBranch, IsCi, MergeBase, PushedBranch, Ref, ReusesClone, Tag, TargetBranch,
};

/// What a variable holds.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum CiFact {
    /// Any value but `false` or `0`. Not all systems set `CI`, and some builds turn it off.
    IsCi,
    /// Any value. By default, the runner keeps its clone, and fetches only the commit that it builds.
    ReusesClone,
    /// The target branch of a pull request.
    TargetBranch,
    /// The commit that a pull request should be compared with.
    MergeBase,
    DefaultBranch,
    PushedBranch,
    /// The commit before a push, or the last successfully built commit.
    CommitBefore,
    /// The name of the tag being built.
    Tag,
    /// The full name of the branch or tag being built, such as `refs/tags/v1`.
    Ref,
}

/// If several variables hold the same fact, the first one wins.
pub(super) const CI_VARIABLES: &[(&str, CiFact)] = &[
    ("CI", IsCi),
    // https://docs.github.com/en/actions/reference/workflows-and-actions/variables
    ("GITHUB_ACTIONS", IsCi),
    ("GITHUB_BASE_REF", TargetBranch),
    ("GITHUB_REF", Ref),
    // https://docs.gitlab.com/ci/variables/predefined_variables/
    ("GITLAB_CI", IsCi),
    ("GITLAB_CI", ReusesClone),
    ("CI_MERGE_REQUEST_TARGET_BRANCH_NAME", TargetBranch),
    ("CI_EXTERNAL_PULL_REQUEST_TARGET_BRANCH_NAME", TargetBranch),
    // Only set for merged results.
    ("CI_MERGE_REQUEST_TARGET_BRANCH_SHA", MergeBase),
    ("CI_MERGE_REQUEST_DIFF_BASE_SHA", MergeBase),
    ("CI_DEFAULT_BRANCH", DefaultBranch),
    ("CI_COMMIT_BRANCH", PushedBranch),
    ("CI_COMMIT_BEFORE_SHA", CommitBefore),
    ("CI_COMMIT_TAG", Tag),
    // https://www.jenkins.io/doc/book/pipeline/multibranch/#additional-environment-variables
    ("JENKINS_URL", IsCi),
    ("CHANGE_TARGET", TargetBranch),
    ("GIT_PREVIOUS_SUCCESSFUL_COMMIT", CommitBefore),
    // https://learn.microsoft.com/en-us/azure/devops/pipelines/build/variables
    ("TF_BUILD", IsCi),
    ("SYSTEM_PULLREQUEST_TARGETBRANCH", TargetBranch),
    ("BUILD_SOURCEBRANCH", Ref),
    // https://support.atlassian.com/bitbucket-cloud/docs/variables-and-secrets/
    ("BITBUCKET_BUILD_NUMBER", IsCi),
    ("BITBUCKET_PR_DESTINATION_BRANCH", TargetBranch),
    ("BITBUCKET_TAG", Tag),
    // https://buildkite.com/docs/pipelines/configure/environment-variables
    ("BUILDKITE", IsCi),
    ("BUILDKITE", ReusesClone),
    ("BUILDKITE_PULL_REQUEST_BASE_BRANCH", TargetBranch),
    ("BUILDKITE_PIPELINE_DEFAULT_BRANCH", DefaultBranch),
    ("BUILDKITE_BRANCH", PushedBranch),
    ("BUILDKITE_TAG", Tag),
    // CircleCI, TeamCity and AWS CodeBuild
    ("CIRCLECI", IsCi),
    ("CIRCLE_BRANCH", PushedBranch),
    ("CIRCLE_TAG", Tag),
    ("TEAMCITY_VERSION", IsCi),
    ("CODEBUILD_BUILD_ID", IsCi),
];
