//! How an old snapshot differs from the proposed files.
//!
//! `new` is the snapshot of the proposed files, or `None` for the work tree.

use std::path::{Path, PathBuf};

use foldhash::HashSet;

use super::fetch::quote;
use super::listing::{LIST_WITH_MARKS, Listing};
use super::repository::Repository;
use super::snapshot::Snapshot;
use crate::model::Result;
use crate::source::paths::{is_schema, relative_to_here};

impl Snapshot {
    /// The files that may differ, including those on disk that `git diff` does not look at, because they are marked with
    /// `--assume-unchanged` or `--skip-worktree`.
    pub fn changed_in(&self, new: Option<&Self>) -> Result<HashSet<String>> {
        let mut changed: HashSet<String> = self.diff(new)?.paths().map(str::to_owned).collect();
        if new.is_none() {
            let marked = self.repository.listing(LIST_WITH_MARKS)?;
            let unwatched = marked.paths().filter(|file| !file.starts_with("H "));
            changed.extend(unwatched.filter_map(|file| file.get(2..)).map(str::to_owned));
        }
        Ok(changed)
    }

    /// Starts listing the files, and comparing them with the work tree.
    pub fn prefetch(&self) {
        self.repository.start(&self.repository.files_command(Some(self)));
        self.repository.start(&self.diff_command(None));
        self.repository.start(LIST_WITH_MARKS);
    }

    pub(super) fn diff(&self, new: Option<&Self>) -> Result<Listing> {
        self.repository.listing(&self.diff_command(new))
    }

    fn diff_command<'s>(&'s self, new: Option<&'s Self>) -> Vec<&'s str> {
        let mut args = vec!["diff", "--name-only", "--no-renames", "-z"];
        args.extend(self.tree());
        if let Some(new) = new {
            args.extend(new.tree());
            args.extend((self.is_index() || new.is_index()).then_some("--cached"));
        }
        args.push("--");
        args
    }

    /// The old and the new path of each renamed file. In the work tree, git only knows staged renames.
    pub(super) fn renames(&self, new: Option<&Self>) -> Result<Vec<[PathBuf; 2]>> {
        let Some(old) = self.tree() else { return Ok(Vec::new()) };
        let new = new.and_then(Self::tree).unwrap_or("--cached");
        let args = ["diff", "--find-renames", "--diff-filter=R", "--name-status", "-z", old, new];
        let output = self.repository.output(&args)?;
        // `RSIMILARITY NUL OLD NUL NEW NUL`
        let parts: Vec<&str> = output.split('\0').collect();
        Ok(parts.chunks_exact(3).map(|rename| [rename[1].into(), rename[2].into()]).collect())
    }
}

/// Notices about changes since a commit that a check of the whole repository misses. Schemas in submodules belong to other
/// repositories, and those behind symbolic links are compared where they really are.
pub fn changed_links_and_submodules(repository: &Repository, commit: &str) -> Result<Vec<String>> {
    let options = ["--raw", "--no-renames", "--diff-filter=MT", "--ignore-submodules=dirty"];
    let output =
        repository.output(&[&["diff"], &options[..], &["--end-of-options", commit, "--"]].concat())?;
    let mut notices = Vec::new();
    for (facts, path) in output.lines().filter_map(|line| line.split_once('\t')) {
        let facts: Vec<&str> = facts.trim_start_matches(':').split(' ').collect();
        let [old_mode, new_mode, old_id, ..] = facts[..] else { continue };
        if [old_mode, new_mode] == ["160000"; 2] {
            let help = format!("run `protoward check --against git:{old_id}` in it");
            notices.push(format!("the submodule `{path}` changed: to compare its schemas, {help}"));
        } else if [old_mode, new_mode].contains(&"120000")
            && let Some(link) = repository.on_disk(Path::new(path))
            && (is_schema(path) || link.is_dir())
            // Git also lists links that were only touched.
            && repository.query(&["cat-file", "blob", old_id])?.map(PathBuf::from) != link.read_link().ok()
        {
            let help = format!("run `protoward check {}`", quote(&relative_to_here(&link).to_string_lossy()));
            notices.push(format!("the symbolic link `{path}` changed: to compare its schemas, {help}"));
        }
    }
    Ok(notices)
}
