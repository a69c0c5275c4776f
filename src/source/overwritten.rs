//! Finds the earlier contents of a saved baseline that each release overwrites.

use std::path::Path;

use itertools::Itertools;

use super::arguments::Source;
use crate::model::{Result, with_slashes};
use crate::vfs::{GitPath, Revision, TrackedPath, TreePath};

/// Returns the contents that `baseline` has had since the first commit of one of `files`, oldest first. They start
/// with the one that it had before that commit. The `files` are paths on disk.
pub fn overwritten_releases(baseline: &TreePath, files: &[&Path]) -> Result<Vec<Source>> {
    let Some(tracked) = baseline.tree.track(&baseline.path)? else {
        return Ok(Vec::new());
    };
    // A baseline in a commit must not see the release that the branch saves after it.
    let Some(commit) = tracked.commit_id()? else {
        return Ok(Vec::new());
    };
    let TrackedPath {
        repository, path, ..
    } = tracked;
    let files = files
        .iter()
        .filter_map(|file| repository.path_from_top(file));
    let files = files.map(|file| with_slashes(&file)).collect_vec();
    let saved = with_slashes(&path);
    let is_directory = baseline.is_dir()?;
    let paths = files
        .iter()
        .chain([&saved])
        .map(String::as_str)
        .collect_vec();

    let log = repository.log_of_files(&commit, &paths)?;
    let Some(first) = log
        .iter()
        .rposition(|commit| commit.files.iter().any(|file| files.contains(&file.path)))
    else {
        return Ok(Vec::new());
    };
    // All older commits in the log changed the baseline.
    let releases = log
        .iter()
        .take(first + 2)
        .filter(|commit| commit.files.iter().any(|file| !files.contains(&file.path)));
    let mut sources = releases
        .map(|commit| Source::Git {
            revision: Revision::Commit(commit.id.clone()),
            path: Some(GitPath::OnDisk(repository.directory().join(&path))),
            is_tree: is_directory,
        })
        .collect_vec();
    sources.reverse();
    Ok(sources)
}
