//! How an old snapshot differs from the proposed files.
//!
//! `new` is the snapshot of the proposed files, or `None` for the work tree.

use std::path::PathBuf;

use foldhash::HashSet;
use itertools::Itertools;

use super::objects::EntryKind;
use super::snapshot::Snapshot;
use crate::model::{OldNew, Result};

/// A path that may differ. Git also lists files that were only touched.
pub struct ChangedPath {
    pub path: String,
    /// What is there. `None` if nothing is.
    pub kinds: OldNew<Option<EntryKind>>,
    /// The ids of the objects or, for a submodule, of its commits. In the work tree, the new one may be all zeros.
    pub ids: OldNew<String>,
}

impl ChangedPath {
    /// Decodes what `--raw --no-renames -z` prints: `:MODE MODE ID ID STATUS`, and then the path.
    pub(super) fn parse(facts: &str, path: &str) -> Option<Self> {
        let [old_mode, new_mode, old, new, _] = facts
            .trim_start()
            .strip_prefix(':')?
            .split(' ')
            .collect_array()?;
        let kind = |mode: &str| (mode != "000000").then(|| EntryKind::from_mode(mode.as_bytes()));
        let kinds = OldNew {
            old: kind(old_mode),
            new: kind(new_mode),
        };
        Some(Self {
            path: path.to_owned(),
            kinds,
            ids: OldNew { old, new }.map(str::to_owned),
        })
    }

    /// Whether it is a link or a submodule, or was one.
    pub fn involves_link_or_submodule(&self) -> bool {
        [self.kinds.old, self.kinds.new]
            .into_iter()
            .flatten()
            .any(|kind| kind != EntryKind::File)
    }
}

impl Snapshot {
    /// The files that may differ, including those on disk that `git diff` does not look at.
    pub fn changed_in(&self, new: Option<&Self>) -> Result<HashSet<String>> {
        let mut changed: HashSet<String> = self.diff(new)?.into_iter().map(|it| it.path).collect();
        if new.is_none() {
            changed.extend(self.repository.files(None)?.unwatched().map(str::to_owned));
        }
        Ok(changed)
    }

    /// Starts listing these files and those of the work tree, which [`Self::diff`] needs.
    pub fn prefetch(&self) {
        self.repository
            .start(&self.repository.files_command(Some(self)));
        self.repository.prefetch();
    }

    /// What `git diff` lists.
    pub fn diff(&self, new: Option<&Self>) -> Result<Vec<ChangedPath>> {
        // Git prints nothing until it has compared everything, so only a listing shows in time that there are billions of files.
        for snapshot in std::iter::once(self).chain(new) {
            self.repository.files(Some(snapshot))?;
        }
        let mut args = vec![
            "diff",
            "--raw",
            "--no-abbrev",
            "--no-renames",
            "--ignore-submodules=untracked",
            "-z",
        ];
        args.extend(self.tree());
        if let Some(new) = new {
            args.extend(new.tree());
            args.extend((self.is_index() || new.is_index()).then_some("--cached"));
        }
        args.push("--");
        let output = self.repository.output(&args)?;
        Ok(output
            .split('\0')
            .tuples()
            .filter_map(|(facts, path)| ChangedPath::parse(facts, path))
            .collect())
    }

    /// The old and the new path of each renamed file. In the work tree, git only knows staged renames.
    pub(super) fn renames(&self, new: Option<&Self>) -> Result<Vec<[PathBuf; 2]>> {
        let Some(old) = self.tree() else {
            return Ok(Vec::new());
        };
        let new = new.and_then(Self::tree).unwrap_or("--cached");
        let args = [
            "diff",
            "--find-renames",
            "--diff-filter=R",
            "--name-status",
            "-z",
            old,
            new,
        ];
        let output = self.repository.output(&args)?;
        // `RSIMILARITY NUL OLD NUL NEW NUL`
        Ok(output
            .split('\0')
            .tuples()
            .map(|(_, from, to)| [from.into(), to.into()])
            .collect())
    }
}
