//! Errors for commits that a clone lacks, with the `git fetch` command that gets them. Clones in CI often have a single branch,
//! no tags and little history.

use std::rc::Rc;

use super::repository::{REFETCH, Repository};
use super::snapshot::Snapshot;
use crate::model::{ErrorKind, InputError, Result};
use crate::wording;

/// Options of `git fetch` for the whole history. Unlike `--unshallow`, they work in any clone. Without the tags, a clone would look
/// complete, but lack the releases on other branches.
const ALL_COMMITS: &str = "--depth=2147483647 --tags";

impl Repository {
    /// `origin`, or else the first remote.
    pub(super) fn main_remote(&self) -> Result<Option<String>> {
        let remotes = self.output(&["remote"])?;
        let origin = remotes.lines().find(|remote| *remote == "origin");
        Ok(origin.or_else(|| remotes.lines().next()).map(str::to_owned))
    }

    /// The command that fetches refs. In a shallow clone it fetches one commit, unless earlier ones are needed too.
    pub(super) fn fetch_command(&self, refs: &str, needs_history: bool) -> Result<String> {
        let depth = if needs_history {
            "--unshallow "
        } else {
            "--depth=1 "
        };
        let depth = if self.is_shallow()? { depth } else { "" };
        Ok(format!("git fetch {depth}{} {refs}", self.quoted_remote()?))
    }

    fn quoted_remote(&self) -> Result<String> {
        Ok(quote(self.main_remote()?.as_deref().unwrap_or("origin")))
    }

    /// The help for a tag that cannot be found.
    pub(super) fn find_tags(&self) -> Result<String> {
        let fetch = format!(
            "fetch all tags with `{}`",
            self.fetch_command("'refs/tags/*:refs/tags/*'", false)?
        );
        Ok(if self.main_remote()?.is_some() {
            fetch
        } else {
            "list the tags with `git tag`".to_owned()
        })
    }

    /// The error for a commit that cannot be found.
    pub(super) fn no_revision(&self, message: impl Into<String>) -> InputError {
        InputError::new(ErrorKind::NoRevision, &self.origin(), message)
    }

    /// Like [`Self::no_revision`], for a commit that a shallow clone may have cut off.
    pub(super) fn no_history(&self, message: String) -> Result<InputError> {
        let command = format!("git fetch --unshallow --tags {}", self.quoted_remote()?);
        let help = self
            .is_shallow()?
            .then(|| format!("this clone is shallow: fetch the history with `{command}`"));
        Ok(InputError {
            help,
            ..self.no_revision(message)
        })
    }

    /// The id of a commit that the user named. `needs_history` says whether its ancestors are needed, too.
    pub(super) fn require_commit(&self, revision: &str, needs_history: bool) -> Result<String> {
        self.commit(revision)?
            .map_or_else(|| Err(self.unknown(revision, needs_history)?), Ok)
    }

    /// The files of a commit that the user named. `name` is what messages call it.
    pub(super) fn snapshot(self: &Rc<Self>, name: &str, commit: &str) -> Result<Snapshot> {
        if let Some(tree) = self.object_id(&format!("{commit}^{{tree}}"))? {
            return Ok(Snapshot::of_tree(self, name, &tree));
        }
        self.require_commit(commit, false)?;
        Err(self
            .no_revision(format!("this clone lacks the files of `{name}`"))
            .help(REFETCH))
    }

    fn unknown(&self, revision: &str, needs_history: bool) -> Result<InputError> {
        let message = format!("unknown revision `{}`", wording::cut(revision));
        let Some(remote) = self.main_remote()?.filter(|_| !revision.starts_with('-')) else {
            return Ok(self.no_revision(message));
        };
        // `main` in `main~2`
        let name = revision.split(['~', '^']).next().unwrap_or_default();
        let name = name.strip_prefix("refs/remotes/").unwrap_or(name);
        // `HEAD` in `HEAD~99` exists, and so may the commit of an abbreviated id, which cannot be fetched.
        let lacks_history = if is_id(name) {
            name.len() < 40
        } else {
            self.object_id(name)?.is_some()
        };
        if lacks_history {
            return self.no_history(message);
        }
        let fetch =
            |refs: &str| self.fetch_command(refs, needs_history || revision.contains(['~', '^']));
        let help = if self.object_id(&format!("{remote}/{name}"))?.is_some() {
            format!("did you mean `{remote}/{name}`?")
        } else if is_id(name) {
            format!("fetch it with `{}`", fetch(name)?)
        } else if let Some(branch) = name.strip_prefix(&format!("{remote}/")) {
            format!(
                "fetch it with `{}`",
                fetch(&quote(&format!("{branch}:refs/remotes/{name}")))?
            )
        } else {
            let [branch, tag] = [
                quote(&format!("{name}:{name}")),
                format!("tag {}", quote(name)),
            ];
            format!(
                "fetch the branch with `{}`, or the tag with `{}`",
                fetch(&branch)?,
                fetch(&tag)?
            )
        };
        Ok(self.no_revision(message).help(help))
    }
}

/// The command that fetches a branch with its history. `*` fetches all.
pub(super) fn fetch_branch(remote: &str, branch: &str) -> String {
    let refs = format!("+refs/heads/{branch}:refs/remotes/{remote}/{branch}");
    format!("git fetch {ALL_COMMITS} {} {}", quote(remote), quote(&refs))
}

/// Whether a revision is the id of a commit, or its abbreviation.
pub(super) fn is_id(name: &str) -> bool {
    name.len() >= 7 && name.bytes().all(|byte| byte.is_ascii_hexdigit())
}

/// Quotes an argument for a shell.
pub(super) fn quote(argument: &str) -> String {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "_./:@%+=,-".contains(c);
    let quoted = || format!("'{}'", argument.replace('\'', r"'\''"));
    if argument.chars().all(is_plain) {
        argument.to_owned()
    } else {
        quoted()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shell_arguments() {
        for (argument, expected) in [
            (
                "main:refs/remotes/origin/main",
                "main:refs/remotes/origin/main",
            ),
            ("refs/tags/*", "'refs/tags/*'"),
            ("a'b;c", r"'a'\''b;c'"),
        ] {
            assert_eq!(quote(argument), expected);
        }
    }
}
