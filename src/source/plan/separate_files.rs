//! Finds the changed files below a checked directory that are a version by themselves.
//!
//! A directory is read as a collection of sources. That leaves out the [upload files](super::uploads) of Pulsar, and
//! [descriptor sets](super::committed_sets). So each of those that changes needs a job of its own.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use super::committed_sets::{self, SetChange};
use super::job::{ChangeScope, Job, PlannedVersion, VersionRole};
use super::uploads::is_upload_at;
use crate::history::HistoryKind;
use crate::model::rules::not_compared;
use crate::model::{Cause, FileViolation, is_test_or_third_party, with_slashes};
use crate::shell::CommandLine;
use crate::source::arguments::Extent;
use crate::source::context::LoadContext;
use crate::vfs::{FileChange, TreeDiff, origin_of};

/// The files that have changed, and that the job of their directory does not read.
#[derive(Default)]
pub(super) struct SeparateFiles {
    /// Those to compare with their own past.
    pub(super) paths: Vec<PathBuf>,
    /// The comparisons of deleted files with their successors.
    pub(super) jobs: Vec<Job>,
    pub(super) violations: Vec<FileViolation>,
    /// Whether nothing else has changed, so that the directory needs no job.
    pub(super) are_all_changes: bool,
}

/// Finds those in the directory of the `whole` job, unless one of the `others` has them as a version.
pub(super) fn find(
    context: &LoadContext<'_>,
    extent: Extent,
    whole: &Job,
    others: &[Job],
) -> SeparateFiles {
    let mut found = SeparateFiles::default();
    let Some(scope) = whole.proposed().and_then(|new| new.changes.as_ref()) else {
        return found;
    };
    let ChangeScope { diff, checked } = scope;
    let versions = others.iter().flat_map(|job| &job.versions);
    let places = versions.filter_map(|version| version.source.place());

    let mut names = BTreeSet::new();
    for (path, change) in diff.files.below(checked) {
        let name = path.strip_prefix(checked).unwrap_or(path);
        let file = diff.roots.new.join(path);
        if path == checked
            || is_test_or_third_party(&with_slashes(name), "")
            || context.exclusions().excludes_file(path, checked)
        {
            continue;
        }
        let kind = match extent {
            _ if change != FileChange::Deleted && is_upload_at(&file) => Some(SetChange::InPlace),
            Extent::Files => committed_sets::classify(context, diff, path, change),
            // A root selects its own files.
            Extent::Roots => None,
        };
        let is_version = || {
            places
                .clone()
                .any(|place| place.location() == file.location())
        };
        match kind {
            None => continue,
            Some(_) if !diff.differs(path) || is_version() => continue,
            Some(SetChange::InPlace) => found.paths.push(file.path),
            Some(SetChange::MovedTo(new)) => {
                found.jobs.push(moved_schema(whole, diff, path, &new));
                names.extend(new.strip_prefix(checked).map(Path::to_owned));
            }
            Some(SetChange::Replaces(sources)) => {
                let jobs = sources
                    .iter()
                    .map(|source| moved_schema(whole, diff, source, path));
                found.jobs.extend(jobs);
            }
            Some(SetChange::Unreadable) => {
                found.violations.push(unreadable_set(diff, path));
                continue;
            }
        }
        names.insert(name.to_owned());
    }
    // With several baseline commits, the diff starts at the latest one.
    found.are_all_changes =
        !names.is_empty() && whole.versions.len() <= 2 && !scope.has_changes_besides(&names);
    found
}

/// Git need not see this move: a set can be compressed now, or have changed places with its sources.
fn moved_schema(whole: &Job, diff: &TreeDiff, old: &Path, new: &Path) -> Job {
    let old = PlannedVersion {
        commit: whole.provenance.base.clone(),
        ..PlannedVersion::at(&diff.roots.old.join(old), None)
    };
    let new = PlannedVersion {
        role: VersionRole::Proposed,
        ..PlannedVersion::at(&diff.roots.new.join(new), None)
    };
    let mut job = Job {
        versions: vec![old, new],
        ..Job::default()
    };
    job.provenance.kind = HistoryKind::Commits;
    job
}

fn unreadable_set(diff: &TreeDiff, path: &Path) -> FileViolation {
    let file = origin_of(&diff.roots.new.join(path).location());
    let message = format!(
        "the descriptor set `{file}` was not compared, because one of its versions is damaged, lacks an import or is in Git LFS"
    );
    let exclude = CommandLine::option(
        "--exclude",
        format!("./{}", globset::escape(&with_slashes(path))),
    );
    let help = format!("review it by hand and accept this, or leave it out with `{exclude}`");
    not_compared::change(Cause::InvalidBaseline, file.path(), message, help).in_file(&file)
}
