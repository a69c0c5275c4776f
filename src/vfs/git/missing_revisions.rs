//! Turns revisions into snapshots. For a missing commit, suggests the `git fetch` command to get it.
//!
//! CI clones often have a single branch, no tags and little history. The fetch commands in this module
//! are only displayed, never run.

use std::fmt::Display;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{SystemTime, UNIX_EPOCH};

use itertools::Itertools;

use super::refs::{ANCESTOR_OPERATORS, FULL_ID_LENGTH, MIN_ID_LENGTH, is_commit_id};
use super::repository::Repository;
use super::snapshot::Snapshot;
use crate::model::{ErrorKind, Incomplete, IncompleteCause, InputError, MissingData, Result};
use crate::shell::CommandLine;
use crate::vfs::disk;
use crate::vfs::max_size::MaxSize;
use crate::wording;

/// The `git fetch` options that fetch all tags.
///
/// Without `--tags`, an unshallowed clone would look complete but lack the releases on other branches.
/// Without `--force`, the fetch fails if a tag such as `nightly` has moved.
const ALL_TAGS: [&str; 2] = ["--tags", "--force"];

/// How much history to fetch for a commit missing from a shallow clone.
#[derive(Clone, Copy)]
pub enum FetchDepth {
    OneCommit,
    /// The commit and all its ancestors.
    WholeHistory,
}

/// What the latest `git fetch` received, or found to be up to date.
#[derive(Default)]
pub struct LastFetch {
    /// The full IDs of the fetched branch tips and commits. Tags are excluded, because git also fetches
    /// tags that were not requested.
    pub commits: Vec<String>,
    /// The names of the tags.
    pub tags: Vec<String>,
}

impl Repository {
    /// Returns the newest `FETCH_HEAD` of the clone, and when it was written. Each working tree has its own, although
    /// all of them share the refs that a fetch updates: <https://git-scm.com/docs/gitrepository-layout>.
    pub(super) fn fetch_head(&self) -> Result<Option<(PathBuf, SystemTime)>> {
        let link = fs::read_to_string(self.git_dir.join("commondir")).unwrap_or_default();
        let shared = self.git_dir.join(link.trim_end());
        let linked = disk::list(&shared.join("worktrees")).unwrap_or_default();
        let linked = linked.into_iter().map(|child| child.path);

        let mut files = Vec::new();
        // Among equally new files, the last one wins.
        for directory in linked.chain([shared, self.git_dir.clone()]) {
            let file = directory.join("FETCH_HEAD");
            if let Some(metadata) = disk::symlink_metadata(&file)? {
                files.push((file, metadata.modified().unwrap_or(UNIX_EPOCH)));
            }
        }
        Ok(files.into_iter().max_by_key(|(_, written)| *written))
    }

    /// Reads `FETCH_HEAD`, which is described in <https://git-scm.com/docs/git-fetch>. Returns `None`
    /// if the clone has never fetched.
    pub fn last_fetch(&self) -> Result<Option<LastFetch>> {
        let Some((file, _)) = self.fetch_head()? else {
            return Ok(None);
        };

        let mut fetch = LastFetch::default();
        let bytes = disk::read(&file, MaxSize::default())?;
        for line in String::from_utf8_lossy(&bytes).lines() {
            let Some((id, _is_for_merge, source)) = line.splitn(3, '\t').collect_tuple() else {
                continue;
            };
            // The source of a tag is `tag 'v1.0' of URL`.
            if let Some(rest) = source.strip_prefix("tag '")
                && let Some((name, _url)) = rest.split_once("' of ")
            {
                fetch.tags.push(name.to_owned());
            } else {
                fetch.commits.push(id.to_owned());
            }
        }
        Ok(Some(fetch))
    }

    /// Returns the snapshot of `commit`. If it is missing, the error explains how to fetch it.
    pub fn snapshot(self: &Arc<Self>, commit: &str) -> Result<Snapshot> {
        if is_commit_id(commit) && commit.len() >= FULL_ID_LENGTH {
            return self.snapshot_named(&self.abbreviate(commit)?, commit);
        }
        self.snapshot_named(commit, commit)
    }

    /// Like [`Self::snapshot`], but uses `name` in diagnostics.
    pub fn snapshot_named(self: &Arc<Self>, name: &str, commit: &str) -> Result<Snapshot> {
        self.snapshot_of_id(name, &self.require_commit(commit, FetchDepth::OneCommit)?)
    }

    /// Like [`Self::snapshot_named`], for a commit that is already resolved.
    pub fn snapshot_of_id(self: &Arc<Self>, name: &str, id: &str) -> Result<Snapshot> {
        Ok(Snapshot::of_commit(self, name, id, &self.tree_of(id)?))
    }

    /// Resolves a user-supplied revision to a commit ID. On failure, suggests fetching it to
    /// `depth`.
    pub fn require_commit(&self, revision: &str, depth: FetchDepth) -> Result<String> {
        match self.commit_id(revision)? {
            Some(id) => Ok(id),
            None => Err(self.unknown_revision_error(revision, depth)?),
        }
    }

    /// Whether `revision` starts from a known commit, or from a name that is likely to exist on the
    /// remote.
    ///
    /// This tells revisions from paths on the command line. `main~2` is recognized even if a CI clone
    /// lacks `main`, so that the error explains how to fetch the branch instead of reporting a missing
    /// file.
    pub fn is_plausible_revision(&self, revision: &str) -> Result<bool> {
        let name = starting_name(revision);
        // A short number such as `2024` can match a commit ID by accident.
        let is_known = if name.len() < MIN_ID_LENGTH && name.parse::<u32>().is_ok() {
            self.is_tag(name)? || self.object_id(&format!("refs/heads/{name}"))?.is_some()
        } else {
            self.object_id(name)?.is_some()
        };

        if !is_known && let Some(remote) = self.main_remote()? {
            // CI clones often lack the target branch, such as `main` or `origin/release`. A tag such as
            // `v1.2` is only likely to be missing from a shallow clone.
            let is_usual_branch = ["main", "master", "develop", "trunk"].contains(&name)
                || Path::new(name).starts_with(&remote);
            let is_usual_tag = is_named_like_release(name) && self.is_shallow()?;
            return Ok(is_usual_branch
                || is_usual_tag
                || self.object_id(&format!("{remote}/{name}"))?.is_some());
        }
        Ok(is_known)
    }

    /// Builds the error for a commit that cannot be found.
    pub fn revision_error(&self, message: impl Into<String>) -> InputError {
        InputError::new(ErrorKind::NoRevision, &self.origin(), message)
    }

    /// Like [`Self::revision_error`], but in a shallow clone, suggests fetching the whole history.
    pub fn missing_history_error(&self, message: String) -> Result<InputError> {
        let mut error = self.revision_error(message);
        if self.is_shallow()? {
            let command = self.fetch_tags_command(Some("--unshallow"))?;
            error.help = Some(format!(
                "this clone is shallow: fetch the history with `{command}`"
            ));
        }
        Ok(error)
    }

    /// Returns a diagnostic that `what` may be missing if this is a shallow clone.
    pub fn incomplete_if_shallow(&self, what: MissingData) -> Result<Option<Incomplete>> {
        if !self.is_shallow()? {
            return Ok(None);
        }
        let command = self.fetch_tags_command(Some("--unshallow"))?;
        let why = IncompleteCause::ShallowClone(command.to_string());
        Ok(Some(Incomplete { what, why }))
    }

    /// Returns a diagnostic that `what` is missing if this is a partial clone. In any other clone,
    /// missing data is an error. The help fetches all schemas, and the `file` that could not be read.
    pub fn incomplete_if_partial(
        &self,
        what: MissingData,
        file: Option<&str>,
    ) -> Result<Option<Incomplete>> {
        let why = self
            .fetch_schemas_command(file)?
            .map(IncompleteCause::PartialClone);
        Ok(why.map(|why| Incomplete { what, why }))
    }

    /// Builds the error for an unknown revision, including fetch instructions.
    fn unknown_revision_error(&self, revision: &str, depth: FetchDepth) -> Result<InputError> {
        let message = format!("unknown revision `{}`", wording::cut(revision));
        let name = starting_name(revision);
        let question = self.similar_branch(name)?.map(did_you_mean);
        let Some(remote) = self.main_remote()? else {
            return Ok(InputError {
                help: question,
                ..self.revision_error(message)
            });
        };
        // Don't suggest a command in which git would parse the name as an option. For `origin/-x`, the
        // command would name the branch `-x`.
        if name.starts_with('-') || name.starts_with(&format!("{remote}/-")) {
            return Ok(self.revision_error(message));
        }

        let lacks_history = if is_commit_id(name) {
            // An abbreviated id cannot be fetched, but its commit may be in the missing history.
            name.len() < FULL_ID_LENGTH
        } else {
            // If `HEAD~99` is unknown but `HEAD` exists, the history is too short.
            self.commit_id(name)?.is_some()
        };
        if lacks_history {
            return self.missing_history_error(message);
        }

        let depth = if revision.contains(ANCESTOR_OPERATORS) {
            FetchDepth::WholeHistory
        } else {
            depth
        };
        let remote_branch = format!("{remote}/{name}");
        if self.object_id(&remote_branch)?.is_some() {
            return Ok(self
                .revision_error(message)
                .help(did_you_mean(remote_branch)));
        }

        // A similar name proves no typo: a clone with `release-1` may just lack `release-2`.
        let mut help = self.missing_name_help(name, &remote, depth)?;
        if let Some(question) = question {
            help = format!("{question} If not, {help}");
        }
        Ok(self.revision_error(message).help(help))
    }

    /// Returns the branch that the unknown `name` may be a mistake for: `origin/main` for `origin/mian` or
    /// `origin/master`. Only the last part may differ, or a long prefix would make all branches look similar.
    fn similar_branch(&self, name: &str) -> Result<Option<String>> {
        const DEFAULT_NAMES: [&str; 2] = ["main", "master"];

        if self.object_id(name)?.is_some() {
            return Ok(None);
        }
        let (prefix, wanted) = name.split_at(name.rfind('/').map_or(0, |slash| slash + 1));
        let refs = self.refs()?;
        let branches = refs.below("refs/heads/").chain(refs.below("refs/remotes/"));
        let mut siblings = branches
            .filter_map(|branch| branch.name.strip_prefix(prefix))
            .filter(|sibling| !sibling.contains('/') && ![wanted, "HEAD"].contains(sibling));

        let similar = if DEFAULT_NAMES.contains(&wanted) {
            siblings.find(|sibling| DEFAULT_NAMES.contains(sibling))
        } else {
            wording::nearest(wanted, siblings)
        };
        Ok(similar.map(|similar| format!("{prefix}{similar}")))
    }

    /// Returns help text for fetching a missing branch, tag or commit from `remote`.
    fn missing_name_help(&self, name: &str, remote: &str, depth: FetchDepth) -> Result<String> {
        if is_commit_id(name) {
            let command = self.fetch_command(&[name], depth)?;
            return Ok(format!("fetch it with `{command}`"));
        }

        // Use explicit destination refs. In a single-branch clone, a plain `git fetch origin main`
        // only updates `FETCH_HEAD`.
        if let Some(branch) = name.strip_prefix(&format!("{remote}/")) {
            let refspec = format!("{branch}:refs/remotes/{name}");
            let command = self.fetch_command(&[refspec], depth)?;
            return Ok(format!("fetch it with `{command}`"));
        }

        let fetch_branch = self.fetch_command(&[format!("{name}:{name}")], depth)?;
        let fetch_tag = self.fetch_command(&["tag", name], depth)?;
        // Given a tag, the command for a branch fails, or creates a branch of that name.
        if is_named_like_release(name) {
            return Ok(format!(
                "fetch the tag with `{fetch_tag}`, or the branch with `{fetch_branch}`"
            ));
        }
        Ok(format!(
            "fetch the branch with `{fetch_branch}`, or the tag with `{fetch_tag}`"
        ))
    }

    /// Returns help text for fetching all tags, and `branch` with them.
    pub fn missing_tag_help(&self, depth: FetchDepth, branch: Option<&str>) -> Result<String> {
        let Some(remote) = self.main_remote()? else {
            return Ok("list the tags with `git tag`".to_owned());
        };
        let mut refs = vec!["+refs/tags/*:refs/tags/*".to_owned()];
        refs.extend(branch.map(|branch| branch_refspec(&remote, branch)));
        let command = self.fetch_command(&refs, depth)?;
        Ok(format!("fetch all tags with `{command}`"))
    }

    /// Returns a command that fetches `refs`. `depth` only applies to shallow clones.
    pub fn fetch_command(&self, refs: &[impl Display], depth: FetchDepth) -> Result<CommandLine> {
        let option = match depth {
            FetchDepth::OneCommit => "--depth=1",
            FetchDepth::WholeHistory => "--unshallow",
        };
        let command = CommandLine::git(["fetch"]).with(self.is_shallow()?.then_some(option));
        Ok(command.with([self.suggested_remote()?]).with(refs))
    }

    /// Returns a command that fetches the usual branches, and all tags.
    pub fn fetch_tags_command(&self, option: Option<&str>) -> Result<CommandLine> {
        let command = CommandLine::git(["fetch"]).with(option).with(ALL_TAGS);
        Ok(command.with([self.suggested_remote()?]))
    }

    /// Returns `origin` if it exists, or else the first remote.
    pub fn main_remote(&self) -> Result<Option<String>> {
        let remotes = self.output(&["remote"])?;
        if remotes.lines().any(|remote| remote == "origin") {
            return Ok(Some("origin".to_owned()));
        }
        Ok(remotes.lines().next().map(str::to_owned))
    }

    /// Returns the remote to use in suggested commands.
    pub fn suggested_remote(&self) -> Result<String> {
        Ok(self.main_remote()?.unwrap_or_else(|| "origin".to_owned()))
    }
}

/// Returns a command that fetches `branch` with its history. Pass `*` for all branches.
pub fn fetch_branch_command(remote: &str, branch: &str) -> CommandLine {
    // Git treats this depth as infinite. Unlike `--unshallow`, it is also accepted in a complete clone.
    CommandLine::git(["fetch", "--depth=2147483647"])
        .with(ALL_TAGS)
        .with([remote, &branch_refspec(remote, branch)])
}

/// Returns the refspec that updates the remote-tracking branch, even in a single-branch clone.
fn branch_refspec(remote: &str, branch: &str) -> String {
    format!("+refs/heads/{branch}:refs/remotes/{remote}/{branch}")
}

fn is_named_like_release(name: &str) -> bool {
    name.starts_with('v') && name.contains('.')
}

fn did_you_mean(branch: String) -> String {
    format!("did you mean `{}`?", CommandLine::argument(branch))
}

/// Returns the name that a revision starts from: `origin/main` for `refs/remotes/origin/main~2`.
fn starting_name(revision: &str) -> &str {
    let name = match revision.split_once(ANCESTOR_OPERATORS) {
        Some((name, _)) => name,
        None => revision,
    };
    name.strip_prefix("refs/remotes/").unwrap_or(name)
}
