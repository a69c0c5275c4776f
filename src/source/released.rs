//! Recognizes the saved versions that are already released.
//!
//! A release records what programs were built from. Adding a default to it would turn its break into a pass,
//! although those programs still fail. So `--fix` leaves it alone.

use std::path::{Path, PathBuf};

use super::plan::{Intent, SavedCopies, Series};
use crate::model::{OldNew, Result};
use crate::source::arguments::Inputs;
use crate::source::context::LoadContext;
use crate::source::project::merged_commits;
use crate::vfs::TrackedPath;

/// Whether `path`, on disk, belongs to a saved version that was there before the branch.
pub fn is_released(inputs: &Inputs, path: &Path) -> Result<bool> {
    let workspace = inputs.workspace();
    let real = workspace.disk().real_path(path)?;
    let Some(file) = workspace.try_track(real.as_deref().unwrap_or(path))? else {
        return Ok(false);
    };
    let Some(version) = saved_version_around(&file, inputs)? else {
        return Ok(false);
    };

    let mut commits = merged_commits(&file, inputs)?;
    // Without a baseline, as in a shallow clone, any committed version may be released.
    if commits.is_empty() && file.commit_id()?.is_some() {
        commits.push(file.repository.snapshot("HEAD")?);
    }
    for commit in &commits {
        if !commit.lacks(&version) {
            return Ok(true);
        }
        // The branch may have moved the whole history.
        let renames = file.renames_since(commit)?;
        if renames.iter().any(|renamed| renamed.to == file.path) {
            return Ok(true);
        }
    }
    // A release can also be tagged on a branch of its own, or be merged into one that is not the default.
    file.repository.is_shared(&version)
}

/// Returns the version in a history that contains `file`, or else `file` itself if it is in a baseline of the
/// settings. The result is relative to the repository.
fn saved_version_around(file: &TrackedPath, inputs: &Inputs) -> Result<Option<PathBuf>> {
    let from_top = |path: &Path| file.repository.path_from_top(path);
    let intent = |directory: &Path| {
        let mut intent = Intent::Discovered;
        for source in &inputs.proposed {
            match source.path().and_then(from_top) {
                // The prefix `tree:` turns off the detection of history directories.
                Some(path) if source.is_tree() && directory.starts_with(&path) => return None,
                Some(path) if path == directory => intent = Intent::Named,
                _ => {}
            }
        }
        Some(intent)
    };
    let context = LoadContext::new(inputs)?;
    let top = file.top();
    let found = Series::around(&context, &top, [&*file.path].into_iter(), intent);
    let mut places = SavedCopies::new(&context, &OldNew::from([top.clone(), top]));
    places.add_histories(&found.into_iter().collect::<Result<Vec<_>>>()?);
    Ok(places.version_around(&file.path).map(Path::to_owned))
}
