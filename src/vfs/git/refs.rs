//! Resolves names to full commit IDs.
//!
//! Git prefers a local branch or tag to a remote branch or an abbreviated ID of the same name. The
//! author of a pull request chooses the name of its branch, so we resolve such names ourselves.

use itertools::Itertools;

use super::repository::Repository;
use crate::model::Result;

/// The minimum number of hex digits for a name to be treated as a commit ID.
pub(super) const MIN_ID_LENGTH: usize = 7;

/// The number of hex digits in a full commit ID.
pub(super) const FULL_ID_LENGTH: usize = 40;

/// The characters that select an ancestor of a commit, as in `main~2` and `main^`.
pub(super) const ANCESTOR_OPERATORS: [char; 2] = ['~', '^'];

impl Repository {
    /// Resolves a revision such as `origin/main~2` to a full commit ID, if it exists.
    pub fn commit_id(&self, revision: &str) -> Result<Option<String>> {
        let name_length = revision.find(ANCESTOR_OPERATORS).unwrap_or(revision.len());
        let (name, ancestry) = revision.split_at(name_length);
        match self.disambiguate(name)? {
            Some(start) => self.object_id(&format!("{start}{ancestry}^{{commit}}")),
            None => Ok(None),
        }
    }

    /// Returns a spelling of `name` that no local branch can shadow, or `None` if it is unknown.
    fn disambiguate(&self, name: &str) -> Result<Option<String>> {
        // A reflog entry such as `origin/main@{1}` is not the name of a ref.
        if name.contains("@{") {
            return Ok(Some(name.to_owned()));
        }
        if name.starts_with("refs/") {
            return self.ref_target(name);
        }

        if is_commit_id(name) && name.len() < FULL_ID_LENGTH {
            let ids = self.output(&["rev-parse", &format!("--disambiguate={name}")])?;
            if let Ok(id) = ids.lines().exactly_one() {
                return Ok(Some(id.to_owned()));
            }
        }

        let remote_branch = name.strip_prefix("remotes/").unwrap_or(name);
        if let Some((remote, _)) = remote_branch.split_once('/') {
            if let Some(id) = self.ref_target(&format!("refs/remotes/{remote_branch}"))? {
                return Ok(Some(id));
            }
            // Debian's packaging tools create tags such as `upstream/1.2`.
            if self.output(&["remote"])?.lines().contains(&remote) {
                return self.ref_target(&format!("refs/tags/{name}"));
            }
        }
        Ok(Some(name.to_owned()))
    }

    /// Returns the object ID of the ref with exactly this full name. If it is missing,
    /// `git rev-parse` would go on to `refs/heads/refs/…`.
    pub(super) fn ref_target(&self, full_name: &str) -> Result<Option<String>> {
        let refs = self.output(&[
            "for-each-ref",
            "--format=%(objectname) %(refname)",
            full_name,
        ])?;
        let mut refs = refs.lines().filter_map(|line| line.split_once(' '));
        Ok(refs
            .find(|(_, name)| *name == full_name)
            .map(|(id, _)| id.to_owned()))
    }

    pub fn is_tag(&self, name: &str) -> Result<bool> {
        Ok(self.ref_target(&format!("refs/tags/{name}"))?.is_some())
    }
}

/// Whether `name` looks like a full or abbreviated commit ID.
pub fn is_commit_id(name: &str) -> bool {
    name.len() >= MIN_ID_LENGTH && name.bytes().all(|byte| byte.is_ascii_hexdigit())
}
