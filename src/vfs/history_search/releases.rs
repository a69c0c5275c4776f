//! Finds the versions of files that were only released from another branch.
//!
//! A hotfix on `release/1.0` can add a field that never reaches `main`. The baseline's own history then shows its
//! number as free, although data with it exists.

use foldhash::HashSet;
use itertools::{Itertools, chain};

use super::archive::{Archive, ArchivedText, ReadPurpose};
use crate::model::Result;
use crate::vfs::git::{LoggedCommit, OtherBranches};

/// The maximum number of commits or paths in one command line, which Windows limits to 32 KiB.
const MAX_ARGUMENTS: usize = 200;

impl Archive {
    /// Passes each version of `paths` on a release branch to `visit`, with a phrase that says where it is.
    pub fn visit_release_branches(
        &mut self,
        branches: &OtherBranches,
        paths: &[&str],
        mut visit: impl FnMut(ArchivedText, String),
    ) -> Result<()> {
        let checked = self.checked_commit()?;
        let tips = branches.tips.iter().map(|tip| &*tip.id);
        let excluded = chain([&*self.base, &*checked], tips).map(|id| format!("^{id}"));
        let excluded = excluded.collect_vec();

        let mut seen = HashSet::default();
        let releases = branches.releases.chunks(MAX_ARGUMENTS);
        for (releases, paths) in releases.cartesian_product(paths.chunks(MAX_ARGUMENTS)) {
            let range = chain(releases, &excluded).map(String::as_str).collect_vec();
            let log = self.run_log(|repository| repository.log_of_range(&range, paths))?;
            for commit in self.without_successors(log.unwrap_or_default(), &checked)? {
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
        }
        Ok(())
    }

    /// Drops the `commits` that descend from the `checked` one. They exist if an old commit is checked again, and may
    /// have renamed the very fields that it adds.
    fn without_successors(
        &self,
        mut commits: Vec<LoggedCommit>,
        checked: &str,
    ) -> Result<Vec<LoggedCommit>> {
        // All changes are then uncommitted, so no commit has them.
        if checked == &*self.base {
            return Ok(commits);
        }
        let excluded = format!("^{checked}");
        let mut successors = HashSet::default();
        for commits in commits.chunks(MAX_ARGUMENTS) {
            let mut arguments = vec!["rev-list", "--ancestry-path", &excluded];
            arguments.extend(commits.iter().map(|commit| &*commit.id));
            let listed = self.repository().output(&arguments)?;
            successors.extend(listed.lines().map(str::to_owned));
        }
        commits.retain(|commit| !successors.contains(&commit.id));
        Ok(commits)
    }
}
