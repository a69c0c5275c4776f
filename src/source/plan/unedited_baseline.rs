//! Plans a second comparison if a branch edits the saved baseline that it is checked against.
//!
//! A search and replace, or a build that refreshes the baseline, puts a break on both sides. The programs that were
//! released have not changed, so the baseline counts as the branch found it, too.

use std::path::{Path, PathBuf};

use super::existing::BaselinePlanner;
use super::git::checked_commit::BaselinePath;
use super::inventory::layout::is_named_like_version;
use super::job::{Against, Job, PlannedVersion, Rival, VersionRole, VersionSource};
use crate::history::{FormerState, HistoryKind, Notes, Premise};
use crate::lang::avro::may_hold_avro;
use crate::model::Result;
use crate::source::arguments::{LoadOptions, Source, is_input_name};
use crate::source::context::LoadContext;
use crate::vfs::{FileChange, GitPath, Revision, Snapshot, TrackedPath, TreeDiff};

/// Returns `job` with the saved baseline of `source` as it was where the branch started. Returns `None` if the
/// branch leaves it alone or adds it, or if that commit is unknown.
pub(super) fn plan(
    context: &LoadContext<'_>,
    options: LoadOptions<'_>,
    source: &Source,
    against: &Against<'_>,
    job: &Job,
) -> Result<Option<Rival>> {
    let (Against::Named(baselines), false) = (against, options.is_changelog) else {
        return Ok(None);
    };
    let saved = baselines.iter().map(|baseline| {
        locate(context, baseline).or_else(|| locate_in_checked_commit(context, source, baseline))
    });
    let saved: Vec<_> = saved.collect();
    let (Some(first), Some(proposed)) = (saved.iter().flatten().next(), job.proposed()) else {
        return Ok(None);
    };
    let Some(start) = first.branch_start_if_known()? else {
        return Ok(None);
    };
    // A scratch copy such as `old.json` has no earlier state, which saves the diff of the whole repository.
    if baselines.len() == 1 && !is_named_like_version(&first.path) && start.lacks(&first.path) {
        return Ok(None);
    }
    let diff = first.diff_since(&start)?;
    if diff.files.all().next().is_none() {
        return Ok(None);
    }
    let branch = Branch {
        diff,
        commit: start
            .repository
            .abbreviate(start.commit.as_deref().unwrap_or_default())?,
        checked: locate(context, source).map(|checked| checked.path),
        start,
    };

    let Unedited { sources, paths } = branch.unedited(job, baselines, &saved);
    if sources.is_empty() || !branch.edits(&paths) {
        return Ok(None);
    }
    // The breaks that the checked schemas had at the start are not this branch's. So a branch that only saves a
    // release, or repairs one, has none.
    let former_state = branch.checked_at_start();
    if former_state.is_some() && !branch.edits_other_than(&paths) {
        return Ok(None);
    }

    let planner = BaselinePlanner::new(context, options, Some(source));
    let mut former = planner.plan(&Against::Named(sources.into()))?;
    former.versions.push(proposed.clone());
    former.former_state = former_state.map(FormerState::Unedited);
    // A registry may have the new baseline by now, so its rules can be waived for the old one.
    former.provenance.kind = HistoryKind::Commits;
    former.provenance.base = None;
    former.notes = Notes::default();
    former.notes.diagnostics.note(format!("this branch changes its saved baseline, so it was also compared with that baseline as of {}", branch.commit));
    for version in &mut former.versions {
        version.commit = None;
    }
    Ok(Some(Rival::new(Premise::UneditedBaseline, former)))
}

/// What a branch has changed. Paths are relative to the repository.
struct Branch {
    start: Snapshot,
    /// The abbreviated ID of `start`.
    commit: String,
    diff: TreeDiff,
    /// The path of the checked schemas, if the branch can edit them.
    checked: Option<PathBuf>,
}

/// A baseline as the branch found it.
struct Unedited {
    sources: Vec<Source>,
    /// Where its files are today.
    paths: Vec<PathBuf>,
}

impl Branch {
    /// `saved` has the place of each of the `baselines` that a branch can edit.
    fn unedited(&self, job: &Job, baselines: &[Source], saved: &[Option<TrackedPath>]) -> Unedited {
        let repository = &self.start.repository;
        // A baseline that is one file also consists of the imports that were saved with it.
        let versions = job.saved_versions().into_iter();
        let mut paths: Vec<_> = versions
            .filter_map(|saved| repository.path_from_top(&saved.location))
            .collect();

        let mut sources = Vec::new();
        for (baseline, saved) in baselines.iter().zip(saved) {
            let Some(saved) = saved
                .as_ref()
                .filter(|saved| saved.repository.directory() == repository.directory())
            else {
                sources.push(baseline.clone());
                continue;
            };
            let is_new_version =
                is_named_like_version(&saved.path) && self.start.lacks(&saved.path);
            let path = if baselines.len() > 1 || is_new_version {
                with_deleted_siblings(&self.diff, &saved.path)
            } else {
                &saved.path
            };
            paths.push(path.to_owned());
            // What leads out of the repository has no state in git that the branch could have edited.
            if self.start.contains(path) == Ok(true) {
                sources.push(Source::Git {
                    revision: Revision::Commit(self.commit.clone()),
                    path: Some(GitPath::OnDisk(repository.directory().join(path))),
                    is_tree: baseline.is_tree(),
                });
            }
        }
        sources.dedup();
        Unedited { sources, paths }
    }

    fn checked_at_start(&self) -> Option<PlannedVersion> {
        let version = PlannedVersion::at(&self.diff.roots.old.join(self.checked.as_ref()?));
        let exists = !matches!(version.source, VersionSource::Unavailable(_));
        exists.then(|| version.with_role(VersionRole::Searched))
    }

    fn edits(&self, baseline: &[PathBuf]) -> bool {
        let mut edits = baseline
            .iter()
            .flat_map(|path| self.diff.differing_below(path));
        edits.any(|(file, _)| self.is_part_of(baseline, file))
    }

    fn edits_other_than(&self, baseline: &[PathBuf]) -> bool {
        self.diff.files.all().any(|(file, _)| {
            let is_source =
                is_input_name(file) || may_hold_avro(file) || Some(file) == self.checked.as_deref();
            is_source && !self.is_part_of(baseline, file)
        })
    }

    /// A checked version inside the `baseline` is no part of it, such as `history/v3.proto` in `history/`.
    fn is_part_of(&self, baseline: &[PathBuf], file: &Path) -> bool {
        baseline.iter().any(|path| {
            let is_checked = self
                .checked
                .as_ref()
                .is_some_and(|checked| checked.starts_with(path) && file.starts_with(checked));
            let is_input = file == path || (file.starts_with(path) && is_input_name(file));
            is_input && !is_checked
        })
    }
}

/// Locates a source that the branch can edit: one on disk, or in the index.
fn locate(context: &LoadContext<'_>, source: &Source) -> Option<TrackedPath> {
    let is_editable = source.path().is_some() || source.revision() == Some(&Revision::Index);
    is_editable.then(|| context.track(source).ok())?
}

/// Locates a `baseline` that CI reads from the checked commit, as `git:origin/main...:history` is in a build of
/// `main`. The push can have edited it. If it is the checked schemas themselves, [`BaselinePath`] handles it.
fn locate_in_checked_commit(
    context: &LoadContext<'_>,
    source: &Source,
    baseline: &Source,
) -> Option<TrackedPath> {
    let Source::Git {
        path: Some(path), ..
    } = baseline
    else {
        return None;
    };
    if !context.inputs.environment.is_ci() || source.path().is_none() {
        return None;
    }
    let tracked = context.workspace().track(path).ok()?;
    let head = tracked.repository.snapshot("HEAD").ok()?;
    let is_head =
        context.track(baseline).ok()?.commit_id().ok()?.as_deref() == head.commit.as_deref();
    let path = BaselinePath {
        context,
        proposed: Some(source),
        tracked: &tracked,
    };
    // The job for this baseline asks the same, and reports an error.
    (is_head && path.is_proposed_in(&head) == Ok(false)).then_some(tracked)
}

/// Returns the directory around `version` if the branch deletes an input there. The shell may have expanded
/// `history/*` without the deleted one.
fn with_deleted_siblings<'p>(diff: &TreeDiff, version: &'p Path) -> &'p Path {
    let has_deletion = |directory: &&Path| {
        let mut files = diff.files.below(directory);
        files.any(|(file, change)| change == FileChange::Deleted && is_input_name(file))
    };
    let directory = version
        .parent()
        .filter(|parent| !parent.as_os_str().is_empty());
    directory.filter(has_deletion).unwrap_or(version)
}
