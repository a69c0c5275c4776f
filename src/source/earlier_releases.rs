//! Finds the releases before a saved baseline that is named alone.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use itertools::Itertools;

use super::arguments::Source;
use super::plan::VersionName;
use crate::model::{Result, with_slashes};
use crate::vfs::{GitPath, LoggedCommit, Repository, Revision, TrackedPath, TreePath};

/// Returns the releases up to `baseline`, oldest first: the contents that git has for it since the first of the
/// `accept_files`, or else the versions beside it. A symlink such as `latest` stands for its target.
pub fn earlier_releases(baseline: &TreePath, accept_files: &[&Path]) -> Vec<Source> {
    let beside_target = symlink_target(baseline).map(|target| releases_beside(&target));
    if let Some(releases) = beside_target.filter(|releases| releases.len() > 1) {
        return releases;
    }
    let overwritten = overwritten_releases(baseline, accept_files).unwrap_or_default();
    if overwritten.len() > 1 {
        return overwritten;
    }
    releases_beside(baseline)
}

/// Returns the real place of `baseline`, if it leads through a symlink in its repository.
fn symlink_target(baseline: &TreePath) -> Option<TreePath> {
    let TreePath { tree, path } = baseline;
    let mut ancestors = own_ancestors(baseline);
    // The baseline was loaded, so these lookups have succeeded before.
    if !ancestors.any(|ancestor| tree.is_symlink(ancestor) == Ok(true)) {
        return None;
    }
    Some(tree.at(tree.relative(&tree.real_path(path).ok()??)))
}

/// Returns the path of `baseline` and its directories. One around the repository, such as `job-41`, is beside other
/// checkouts, and does not count.
fn own_ancestors(baseline: &TreePath) -> impl Iterator<Item = &Path> {
    let tracked = baseline.tree.track(&baseline.path).ok().flatten();
    let depth = tracked.map_or(2, |tracked| tracked.path.iter().count());
    baseline.path.ancestors().take(depth)
}

/// Returns the numbered versions up to `baseline`, oldest first: for `history/v3/order.proto`, the `order.proto` of each
/// directory from `history/v1` to `history/v3`.
fn releases_beside(baseline: &TreePath) -> Vec<Source> {
    let numbered = |path| Some((path, VersionName::of_path(path)?));
    let Some((last, name)) = own_ancestors(baseline).find_map(numbered) else {
        return Vec::new();
    };
    let inside = baseline.path.strip_prefix(last).unwrap_or(last);
    let siblings = baseline.tree.list(last.parent().unwrap_or(last));

    let mut releases = Vec::new();
    for sibling in siblings.unwrap_or_default() {
        let path: PathBuf = sibling.path.iter().chain(inside).collect();
        // These releases only name where a break began, so one that cannot be looked up is left out.
        if let Some(other) = VersionName::of_path(&sibling.path)
            && other.prefix == name.prefix
            && other.order() <= name.order()
            && baseline.tree.exists(&path) == Ok(true)
        {
            let is_tree = baseline.tree.is_dir(&path) == Ok(true);
            let source = if is_tree { Source::Tree } else { Source::Path };
            releases.push((other.order(), source(baseline.tree.location(&path))));
        }
    }
    releases.sort_by(|left, right| left.0.cmp(&right.0));
    releases.into_iter().map(|(_, source)| source).collect()
}

/// Returns the contents that `baseline` has had since the first commit of one of `files`, oldest first. They start
/// with the one that it had before that commit, and follow its moves. The `files` are paths on disk.
fn overwritten_releases(baseline: &TreePath, files: &[&Path]) -> Result<Vec<Source>> {
    if files.is_empty() {
        return Ok(Vec::new());
    }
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
    let is_tree = baseline.is_dir()?;

    let mut releases = Vec::new();
    let mut wanted = 0;
    let mut next = Some((commit, with_slashes(&path)));
    while let Some((start, saved)) = next.take() {
        let paths = files.iter().chain([&saved]).map(String::as_str);
        for commit in repository.log_of_files(&start, &paths.collect_vec())? {
            let step = BaselineStep::of(&repository, &commit, &saved)?;
            if step.is_release {
                releases.push(Source::Git {
                    revision: Revision::Commit(commit.id.clone()),
                    path: Some(GitPath::OnDisk(repository.directory().join(&saved))),
                    is_tree,
                });
            }
            if commit.files.iter().any(|file| files.contains(&file.path)) {
                wanted = releases.len() + 1;
            }
            next = commit.parent.zip(step.moved_from);
            if next.is_some() {
                break;
            }
        }
    }
    releases.truncate(wanted);
    releases.reverse();
    Ok(releases)
}

/// What one commit did to a saved baseline.
struct BaselineStep {
    /// Whether it changed the content.
    is_release: bool,
    moved_from: Option<String>,
}

impl BaselineStep {
    fn of(repository: &Arc<Repository>, commit: &LoggedCommit, saved: &str) -> Result<Self> {
        let mut files = commit.files.iter().collect_vec();
        files.retain(|file| Path::new(&file.path).starts_with(saved));
        let in_place = Self {
            is_release: !files.is_empty(),
            moved_from: None,
        };
        let only_adds = in_place.is_release && files.iter().all(|file| file.ids.old.is_none());
        let Some(parent) = commit.parent.as_deref().filter(|_| only_adds) else {
            return Ok(in_place);
        };
        let (before, after) = (repository.snapshot(parent)?, commit.snapshot(repository));
        if before.exists(saved.as_ref())? {
            return Ok(in_place);
        }

        // If `baseline/shop/a.proto` became `released/shop/a.proto`, then `released` was `baseline`.
        let changed = repository.files_changed_between([parent, &commit.id].into())?;
        let former = files.iter().find_map(|file| {
            let inside = file.path.strip_prefix(saved)?;
            file.moved_from(&changed)?.path.strip_suffix(inside)
        });
        let Some(former) = former else {
            return Ok(in_place);
        };
        Ok(Self {
            is_release: before.object_id(former.as_ref())? != after.object_id(saved.as_ref())?,
            moved_from: Some(former.to_owned()),
        })
    }
}
