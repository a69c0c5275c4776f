//! Finds the earlier states of a project that matter to its settings.
//!
//! A branch can delete a module, or move a file out of a subject. What owned them is then only known to git.

use std::path::{Path, PathBuf};

use crate::model::{ErrorKind, Exclusions, Result};
use crate::source::arguments::{Inputs, Source};
use crate::source::baseline::{CheckedPath, NamedCommits};
use crate::source::plan::old_paths;
use crate::vfs::{CheckedRevision, Snapshot, relative_to_here};

/// Returns the commit where the branch of `directory` started, and the last commit of each whole revision in `against`. The
/// check reports a revision that is missing.
pub fn baseline_commits<'s>(
    directory: &Path,
    against: impl IntoIterator<Item = &'s Source>,
    inputs: &Inputs,
) -> Result<Vec<Snapshot>> {
    let Some(project) = inputs
        .workspace()
        .try_track(&Path::new(".").join(directory))?
    else {
        return Ok(Vec::new());
    };
    let mut commits = Vec::from_iter(project.branch_start_if_known()?);
    let exclusions = Exclusions::default();
    for revision in against.into_iter().filter_map(Source::bare_revision) {
        let checked = CheckedPath::new(&project.path, &exclusions);
        match NamedCommits::find(&project.repository, revision, checked, None) {
            Ok(mut named) => commits.extend(named.snapshots.pop()),
            Err(error) if error.kind == ErrorKind::Git => return Err(error),
            Err(_) => {}
        }
    }
    commits.dedup_by(|one, other| one.commit == other.commit);
    Ok(commits)
}

/// Returns the commits that the proposed revisions, or else the working tree, are compared with by default. For a
/// release, that is the previous release, which is older than the start of any branch.
pub fn default_baseline_commits(directory: &Path, inputs: &Inputs) -> Result<Vec<Snapshot>> {
    let Some(project) = inputs
        .workspace()
        .try_track(&Path::new(".").join(directory))?
    else {
        return Ok(Vec::new());
    };
    let named = inputs.proposed.iter().filter_map(Source::commit);
    let mut checked: Vec<_> = named.map(CheckedRevision::Named).collect();
    if checked.is_empty() {
        checked.push(CheckedRevision::WorkTree);
    }

    let mut commits = Vec::new();
    for revision in checked {
        match project.bases(revision) {
            Ok(bases) => commits.extend(bases.into_iter().filter_map(|base| base.snapshot)),
            Err(error) if error.kind == ErrorKind::Git => return Err(error),
            Err(_) => {}
        }
    }
    Ok(commits)
}

/// Returns where a `directory` of schemas was in `commit`, if it has moved since.
pub fn former_directory(
    directory: &Path,
    commit: &Snapshot,
    inputs: &Inputs,
) -> Result<Option<PathBuf>> {
    let Some(tracked) = inputs
        .workspace()
        .try_track(&Path::new(".").join(directory))?
    else {
        return Ok(None);
    };
    let old = old_paths(&tracked, std::slice::from_ref(commit))?.pop();
    let old = old.filter(|old| *old != tracked.path);
    let old = old.and_then(|old| tracked.repository.path_on_disk(&old));
    Ok(old.map(|old| relative_to_here(&old)))
}
