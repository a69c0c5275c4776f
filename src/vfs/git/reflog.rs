//! Tells how a commit came into a clone.
//!
//! `FETCH_HEAD` only describes the last fetch. But the reflog of a remote-tracking branch has the arguments of the
//! command that moved it, as in `fetch --tags origin +refs/heads/*:refs/remotes/origin/*: fast-forward`.

use std::time::UNIX_EPOCH;

use super::repository::Repository;
use crate::model::Result;

/// The longest time, in seconds, from a build's first fetch to its last. An older command was part of an earlier build.
const MAX_BUILD_SECONDS: u64 = 60 * 60;

/// Refs of a remote that a fetch can ask for.
#[derive(Clone, Copy)]
pub enum RemoteRefs<'a> {
    Branch(&'a str),
    Tags,
}

impl Repository {
    /// Whether a command of this build made `commit` the tip of a remote-tracking branch, and also updated `wanted`. False if
    /// no reflog shows it.
    pub fn arrived_with(&self, commit: &str, wanted: RemoteRefs<'_>) -> Result<bool> {
        let refs = self.refs()?;
        let tips = refs.below("refs/remotes/");
        // The reflog of `origin/HEAD` does not follow the branch that it points to.
        for tip in tips.filter(|tip| tip.id == commit && !tip.name.ends_with("/HEAD")) {
            let entries = self.reflog(&format!("refs/remotes/{}", tip.name))?;
            let includes_wanted = match entries.first() {
                Some(entry) => self.has_fetched(entry, wanted)? && self.is_of_this_build(entry)?,
                // `git clone` only logs `HEAD`, and nothing in a clone is older than that command.
                None => self.was_just_cloned()?,
            };
            if includes_wanted {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Whether a clone or a fetch of this build set `tracking`, such as `origin/main`, to the remote's `branch` after `commit`
    /// was made. It then has everything that the commit was based on. False if no reflog shows it.
    pub fn was_fetched_after(&self, tracking: &str, branch: &str, commit: &str) -> Result<bool> {
        let mut entries = self.reflog(&format!("refs/remotes/{tracking}"))?;
        if entries.is_empty() {
            entries.extend(self.creation()?);
        }
        let Some(fetch) = entries.first() else {
            return Ok(false);
        };
        // A runner can also fetch an old commit by its ID into `origin/main`.
        if !fetch.is_clone() && !self.has_fetched(fetch, RemoteRefs::Branch(branch))? {
            return Ok(false);
        }
        let args = [
            "log",
            "-1",
            "--no-show-signature",
            "--format=%ct",
            commit,
            "--",
        ];
        let made = self.output(&args)?.trim().parse::<u64>();
        Ok(made.is_ok_and(|made| made < fetch.time) && self.is_of_this_build(fetch)?)
    }

    /// Whether this build created the clone.
    pub fn was_just_cloned(&self) -> Result<bool> {
        let clone = self.creation()?;
        clone.map_or(Ok(false), |clone| self.is_of_this_build(&clone))
    }

    /// Returns the entry of `git clone`. Only the main working tree has it, whose `HEAD` can be a missing branch.
    fn creation(&self) -> Result<Option<ReflogEntry>> {
        let head = "main-worktree/HEAD";
        if self
            .query(&["rev-parse", "--quiet", "--verify", head])?
            .is_none()
        {
            return Ok(None);
        }
        Ok(self.reflog(head)?.into_iter().find(ReflogEntry::is_clone))
    }

    /// Every build fetches, so the last fetch dates this one. If a commit is built again a week later, its first build's
    /// `origin/main` lacks the numbers that were taken since.
    fn is_of_this_build(&self, entry: &ReflogEntry) -> Result<bool> {
        let fetch_head = self.fetch_head()?;
        let fetched = fetch_head.and_then(|(_, written)| written.duration_since(UNIX_EPOCH).ok());
        Ok(fetched.is_none_or(|fetched| {
            fetched.as_secs().saturating_sub(entry.time) <= MAX_BUILD_SECONDS
        }))
    }

    /// Returns the newest entry first.
    fn reflog(&self, name: &str) -> Result<Vec<ReflogEntry>> {
        let args = [
            "reflog",
            "show",
            "--no-show-signature",
            "--date=unix",
            "--format=%gd %gs",
        ];
        let lines = self.output(&[&args[..], &[name, "--"]].concat())?;
        Ok(lines.lines().filter_map(ReflogEntry::parse).collect())
    }

    fn has_fetched(&self, entry: &ReflogEntry, wanted: RemoteRefs<'_>) -> Result<bool> {
        if !entry.is_fetch() {
            return Ok(false);
        }
        let (command, _outcome) = entry.message.rsplit_once(": ").unwrap_or_default();
        // The number in `--depth 50` is no remote.
        let words = command
            .split(' ')
            .skip(1)
            .filter(|word| word.parse::<u32>().is_err());
        let (options, operands): (Vec<_>, Vec<_>) = words.partition(|word| word.starts_with('-'));
        let has_option = |names: [&str; 2]| options.iter().any(|option| names.contains(option));

        // Without a refspec, git takes those of the remote, and follows tags.
        let is_default = operands.len() <= 1;
        let configured = if is_default {
            let key = format!("remote.{}.fetch", operands.first().unwrap_or(&"origin"));
            self.query(&["config", "--get-all", &key])?
        } else {
            None
        };
        let configured = configured.iter().flat_map(|lines| lines.lines());
        let refspecs = operands.iter().skip(1).copied().chain(configured);
        let mut sources =
            refspecs.filter_map(|refspec| refspec.trim_start_matches('+').split(':').next());

        Ok(match wanted {
            RemoteRefs::Branch(branch) => sources.any(|source| {
                source == "refs/heads/*" || source.trim_start_matches("refs/heads/") == branch
            }),
            RemoteRefs::Tags => {
                has_option(["--tags", "-t"])
                    || (is_default && !has_option(["--no-tags", "-n"]))
                    || sources.any(|source| source == "refs/tags/*")
            }
        })
    }
}

struct ReflogEntry {
    /// In seconds since 1970.
    time: u64,
    message: String,
}

impl ReflogEntry {
    /// Parses `origin/main@{1700000000} fetch origin: fast-forward`.
    fn parse(line: &str) -> Option<Self> {
        let (_name, rest) = line.split_once("@{")?;
        let (time, message) = rest.split_once("} ")?;
        Some(Self {
            time: time.parse().ok()?,
            message: message.to_owned(),
        })
    }

    fn is_clone(&self) -> bool {
        self.message.starts_with("clone: ")
    }

    fn is_fetch(&self) -> bool {
        matches!(
            self.message.split([' ', ':']).next(),
            Some("fetch" | "pull")
        )
    }
}
