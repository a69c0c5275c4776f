//! Plans the check of submodules, from the repository that encloses them.
//!
//! That repository only records the commit of a submodule. If its checkout has the old and the new one, its files are
//! compared like those of a directory. Otherwise, loading reports the submodule as undecided, unless its schemas are
//! unchanged.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::followed::FollowedPath;
use super::moves::crossing_files;
use crate::history::Notes;
use crate::model::{Diagnostic, Result};
use crate::source::arguments::{Extent, LoadOptions, Source, place_of};
use crate::source::context::LoadContext;
use crate::source::plan::job::{
    Against, ChangeScope, Job, PlannedVersion, VersionRole, VersionSource,
};
use crate::vfs::{Snapshot, TrackedPath, TreePath};

/// Plans the job for a path in a submodule. Returns `None` if the path is outside submodules in both
/// versions, or if a transitive strategy has several commits to compare with.
pub fn job(
    context: &LoadContext<'_>,
    options: LoadOptions<'_>,
    followed: &FollowedPath,
    against: &Against<'_>,
) -> Result<Option<Job>> {
    let FollowedPath { new, snapshots, .. } = followed;
    let (Some(changes), Some(base)) = (&followed.changes, snapshots.last()) else {
        return Ok(None);
    };
    let old_submodule = new.in_snapshot(base).enclosing_submodule()?;
    let Some(submodule) = new.enclosing_submodule()?.or(old_submodule) else {
        return Ok(None);
    };
    if options.is_transitive() && snapshots.len() > 1 {
        return Ok(None);
    }

    let disk = context.workspace().disk();
    let on_disk = |path| disk.at(new.repository.display_path(path).unwrap_or_default());
    let place = on_disk(&new.path);
    let is_missing = on_disk(&submodule).join(".git").exists()? && !place.exists()?;

    // With a root, the schemas must still be loaded to find that type, although nothing is compared.
    let source = match options.extent {
        Extent::Roots => PlannedVersion::at(&place).source,
        Extent::Files => VersionSource::Emptied(place.clone()),
    };
    let baseline = PlannedVersion::new(base.origin(&new.path), source.clone());
    let proposed = PlannedVersion {
        role: VersionRole::Proposed,
        changes: Some(ChangeScope {
            diff: changes.diff.clone(),
            checked: submodule,
        }),
        ..PlannedVersion::new(place.origin(), source)
    };
    let mut job = Job::of(vec![baseline, proposed]);
    job.provenance.base = Some(base.clone());
    if let Against::Base(base) = against {
        job.provenance.compared_with = Some(base.description.clone());
    }
    include_updated(context, options, &mut job, followed)?;
    if is_missing
        && matches!(
            job.versions[0].source,
            VersionSource::Emptied(_) | VersionSource::Unavailable(_)
        )
    {
        return Err(disk.missing(&place.path));
    }
    Ok(Some(job))
}

/// Gives the last two versions of `job` the files of the submodules that the change updates.
///
/// A transitive strategy would also need the earlier commits of a submodule, so the update then stays undecided. So
/// does one behind a symlink, which git's listing takes for broken.
pub fn include_updated(
    context: &LoadContext<'_>,
    options: LoadOptions<'_>,
    job: &mut Job,
    followed: &FollowedPath,
) -> Result<()> {
    let (Some(ChangeScope { diff, checked }), Some(base), false) = (
        &followed.changes,
        followed.snapshots.last(),
        options.is_transitive(),
    ) else {
        return Ok(());
    };
    if diff.files.links.is_empty() {
        return Ok(());
    }
    let targets = symlink_targets(&followed.new)?;
    let is_wanted = |submodule: &Path| {
        let location = followed.new.repository.directory().join(submodule);
        let overlaps =
            |target: &PathBuf| target.starts_with(&location) || location.starts_with(target);
        !targets.iter().any(overlaps)
    };
    let (Some(diff), Some(proposed)) = (diff.through_submodules(is_wanted)?, job.proposed()) else {
        return Ok(());
    };

    let proposed = PlannedVersion {
        source: source_at(context, proposed, &diff.roots.new.join(checked)),
        changes: Some(ChangeScope {
            diff: diff.clone(),
            checked: checked.clone(),
        }),
        ..proposed.clone()
    };
    job.versions.pop();
    // A commit that only has schemas in submodules was taken for one without any.
    let baseline = job
        .versions
        .pop_if(|last| last.version.origin == base.origin(last.version.origin.path().as_ref()));
    let baseline = baseline.unwrap_or_else(|| {
        (job.notes, job.provenance.why_new) = (Notes::default(), None);
        PlannedVersion::emptied(diff.roots.old.join(checked))
    });
    let old_path = baseline.version.origin.path();
    job.versions.push(PlannedVersion {
        source: source_at(context, &baseline, &diff.roots.old.join(old_path)),
        commit: Some(base.clone()),
        ..baseline.clone()
    });
    job.versions.push(proposed);

    // A type can move between the checked path and a submodule outside it.
    if options.extent == Extent::Files {
        let mut crossing = crossing_files(context, &diff, checked, &job.avro_in_json)?;
        crossing.retain(|file| !job.move_candidates.contains(file));
        job.move_candidates.extend(crossing);
    }
    Ok(())
}

/// Returns a note for each updated submodule whose checkout has another commit than the index, as after switching
/// branches. The checkout is what gets compared, so a local check can pass an update that fails in CI.
pub fn stale_checkouts(
    FollowedPath { new, snapshots, .. }: &FollowedPath,
) -> Result<Vec<Diagnostic>> {
    let (Some(base), None) = (snapshots.last(), new.tree.snapshot()) else {
        return Ok(Vec::new());
    };
    if new.all_files()?.submodules().next().is_none() {
        return Ok(Vec::new());
    }
    let mut notes = Vec::new();
    let index = new.in_snapshot(&Snapshot::of_index(&new.repository)?);
    for link in &index.diff_since(base)?.files.links {
        if let Some(checkout) = new.submodule(link)?
            && checkout.commit_id()?.as_ref() != Some(&link.ids.new)
        {
            notes.push(Diagnostic::note(format!(
                "submodule `{}` was checked as it is on disk; to check the commit that the branch records, run `git submodule update`",
                link.path
            )));
        }
    }
    Ok(notes)
}

/// Returns the locations that the symlinks of a repository lead to, except for loops.
fn symlink_targets(state: &TrackedPath) -> Result<Vec<PathBuf>> {
    let disk = state.tree.workspace().disk();
    let mut targets = Vec::new();
    for link in state.all_files()?.symlinks() {
        let link = state.top().join(link);
        let text = match link.tree.symlink_text(&link.path) {
            Err(_) if link.tree.may_be_unfetched(&link.path)? => None,
            text => text?,
        };
        let target = text.map(|text| disk.at(link.location().with_file_name(text)));
        let locations = target.iter().flat_map(TreePath::locations);
        targets.extend(locations.filter(|target| !link.location().starts_with(target)));
    }
    Ok(targets)
}

/// Returns how to read the `planned` version at a `place` that has more files than its own.
fn source_at(
    context: &LoadContext<'_>,
    planned: &PlannedVersion,
    place: &TreePath,
) -> VersionSource {
    let version = PlannedVersion::at(place);
    match (&planned.source, version.missing_error(context)) {
        (VersionSource::Directory(_), _) => VersionSource::Directory(place.clone()),
        (_, Some(_)) => VersionSource::Emptied(place.clone()),
        (_, None) => version.source,
    }
}

/// Finds a tracked symlink in the path of `source` that leads out of its repository.
pub fn symlink_into_other_repository(
    context: &LoadContext<'_>,
    source: &Source,
) -> Result<Option<TrackedPath>> {
    let disk = context.workspace().disk();
    let Some(path) = place_of(source) else {
        return Ok(None);
    };
    for link in disk.absolute(&path).ancestors() {
        if disk.is_symlink(link)?
            && let (Some(parent), Some(name)) = (link.parent(), link.file_name())
            && let (Some(mut outer), Some(inner)) = (disk.track(parent)?, disk.track(link)?)
            && !Arc::ptr_eq(&outer.repository, &inner.repository)
        {
            outer.path.push(name);
            return Ok(outer.repository.is_tracked(&outer.path)?.then_some(outer));
        }
    }
    Ok(None)
}
