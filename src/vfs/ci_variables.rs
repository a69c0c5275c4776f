//! The environment variables of the supported CI systems. `baseline/ci.rs` uses them, along with GitHub's
//! event payloads, to choose the baseline.

use CiFact::{
    CommitBefore, DefaultBranch, IsCi, MergeBase, PushedBranch, Ref, ReusesClone, Tag,
    TargetBranch, TargetIf,
};

/// What a variable holds.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum CiFact {
    /// Marks a CI run, with any value but `false` or `0`. `CI` alone is not enough, because not all systems
    /// set it, and some builds turn it off.
    IsCi,
    /// Marks a CI system whose runners, by default, keep their clone and fetch only the commit that they
    /// build. Other branches in that clone may be out of date. `baseline/reused_clone.rs` has the systems that
    /// only do so in some set-ups.
    ReusesClone,
    /// The target branch of a pull request.
    TargetBranch,
    /// The target branch if the named variable shows a pull request, and otherwise the pushed branch. A push that
    /// counted as a pull request would be compared with itself.
    TargetIf(&'static str),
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

/// If several variables hold the same branch, tag or commit fact, the first one that is set wins.
pub(super) const CI_VARIABLES: &[(&str, CiFact)] = &[
    ("CI", IsCi),
    // https://docs.github.com/en/actions/reference/workflows-and-actions/variables
    ("GITHUB_ACTIONS", IsCi),
    ("GITHUB_BASE_REF", TargetBranch),
    ("GITHUB_REF", Ref),
    // https://docs.gitlab.com/ci/variables/predefined_variables/
    ("GITLAB_CI", IsCi),
    ("CI_MERGE_REQUEST_TARGET_BRANCH_NAME", TargetBranch),
    ("CI_EXTERNAL_PULL_REQUEST_TARGET_BRANCH_NAME", TargetBranch),
    // Only set in merged results pipelines.
    ("CI_MERGE_REQUEST_TARGET_BRANCH_SHA", MergeBase),
    ("CI_MERGE_REQUEST_DIFF_BASE_SHA", MergeBase),
    ("CI_DEFAULT_BRANCH", DefaultBranch),
    ("CI_COMMIT_BRANCH", PushedBranch),
    ("CI_COMMIT_BEFORE_SHA", CommitBefore),
    ("CI_COMMIT_TAG", Tag),
    // https://www.jenkins.io/doc/book/pipeline/multibranch/#additional-environment-variables
    ("JENKINS_URL", IsCi),
    ("JENKINS_URL", ReusesClone),
    ("CHANGE_TARGET", TargetBranch),
    // Its plugins for GitHub, GitLab and Gerrit.
    ("ghprbTargetBranch", TargetBranch),
    ("gitlabTargetBranch", TargetIf("gitlabMergeRequestIid")),
    ("GERRIT_BRANCH", TargetBranch),
    ("GIT_PREVIOUS_SUCCESSFUL_COMMIT", CommitBefore),
    // https://learn.microsoft.com/en-us/azure/devops/pipelines/build/variables
    ("TF_BUILD", IsCi),
    ("SYSTEM_PULLREQUEST_TARGETBRANCH", TargetBranch),
    ("BUILD_SOURCEBRANCH", Ref),
    // https://support.atlassian.com/bitbucket-cloud/docs/variables-and-secrets/
    ("BITBUCKET_BUILD_NUMBER", IsCi),
    ("BITBUCKET_PR_DESTINATION_BRANCH", TargetBranch),
    ("BITBUCKET_BRANCH", PushedBranch),
    ("BITBUCKET_TAG", Tag),
    // https://buildkite.com/docs/pipelines/configure/environment-variables
    ("BUILDKITE", IsCi),
    ("BUILDKITE", ReusesClone),
    ("BUILDKITE_MERGE_QUEUE_BASE_BRANCH", TargetBranch),
    ("BUILDKITE_MERGE_QUEUE_BASE_COMMIT", MergeBase),
    ("BUILDKITE_PULL_REQUEST_BASE_BRANCH", TargetBranch),
    ("BUILDKITE_PIPELINE_DEFAULT_BRANCH", DefaultBranch),
    ("BUILDKITE_BRANCH", PushedBranch),
    ("BUILDKITE_TAG", Tag),
    // https://woodpecker-ci.org/docs/usage/environment. Its pushed branch and tag have GitLab's names.
    ("CI_COMMIT_TARGET_BRANCH", TargetIf("CI_PIPELINE_EVENT")),
    ("CI_REPO_DEFAULT_BRANCH", DefaultBranch),
    // https://docs.drone.io/pipeline/environment/reference/drone-target-branch
    ("DRONE_TARGET_BRANCH", TargetIf("DRONE_BUILD_EVENT")),
    ("DRONE_TAG", Tag),
    // Travis CI, Semaphore, AppVeyor, Prow, Bitrise, Cirrus CI and Codefresh
    ("TRAVIS_BRANCH", TargetIf("TRAVIS_PULL_REQUEST")),
    ("TRAVIS_TAG", Tag),
    ("SEMAPHORE_GIT_BRANCH", TargetIf("SEMAPHORE_GIT_PR_NUMBER")),
    ("SEMAPHORE_GIT_REF", Ref),
    (
        "APPVEYOR_REPO_BRANCH",
        TargetIf("APPVEYOR_PULL_REQUEST_NUMBER"),
    ),
    ("APPVEYOR_REPO_TAG_NAME", Tag),
    ("PULL_BASE_REF", TargetIf("PULL_NUMBER")),
    ("BITRISEIO_GIT_BRANCH_DEST", TargetBranch),
    ("CIRRUS_BASE_BRANCH", TargetBranch),
    ("CF_PULL_REQUEST_TARGET", TargetBranch),
    // CircleCI, TeamCity and AWS CodeBuild
    ("CIRCLECI", IsCi),
    ("CIRCLE_BRANCH", PushedBranch),
    ("CIRCLE_TAG", Tag),
    ("TEAMCITY_VERSION", IsCi),
    ("TEAMCITY_VERSION", ReusesClone),
    ("CODEBUILD_BUILD_ID", IsCi),
    ("CODEBUILD_WEBHOOK_BASE_REF", TargetBranch),
];
