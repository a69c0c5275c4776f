//! Resolves names to full commit IDs.
//!
//! Git prefers a local branch or tag to a remote branch or an abbreviated ID of the same name. The
//! author of a pull request chooses the name of its branch. If that name were `origin/main`, git would
//! resolve the baseline to the pull request itself, and every check would pass. So this module resolves
//! such names itself.

use std::sync::Arc;

use itertools::Itertools;
use memchr::memmem;

use super::repository::Repository;
use crate::model::Result;

/// The minimum number of hex digits for a name to be treated as a commit ID.
pub(super) const MIN_ID_LENGTH: usize = 7;

/// The number of hex digits in a full SHA-1 commit ID. SHA-256 IDs are longer.
pub(super) const FULL_ID_LENGTH: usize = 40;

/// The characters that select an ancestor of a commit, as in `main~2` and `main^`.
pub(super) const ANCESTOR_OPERATORS: [char; 2] = ['~', '^'];

/// The output of `git show-ref --dereference`.
#[derive(Default)]
pub struct Refs(Arc<str>);

/// A branch or tag, and the commit that it points to.
pub struct Ref<'r> {
    pub name: &'r str,
    pub id: &'r str,
}

impl Refs {
    /// Returns the refs in a namespace such as `refs/tags/`, without that prefix.
    pub fn below<'r>(&'r self, prefix: &'r str) -> impl Iterator<Item = Ref<'r>> {
        self.iter().filter_map(move |Ref { name, id }| {
            Some(Ref {
                name: name.strip_prefix(prefix)?,
                id,
            })
        })
    }

    fn target(&self, full_name: &str) -> Option<&str> {
        // Each subject looks up some refs among thousands, and a search of the text is much faster than splitting it.
        let id_before = |ending: String| {
            let end = memmem::find(self.0.as_bytes(), ending.as_bytes())?;
            self.0[..end].rsplit('\n').next()
        };
        if full_name.contains(['\n', '^']) {
            return None;
        }
        let peeled = id_before(format!(" {full_name}^{{}}\n"));
        peeled.or_else(|| id_before(format!(" {full_name}\n")))
    }

    fn iter(&self) -> impl Iterator<Item = Ref<'_>> {
        // An annotated tag has a second line with its commit: `71aa48a… refs/tags/v1^{}`. Reading
        // backwards makes `dedup_by` keep that line instead of the one with the tag object.
        let lines = self.0.lines().rev().filter_map(|line| line.split_once(' '));
        let refs = lines.map(|(id, name)| Ref {
            name: name.trim_end_matches("^{}"),
            id,
        });
        refs.dedup_by(|one, other| one.name == other.name)
    }
}

impl Repository {
    /// Resolves a revision such as `origin/main~2` to a full commit ID, if it exists.
    pub fn commit_id(&self, revision: &str) -> Result<Option<String>> {
        if let Some(id) = self.listed_commit(revision)? {
            return Ok(Some(id));
        }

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
            return Ok(self.ref_target(name)?.map(|_| name.to_owned()));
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
            // The name starts with a remote, but that remote has no such branch. Never fall back to a
            // local branch, but accept a tag: Debian's packaging tools create tags such as
            // `upstream/1.2`.
            if self.output(&["remote"])?.lines().contains(&remote) {
                return self.ref_target(&format!("refs/tags/{name}"));
            }
        }
        Ok(Some(name.to_owned()))
    }

    /// Looks up `HEAD`, or the full ID of a commit that some ref points to, in the cached list of refs.
    /// This saves a process for the most common revisions.
    fn listed_commit(&self, revision: &str) -> Result<Option<String>> {
        if revision == "HEAD" {
            return self.ref_target(revision);
        }
        let refs = self.refs()?;
        let is_listed = refs.iter().any(|listed| listed.id == revision);
        Ok(is_listed.then(|| revision.to_owned()))
    }

    /// Returns the commit ID of the ref with exactly this full name.
    ///
    /// `git rev-parse` is not strict enough: if `refs/tags/v1` is missing, it accepts a branch with
    /// that name, `refs/heads/refs/tags/v1`.
    pub fn ref_target(&self, full_name: &str) -> Result<Option<String>> {
        Ok(self.refs()?.target(full_name).map(str::to_owned))
    }

    /// Lists `HEAD` and all refs. One listing serves the whole run, so all subjects see the same commits.
    pub fn refs(&self) -> Result<Refs> {
        let args = ["show-ref", "--head", "--dereference"];
        // Skipping a broken ref could select another default branch or release.
        let help = "repair or delete the broken ref; `git fsck` lists them all";
        if self
            .query(&args)
            .map_err(|error| error.help(help))?
            .is_none()
        {
            return Ok(Refs::default());
        }
        self.output(&args).map(Refs)
    }

    /// Whether the current branch has no commits yet. Fails if `HEAD` is corrupt.
    pub fn is_unborn(&self) -> Result<bool> {
        if self.commit_id("HEAD")?.is_some() {
            return Ok(false);
        }
        // A corrupt `HEAD` does not resolve either, but it makes this command fail.
        let branch = self.output(&["symbolic-ref", "HEAD"])?;
        Ok(!branch.is_empty())
    }

    /// Whether `name` is a local or remote branch.
    pub fn is_branch(&self, name: &str) -> Result<bool> {
        let refs = self.refs()?;
        let mut branches = refs.below("refs/heads/").chain(refs.below("refs/remotes/"));
        Ok(branches.any(|branch| branch.name == name))
    }

    pub fn is_tag(&self, name: &str) -> Result<bool> {
        Ok(self.ref_target(&format!("refs/tags/{name}"))?.is_some())
    }
}

/// Whether `name` looks like a full or abbreviated commit ID.
pub fn is_commit_id(name: &str) -> bool {
    name.len() >= MIN_ID_LENGTH && name.bytes().all(|byte| byte.is_ascii_hexdigit())
}
