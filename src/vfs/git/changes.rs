//! Diffs an old snapshot against the proposed files.

use std::collections::BTreeSet;
use std::path::PathBuf;

use foldhash::HashSet;
use itertools::Itertools;

use super::listing::Listing;
use super::objects::EntryKind;
use super::repository::Repository;
use super::snapshot::Snapshot;
use crate::model::{OldNew, Result};

/// The mode that git prints for a path that does not exist on one side.
const ABSENT_MODE: &str = "000000";

/// A path that git lists as changed. A working tree file can be listed even if only its
/// modification time changed.
#[derive(Clone, Debug)]
pub struct ChangedPath {
    pub path: String,
    /// The entry kind on each side, or `None` if the path is absent.
    pub kinds: OldNew<Option<EntryKind>>,
    /// Object IDs, or commit IDs for a submodule. In the working tree, the new ID can be all zeros.
    pub ids: OldNew<String>,
}

impl ChangedPath {
    /// Parses a record of `--raw --no-renames -z` output. Returns `None` if `details` is malformed.
    pub(super) fn parse(details: &str, path: &str) -> Option<Self> {
        // `:100644 100644 8ab686e… 5716ca5… M`. In a log, a newline may come first.
        let details = details.trim_start().strip_prefix(':')?;
        let [old_mode, new_mode, old_id, new_id, _status] = details.split(' ').collect_array()?;

        Some(Self {
            path: path.to_owned(),
            kinds: OldNew {
                old: kind_if_present(old_mode),
                new: kind_if_present(new_mode),
            },
            ids: OldNew {
                old: old_id.to_owned(),
                new: new_id.to_owned(),
            },
        })
    }

    pub fn was_submodule(&self) -> bool {
        self.kinds.old == Some(EntryKind::Submodule)
    }

    pub fn is_submodule(&self) -> bool {
        self.kinds.new == Some(EntryKind::Submodule)
    }

    /// Whether either side is a symlink or submodule.
    pub fn involves_symlink_or_submodule(&self) -> bool {
        let is_special = |kind| !matches!(kind, None | Some(EntryKind::File));
        is_special(self.kinds.old) || is_special(self.kinds.new)
    }
}

/// Compares the listings of two commits.
fn changes_between(listings: OldNew<&Listing>) -> Vec<ChangedPath> {
    let OldNew { old, new } = listings.map(Listing::entries_of_commit);
    let mut changes = Vec::new();
    for entries in old.merge_join_by(new, |old, new| old.path.cmp(new.path)) {
        let (old, new) = entries.left_and_right();
        if old != new
            && let Some(present) = new.or(old)
        {
            let entries = OldNew { old, new };
            let absent_id = || "0".repeat(present.id.len());
            changes.push(ChangedPath {
                path: present.path.to_owned(),
                kinds: entries.map(|entry| kind_if_present(entry?.mode)),
                ids: entries.map(|entry| entry.map_or_else(absent_id, |entry| entry.id.to_owned())),
            });
        }
    }
    changes
}

fn kind_if_present(mode: &str) -> Option<EntryKind> {
    if mode == ABSENT_MODE {
        return None;
    }
    Some(EntryKind::from_mode(mode.as_bytes()))
}

/// A rename detected by git. Both paths are relative to the repository root.
pub struct RenamedFile {
    pub from: PathBuf,
    pub to: PathBuf,
}

impl Snapshot {
    /// Lists the paths that differ between this snapshot and `new` (the working tree if `None`).
    pub fn diff(&self, new: Option<&Self>) -> Result<Vec<ChangedPath>> {
        // An audit compares hundreds of commits, and starting git takes longer than this.
        if let Some(new) = new
            && !self.is_index()
            && !new.is_index()
        {
            let listings = [&self.all_files()?, &new.all_files()?];
            return Ok(changes_between(listings.into()));
        }

        // A malicious tree can contain billions of files, and `git diff` prints nothing until it
        // has compared them all. Listing the files first hits the limit early.
        for snapshot in [self].into_iter().chain(new) {
            snapshot.schemas_and_links()?;
        }

        let mut args: Vec<&str> = Vec::from_iter(self.root_tree().map(AsRef::as_ref));
        if let Some(new) = new {
            args.extend(new.root_tree().map(AsRef::<str>::as_ref));
            // The index has no tree id. `--cached` makes it one side of the comparison.
            if self.is_index() || new.is_index() {
                args.push("--cached");
            }
            // `--cached` treats the index as the new side, so swap the sides if it is the old one.
            if self.is_index() {
                args.push("-R");
            }
        }
        self.repository.raw_diff(&args)
    }

    /// Returns the files with one of the `suffixes` that were renamed between this snapshot and `new`.
    ///
    /// If `new` is `None` (the working tree), only staged renames are found. If this snapshot is
    /// the index, the result is empty.
    pub fn renames(
        &self,
        new: Option<&Self>,
        suffixes: &BTreeSet<String>,
    ) -> Result<Vec<RenamedFile>> {
        let Some(old_tree) = self.root_tree() else {
            return Ok(Vec::new());
        };
        let new_tree_or_index = new.and_then(Self::root_tree).map_or("--cached", |id| id);

        let patterns = suffixes
            .iter()
            .map(|suffix| format!(":(icase)*{suffix}"))
            .collect_vec();
        let mut args = vec![
            "--no-literal-pathspecs",
            "diff",
            "--find-renames",
            // Only list renames, so that each record has two paths.
            "--diff-filter=R",
            "--name-status",
            "-z",
            old_tree,
            new_tree_or_index,
            "--",
        ];
        args.extend(patterns.iter().map(String::as_str));
        let output = self.repository.output(&args)?;

        // `R097\0old/order.proto\0new/order.proto\0`, where 97 is the similarity in percent.
        let mut renames = Vec::new();
        for (_status, from, to) in output.split('\0').tuples() {
            renames.push(RenamedFile {
                from: from.into(),
                to: to.into(),
            });
        }
        Ok(renames)
    }
}

impl Repository {
    /// Returns the staged changes.
    ///
    /// During a merge, this includes the differences from the commits being merged. A conflict that is
    /// resolved with `--ours` leaves the file equal to `HEAD`, but undoes the changes of the merged branch.
    pub fn staged_changes(&self) -> Result<Vec<ChangedPath>> {
        let mut changes = self.staged_since(None)?;
        for commit in self.commits_being_merged()? {
            changes.extend(self.staged_since(Some(&commit))?);
        }
        Ok(changes)
    }

    /// Compares the index with `commit`, or with `HEAD` if it is `None`. Unlike an explicit `HEAD`,
    /// `None` also works before the first commit.
    fn staged_since(&self, commit: Option<&str>) -> Result<Vec<ChangedPath>> {
        self.raw_diff(&std::iter::once("--cached").chain(commit).collect_vec())
    }

    /// Returns the modified and untracked files, excluding ignored files and those with merge conflicts.
    pub fn unstaged_files(&self) -> Result<Vec<String>> {
        let output = self.output(&[
            "ls-files",
            "-z",
            "--modified",
            "--others",
            "--exclude-standard",
        ])?;
        let unmerged = self.output(&["ls-files", "-z", "--unmerged"])?;
        let unmerged: HashSet<_> = unmerged
            .split('\0')
            .filter_map(|entry| Some(entry.split_once('\t')?.1))
            .collect();

        let files = output
            .split_terminator('\0')
            .filter(|file| !unmerged.contains(file));
        Ok(files.map(str::to_owned).collect())
    }

    /// Runs `git diff` with the arguments that select its two sides.
    fn raw_diff(&self, sides: &[&str]) -> Result<Vec<ChangedPath>> {
        let mut args = vec![
            "diff",
            // Print modes and full IDs instead of a patch.
            "--raw",
            "--no-abbrev",
            // Report renames as a deletion plus an addition, so that each record has one path.
            "--no-renames",
            // Don't treat a submodule as changed just because it has untracked files.
            "--ignore-submodules=untracked",
            "-z",
        ];
        args.extend(sides);
        args.push("--");
        let output = self.output(&args)?;

        // `:100644 100644 8ab686e… 5716ca5… M\0shop/order.proto\0`
        let records = output.split('\0').tuples();
        Ok(records
            .filter_map(|(details, path)| ChangedPath::parse(details, path))
            .collect())
    }
}
