//! Baselines selected automatically from git.

use std::fmt;

/// A git baseline that was selected automatically rather than specified by the user.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct GitBaseline {
    /// A tag or an abbreviated commit id. `None` if there is no earlier commit.
    pub commit: Option<String>,
    /// The branch that the commit was taken from. `None` for a tag.
    pub branch: Option<String>,
    /// Why the commit was selected, such as `the previous release`.
    pub reason: String,
}

impl GitBaseline {
    /// Creates a baseline for the commit where the checked branch diverged from `branch`.
    pub(crate) fn fork_point(commit: String, branch: &str) -> Self {
        Self::on_branch(commit, branch, &format!("where this branch left {branch}"))
    }

    pub(crate) fn on_branch(commit: String, branch: &str, reason: &str) -> Self {
        Self {
            commit: Some(commit),
            branch: Some(branch.to_owned()),
            reason: reason.to_owned(),
        }
    }

    pub(crate) fn release(tag: String, reason: &str) -> Self {
        Self {
            commit: Some(tag),
            branch: None,
            reason: reason.to_owned(),
        }
    }

    pub(crate) fn nothing(reason: &str) -> Self {
        Self {
            commit: None,
            branch: None,
            reason: format!("because {reason}"),
        }
    }

    /// Returns `main (4f2a91c)` or `v1.4.0`, or `None` if there is no earlier commit.
    pub fn name(&self) -> Option<String> {
        let commit = self.commit.as_ref()?;
        match &self.branch {
            Some(branch) => Some(format!("{branch} ({commit})")),
            None => Some(commit.clone()),
        }
    }
}

/// Formats the commit and the reason: `4f2a91c, where this branch left main`.
impl fmt::Display for GitBaseline {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let commit = self.commit.as_deref().unwrap_or("nothing");
        write!(formatter, "{commit}, {}", self.reason)
    }
}
