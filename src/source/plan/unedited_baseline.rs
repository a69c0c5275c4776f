//! Plans a second comparison if a branch edits the saved baseline that it is checked against.
//!
//! A search and replace, or a build that refreshes the baseline, puts a break on both sides. The programs that were
//! released have not changed, so the baseline counts as the branch found it, too.

use std::path::Path;

use super::existing::BaselinePlanner;
use super::job::{Against, Job, PlannedVersion, VersionRole, VersionSource};
use crate::history::{FormerState, HistoryKind, Notes};
use crate::model::Result;
use crate::source::arguments::is_input_name;
use crate::source::arguments::{LoadOptions, Source};
use crate::source::context::LoadContext;
use crate::vfs::{FileChange, GitPath, Revision, Snapshot, TrackedPath, TreeDiff};

/// Returns `job` with the `baselines` of `source` as they were where the branch started. Returns `None` if the
/// branch leaves them alone or adds them, or if that commit is unknown.
pub(super) fn plan(
    context: &LoadContext<'_>,
    options: LoadOptions<'_>,
    source: &Source,
    baselines: &[Source],
    job: &Job,
) -> Result<Option<Job>> {
    let saved = baselines.iter().map(|baseline| locate(context, baseline));
    let saved: Vec<_> = saved.collect();
    let (Some(first), Some(proposed), false) = (
        saved.iter().flatten().next(),
        job.proposed(),
        options.is_changelog,
    ) else {
        return Ok(None);
    };
    let Some(start) = first.branch_start_if_known()? else {
        return Ok(None);
    };
    let diff = first.diff_since(&start)?;
    let checked = locate(context, source).map(|checked| checked.path);

    let commit = start
        .repository
        .abbreviate(start.commit.as_deref().unwrap_or_default())?;
    // A baseline that is one file also consists of the imports that were saved with it.
    let versions = job.saved_versions().into_iter();
    let mut saved_files =
        versions.filter_map(|saved| start.repository.path_from_top(&saved.location));
    let mut is_edited = saved_files.any(|path| has_edits(&diff, &path, checked.as_deref()));
    let mut unedited = Vec::new();
    for (baseline, saved) in baselines.iter().zip(&saved) {
        let Some(saved) = saved
            .as_ref()
            .filter(|saved| saved.repository.directory() == start.repository.directory())
        else {
            unedited.push(baseline.clone());
            continue;
        };
        let path = with_deleted_siblings(&diff, &saved.path, baselines.len());
        is_edited |= has_edits(&diff, path, checked.as_deref());
        if start.contains(path) == Ok(true) {
            unedited.push(in_commit(&start, &commit, path, baseline));
        }
    }
    unedited.dedup();
    if !is_edited || unedited.is_empty() {
        return Ok(None);
    }

    let mut former = Job::default();
    let planner = BaselinePlanner {
        context,
        proposed: Some(source),
        options,
        job: &mut former,
    };
    planner.add(&Against::Named(unedited.into()))?;
    former.versions.push(proposed.clone());
    // The breaks that the sources already had there are not this branch's.
    let sources = checked.map(|path| PlannedVersion::at(&diff.roots.old.join(path), None));
    let sources =
        sources.filter(|version| !matches!(version.source, VersionSource::Unavailable(_)));
    former.former_state = sources.map(|version| {
        FormerState::Unedited(PlannedVersion {
            role: VersionRole::Searched,
            ..version
        })
    });
    // A registry may have the new baseline by now, so its rules can be waived for the old one.
    former.provenance.kind = HistoryKind::Commits;
    former.provenance.base = None;
    former.notes = Notes::default();
    former.notes.diagnostics.note(format!("this branch changes its saved baseline, so it was also compared with that baseline as of {commit}"));
    for version in &mut former.versions {
        version.commit = None;
    }
    Ok(Some(former))
}

/// Locates a source that the branch can edit: one on disk, or in the index.
fn locate(context: &LoadContext<'_>, source: &Source) -> Option<TrackedPath> {
    let is_editable = source.path().is_some() || source.revision() == Some(&Revision::Index);
    is_editable.then(|| context.track(source).ok())?
}

/// Returns the directory around `version` if the branch deletes an input there, and the baseline has several
/// versions. The shell has expanded `history/*` without the deleted one.
fn with_deleted_siblings<'p>(diff: &TreeDiff, version: &'p Path, count: usize) -> &'p Path {
    let has_deletion = |directory: &&Path| {
        let mut files = diff.files.below(directory);
        files.any(|(file, change)| change == FileChange::Deleted && is_input_name(file))
    };
    let directory = version
        .parent()
        .filter(|parent| count > 1 && !parent.as_os_str().is_empty());
    directory.filter(has_deletion).unwrap_or(version)
}

/// A `checked` version inside the baseline does not count, such as `history/v3.proto` in `history/`.
fn has_edits(diff: &TreeDiff, baseline: &Path, checked: Option<&Path>) -> bool {
    let is_checked = |file: &Path| {
        checked.is_some_and(|checked| checked.starts_with(baseline) && file.starts_with(checked))
    };
    let mut files = diff.differing_below(baseline).map(|(file, _)| file);
    files.any(|file| (file == baseline || is_input_name(file)) && !is_checked(file))
}

fn in_commit(start: &Snapshot, commit: &str, path: &Path, baseline: &Source) -> Source {
    Source::Git {
        revision: Revision::Commit(commit.to_owned()),
        path: Some(GitPath::OnDisk(start.repository.directory().join(path))),
        is_tree: baseline.is_tree(),
    }
}
