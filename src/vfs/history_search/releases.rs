//! Finds the versions of files that were only released from another branch.
//!
//! A hotfix on `release/1.0` can add a field that never reaches `main`. The baseline's own history then shows its
//! number as free, although data with it exists.

use foldhash::HashSet;
use itertools::{Itertools, chain};

use super::archive::{Archive, ArchivedText, ReadPurpose};
use crate::model::Result;
use crate::vfs::git::{LoggedCommit, OtherBranches};

/// The maximum number of commits in one command line, which Windows limits to 32 KiB.
const MAX_COMMITS: usize = 500;

impl Archive {
    /// Starts the first log of [`Self::visit_release_branches`] in the background. It visits every commit back to the
    /// oldest release, and so takes about as long as the walk of the baseline's history.
    pub fn prefetch_release_branches(&self, branches: &OtherBranches) -> Result<()> {
        if let Some(range) = self.release_ranges(branches)?.first() {
            let range = range.iter().map(String::as_str).collect_vec();
            self.repository().prefetch_log_of_schemas(&range);
        }
        Ok(())
    }

    /// Passes each version of the wanted files on a release branch to `visit`, with a phrase that says where it is.
    pub fn visit_release_branches(
        &mut self,
        branches: &OtherBranches,
        is_wanted: impl Fn(&str) -> bool,
        mut visit: impl FnMut(ArchivedText, String),
    ) -> Result<()> {
        // The logs are the same for all subjects, so git runs them only once.
        let mut commits = Vec::new();
        for range in self.release_ranges(branches)? {
            let range = range.iter().map(String::as_str).collect_vec();
            let log = self.run_log(|repository| repository.log_of_schemas(&range))?;
            commits.extend(log.into_iter().flatten());
        }
        for commit in &mut commits {
            commit.files.retain(|file| is_wanted(&file.path));
        }
        commits.retain(|commit| !commit.files.is_empty());

        let mut seen = HashSet::default();
        for commit in self.without_successors(commits)? {
            for file in commit.files {
                if let Some(id) = file.ids.new
                    && seen.insert((file.path.clone(), id.clone()))
                    && let Some(text) = self.read(&file.path, &id, ReadPurpose::Version)?
                {
                    let when = format!("in commit {:.7} on a release branch", commit.id);
                    visit(text, when);
                }
            }
        }
        Ok(())
    }

    /// Returns the revisions that select the commits of the releases, without those that are searched anyway.
    fn release_ranges(&self, branches: &OtherBranches) -> Result<Vec<Vec<String>>> {
        let checked = self.checked_commit()?;
        let tips = branches.tips.iter().map(|tip| &*tip.id);
        let excluded = chain([&*self.base, &*checked], tips).map(|id| format!("^{id}"));
        let excluded = excluded.collect_vec();
        let releases = branches.releases.chunks(MAX_COMMITS);
        Ok(releases.map(|ids| [ids, &excluded].concat()).collect())
    }

    /// Drops the `commits` that descend from the checked one. They exist if an old commit is checked again, and may
    /// have renamed the very fields that it adds.
    fn without_successors(&self, mut commits: Vec<LoggedCommit>) -> Result<Vec<LoggedCommit>> {
        let checked = self.checked_commit()?;
        // All changes are then uncommitted, so no commit has them.
        if checked == self.base {
            return Ok(commits);
        }
        let excluded = format!("^{checked}");
        let mut successors = HashSet::default();
        for commits in commits.chunks(MAX_COMMITS) {
            let mut arguments = vec!["rev-list", "--ancestry-path", &excluded];
            arguments.extend(commits.iter().map(|commit| &*commit.id));
            let listed = self.repository().output(&arguments)?;
            successors.extend(listed.lines().map(str::to_owned));
        }
        commits.retain(|commit| !successors.contains(&commit.id));
        Ok(commits)
    }
}
