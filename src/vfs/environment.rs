//! The environment variables of a run, used to detect CI systems and git hooks.

use std::ffi::{OsStr, OsString};
use std::path::Path;
use std::sync::Arc;
use std::{fmt, fs};

use foldhash::HashMap;

use super::ci_variables::{CI_VARIABLES, CiFact};

/// The environment of a single run. The default value has no variables.
#[derive(Clone, Default)]
pub struct Environment {
    variables: Arc<HashMap<OsString, OsString>>,
}

impl Environment {
    /// Creates an environment with the given variables.
    pub fn new(variables: impl IntoIterator<Item = (OsString, OsString)>) -> Self {
        Self {
            variables: Arc::new(variables.into_iter().collect()),
        }
    }

    /// Returns a variable's value if it is set, non-empty and valid UTF-8.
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

    /// Reads the file that a variable names. Errors are ignored, because a container may inherit the variable without
    /// the file.
    pub(crate) fn read_file(&self, name: &str) -> Option<Vec<u8>> {
        fs::read(self.get(name)?).ok()
    }

    /// Returns the values of the variables in which CI systems report `fact`.
    pub(crate) fn ci_values(&self, fact: CiFact) -> impl Iterator<Item = &str> {
        CI_VARIABLES
            .iter()
            .filter(move |(_, held)| self.in_this_build(*held) == fact)
            .filter_map(|(name, _)| self.get(name))
    }

    fn in_this_build(&self, fact: CiFact) -> CiFact {
        let CiFact::TargetIf(variable) = fact else {
            return fact;
        };
        // The value is the number of a pull request, or an event. For a push, Travis CI has `false`.
        let value = self.get(variable).unwrap_or_default();
        if value.parse::<u64>().is_ok() || value.starts_with("pull_request") {
            CiFact::TargetBranch
        } else {
            CiFact::PushedBranch
        }
    }

    /// Whether the program is running in CI.
    pub fn is_ci(&self) -> bool {
        self.ci_values(CiFact::IsCi)
            .any(|value| value != "false" && value != "0")
    }

    /// Whether the program is running under the [pre-commit](https://pre-commit.com) framework, at any
    /// stage. For git's own `pre-commit` hook, see [`Self::is_commit_hook`].
    pub fn is_pre_commit(&self) -> bool {
        self.get_os("PRE_COMMIT").is_some()
    }

    /// Whether the program is running in a `git commit` or `git merge` hook. Always false in CI,
    /// where a stray variable must not disable the check. Also false if the pre-commit framework runs on a
    /// range of existing commits, as with `--to-ref`.
    pub fn is_commit_hook(&self) -> bool {
        self.get("GIT_INDEX_FILE").is_some() && !self.is_ci() && self.end_of_range().is_none()
    }

    /// Whether a hook sees a temporary index, as during `git commit -a`. Git discards that index if the
    /// commit fails.
    pub(crate) fn has_temporary_index(&self) -> bool {
        self.index_name().is_some_and(|name| name.contains(".lock"))
    }

    /// Whether a hook checks `git commit PATH`, which leaves out all other staged files.
    pub(crate) fn is_partial_commit(&self) -> bool {
        self.index_name()
            .is_some_and(|name| name.starts_with("next-index-"))
    }

    fn index_name(&self) -> Option<&str> {
        Path::new(self.get("GIT_INDEX_FILE")?).file_name()?.to_str()
    }

    /// Returns the ids in the `GITHEAD_<id>` variables, which `git merge` sets for its hooks.
    pub(super) fn merged_commits(&self) -> impl Iterator<Item = &str> {
        self.variables
            .keys()
            .filter_map(|name| name.to_str()?.strip_prefix("GITHEAD_"))
    }

    /// Returns the last commit to check, if pre-commit runs on a range of commits, as with `--to-ref`.
    pub(crate) fn end_of_range(&self) -> Option<&str> {
        self.get("PRE_COMMIT_TO_REF")
    }
}

/// Omits the environment variables from debug output, because they may contain secrets.
impl fmt::Debug for Environment {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Environment").finish_non_exhaustive()
    }
}
