//! Plans the check of a path in a submodule, from the repository that encloses it.
//!
//! That repository only records the submodule's commit, so no schemas are compared. The job passes if the
//! submodule's schemas are unchanged, and loading reports it as undecided otherwise.

use std::sync::Arc;

use super::followed::FollowedPath;
use crate::model::Result;
use crate::source::arguments::{Extent, LoadOptions, Source, place_of};
use crate::source::context::LoadContext;
use crate::source::plan::job::{
    Against, ChangeScope, Job, PlannedVersion, VersionRole, VersionSource,
};
use crate::vfs::TrackedPath;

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
    if on_disk(&submodule).join(".git").exists()? && !place.exists()? {
        return Err(disk.missing(&place.path));
    }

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
    Ok(Some(job))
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
