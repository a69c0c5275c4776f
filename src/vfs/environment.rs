//! The environment variables, as a value. They tell where CI systems and git hooks run the program.

use std::ffi::{OsStr, OsString};
use std::fmt;
use std::sync::Arc;

use foldhash::HashMap;

use super::commands::Commands;

/// Variables that only CI systems set. Not all of them set `CI`, and some builds turn it off.
const CI: [&str; 10] = [
    "CI",
    "GITHUB_ACTIONS",
    "GITLAB_CI",
    "JENKINS_URL",
    "TF_BUILD",
    "BITBUCKET_BUILD_NUMBER",
    "BUILDKITE",
    "CIRCLECI",
    "TEAMCITY_VERSION",
    "CODEBUILD_BUILD_ID",
];

/// The surroundings of one run. The default has no variables, and remembers nothing.
#[derive(Clone, Default)]
pub struct Environment {
    variables: Arc<HashMap<OsString, OsString>>,
    commands: Option<Arc<Commands>>,
}

impl Environment {
    /// A snapshot with these variables. It and its clones also remember what git answers, so that
    /// all subjects of a run see the same commits, and git is asked once. Make a new one after a
    /// repository has changed.
    pub fn new(variables: impl IntoIterator<Item = (OsString, OsString)>) -> Self {
        Self {
            variables: Arc::new(variables.into_iter().collect()),
            commands: Some(Arc::default()),
        }
    }

    /// A variable that is not empty.
    pub fn get(&self, name: &str) -> Option<&str> {
        self.get_os(name)?
            .to_str()
            .filter(|value| !value.is_empty())
    }

    pub(crate) fn get_os(&self, name: &str) -> Option<&OsStr> {
        self.variables
            .get(OsStr::new(name))
            .map(OsString::as_os_str)
    }

    /// Whether a CI system runs the program.
    pub fn is_ci(&self) -> bool {
        CI.iter()
            .filter_map(|name| self.get(name))
            .any(|value| value != "false" && value != "0")
    }

    /// Whether pre-commit runs the program.
    pub fn is_hook(&self) -> bool {
        self.get_os("PRE_COMMIT").is_some()
    }

    /// Whether git runs the program in a hook of `git commit` or `git merge`. Never true in CI,
    /// where a stray variable must not turn the check off.
    pub fn is_commit_hook(&self) -> bool {
        self.get("GIT_INDEX_FILE").is_some() && !self.is_ci()
    }

    /// Returns the ids in the `GITHEAD_<id>` variables, which `git merge` sets for its hooks.
    pub(super) fn merged_commits(&self) -> impl Iterator<Item = &str> {
        self.variables
            .keys()
            .filter_map(|name| name.to_str()?.strip_prefix("GITHEAD_"))
    }

    pub(crate) fn commands(&self) -> Arc<Commands> {
        self.commands.clone().unwrap_or_default()
    }
}

/// Leaves out the variables, which may contain secrets.
impl fmt::Debug for Environment {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Environment").finish_non_exhaustive()
    }
}
