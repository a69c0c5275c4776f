//! Finds the changed files below a checked directory that are a version by themselves.
//!
//! A directory is read as a collection of sources. That leaves out the [upload files](super::uploads) of Pulsar, and
//! [descriptor sets](super::committed_sets). So each of those that changes needs a job of its own.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use foldhash::HashSet;

use super::committed_sets::{self, SetChange};
use super::job::{ChangeScope, Job, PlannedVersion, VersionRole};
use super::uploads::is_upload_at;
use crate::history::HistoryKind;
use crate::model::rules::not_compared;
use crate::model::{Cause, FileViolation, is_test_or_third_party, with_slashes};
use crate::shell::CommandLine;
use crate::source::arguments::Extent;
use crate::source::context::LoadContext;
use crate::vfs::{FileChange, TreeDiff, TreePath, origin_of};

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
    /// The files that `paths` and `jobs` compare, relative to the checked directory.
    covered: BTreeSet<PathBuf>,
}

/// Each `path` is relative to the repository.
impl SeparateFiles {
    fn add_in_place(&mut self, scope: &ChangeScope, path: &Path) {
        self.paths.push(scope.diff.roots.new.join(path).path);
        self.cover(scope, path);
    }

    fn add_set(&mut self, whole: &Job, scope: &ChangeScope, path: &Path, change: SetChange) {
        let diff = &scope.diff;
        match change {
            SetChange::InPlace => self.add_in_place(scope, path),
            SetChange::MovedTo(new) => {
                self.jobs.push(moved_schema(whole, diff, path, &new));
                self.cover(scope, path);
                self.cover(scope, &new);
            }
            SetChange::Replaces(sources) => {
                for source in sources {
                    self.jobs.push(moved_schema(whole, diff, &source, path));
                }
                self.cover(scope, path);
            }
            SetChange::Unreadable => self.violations.push(unreadable_set(diff, path)),
        }
    }

    fn cover(&mut self, scope: &ChangeScope, path: &Path) {
        if let Ok(name) = path.strip_prefix(&scope.checked) {
            self.covered.insert(name.to_owned());
        }
    }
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
    let claimed: HashSet<_> = places.map(TreePath::location).collect();

    for (path, change) in diff.files.below(checked) {
        let name = path.strip_prefix(checked).unwrap_or(path);
        let file = diff.roots.new.join(path);
        if path == checked
            || is_test_or_third_party(&with_slashes(name), "")
            || context.exclusions().excludes_file(path, checked)
        {
            continue;
        }
        let needs_job = || diff.differs(path) && !claimed.contains(&file.location());

        if change != FileChange::Deleted && is_upload_at(&file) {
            if needs_job() {
                found.add_in_place(scope, path);
            }
        // A root selects its own files, so a check with one leaves sets alone.
        } else if extent == Extent::Files
            && let Some(change) = committed_sets::classify(context, diff, path, change)
            && needs_job()
        {
            found.add_set(whole, scope, path, change);
        }
    }

    // With several baseline commits, the diff starts at the latest one.
    found.are_all_changes = !found.covered.is_empty()
        && whole.versions.len() <= 2
        && !scope.has_changes_besides(&found.covered);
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
