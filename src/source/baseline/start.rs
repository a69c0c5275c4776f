//! Finds the default baseline of a checked path, once for each repository of a run.

use std::path::PathBuf;

use super::choice::BaseCommit;
use crate::lang::BranchLookup;
use crate::model::{ErrorKind, Result};
use crate::vfs::{
    Cache, CheckedRevision, FileChange, OtherBranches, Snapshot, TrackedPath, cached,
};

pub const BRANCH_LOOKUP: BranchLookup = BranchLookup {
    start: TrackedPath::branch_start_if_known,
    others: OtherBranches::find,
    releases: super::release_lines::last_releases,
};

/// Keyed by the repository's git directory, joined with the name of the checked revision.
#[derive(Default)]
struct KnownBases(Cache<PathBuf, Vec<BaseCommit>>);

impl TrackedPath {
    /// Returns the commit since which the changes in this working tree or index are the branch's own.
    pub fn branch_start(&self) -> Result<Option<Snapshot>> {
        match self.bases(CheckedRevision::WorkTree)?.into_iter().next() {
            // The commits since the previous release are already merged, so only uncommitted edits count.
            Some(base) if base.is_for_release => self.repository.snapshot("HEAD").map(Some),
            base => Ok(base.and_then(|base| base.snapshot)),
        }
    }

    /// Like [`Self::branch_start`], for a check that can do without that commit. Only a failure of git is an error.
    pub fn branch_start_if_known(&self) -> Result<Option<Snapshot>> {
        match self.branch_start() {
            Err(error) if error.kind != ErrorKind::Git => Ok(None),
            start => start,
        }
    }

    /// Returns the commits of this tree's default baseline. `checked` is the revision that this tree was
    /// read from. See [`BaseCommit::find`].
    pub fn bases(&self, checked: CheckedRevision<'_>) -> Result<Vec<BaseCommit>> {
        let is_input = self.tree.workspace().repositories().file_types.is_input;
        // A release tag at `HEAD` is only a baseline if the checked files come after that release. They do if
        // they differ from `HEAD`, and always in a commit hook, which checks a child of `HEAD`.
        let is_newer_than = |head: &Snapshot| {
            let diff = self.diff_since(head)?;
            // Inputs other than schema sources only count if they were edited. A new `.json` file is more
            // likely a generated report than a schema.
            let mut edited = diff
                .files
                .all()
                .filter(|(_, change)| *change == FileChange::Edited);
            Ok(self.repository.environment.is_commit_hook()
                || diff.changes_schemas()
                || edited.any(|(file, _)| is_input(file) && diff.differs(file)))
        };

        let known = self.tree.at("").fact(KnownBases::default);
        cached(
            &known.0,
            &self.repository.git_dir.join(checked.name()),
            || BaseCommit::find(&self.repository, checked, &is_newer_than),
        )
    }
}
