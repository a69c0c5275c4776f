//! Tells how a commit came into a clone.
//!
//! `FETCH_HEAD` only describes the last fetch. But the reflog of a remote-tracking branch has the arguments of the
//! command that moved it, as in `fetch --tags origin +refs/heads/*:refs/remotes/origin/*: fast-forward`.

use std::sync::Arc;

use super::repository::Repository;
use crate::model::Result;

/// Refs of a remote that a fetch can ask for.
#[derive(Clone, Copy)]
pub enum RemoteRefs<'a> {
    Branch(&'a str),
    Tags,
}

impl Repository {
    /// Whether the command that made `commit` the tip of a remote-tracking branch also updated `wanted`. False if no
    /// reflog shows it.
    pub fn arrived_with(&self, commit: &str, wanted: RemoteRefs<'_>) -> Result<bool> {
        let refs = self.refs()?;
        let tips = refs.below("refs/remotes/");
        // The reflog of `origin/HEAD` does not follow the branch that it points to.
        for tip in tips.filter(|tip| tip.id == commit && !tip.name.ends_with("/HEAD")) {
            let entries = self.reflog(&format!("refs/remotes/{}", tip.name))?;
            let includes_wanted = match entries.lines().next() {
                Some(entry) => self.has_fetched(entry, wanted)?,
                // `git clone` only logs `HEAD`, and nothing in a clone is older than that command.
                None => self.reflog("HEAD")?.lines().any(is_clone),
            };
            if includes_wanted {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Returns one entry per line, newest first.
    fn reflog(&self, name: &str) -> Result<Arc<str>> {
        let args = ["reflog", "show", "--no-show-signature", "--format=%gs"];
        self.output(&[&args[..], &[name, "--"]].concat())
    }

    fn has_fetched(&self, entry: &str, wanted: RemoteRefs<'_>) -> Result<bool> {
        let (command, _outcome) = entry.rsplit_once(": ").unwrap_or_default();
        let mut words = command.split(' ');
        if !matches!(words.next(), Some("fetch" | "pull")) {
            return Ok(false);
        }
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

fn is_clone(entry: &str) -> bool {
    entry.starts_with("clone: ")
}
