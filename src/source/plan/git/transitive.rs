//! Finds the history of a transitive strategy, if the user names none.
//!
//! The versions before the default baseline are the releases that the branch contains. Without
//! releases, they are the first-parent commits that changed the checked schemas.

use std::collections::BTreeSet;

use itertools::Itertools;

use super::commits::other_imports;
use super::renames::old_paths;
use crate::history::HistoryGap;
use crate::model::{MissingData, Result, with_slashes};
use crate::source::arguments::Source;
use crate::source::context::LoadContext;
use crate::source::plan::job::{Job, PlannedVersion, VersionRole};
use crate::vfs::{BaseCommit, ChangedFile, Snapshot, TrackedPath};

/// The maximum number of versions before the baseline.
const MAX_VERSIONS: usize = 1_000;

/// The approximate memory that a version needs for each file in the repository.
const LISTED_FILE_BYTES: u64 = 100;

/// The checked path in one commit.
struct PastPath {
    snapshot: Snapshot,
    tracked: TrackedPath,
}

/// Puts the earlier versions in front of a job that compares `source` with its default baseline.
pub fn add_history(context: &LoadContext<'_>, source: &Source, job: &mut Job) -> Result<()> {
    let Some(base) = job.provenance.base.clone() else {
        return Ok(());
    };
    let proposed = context.track(source)?;
    let base = PastPath::find(&proposed, base)?;

    // Without a change, there can only be breaks that the baseline already had.
    let has_changes = job
        .changes()
        .is_some_and(|changes| changes.has_changes_besides(&BTreeSet::new()));
    if job.versions.len() < 2 || !(has_changes || context.inputs.is_deployment) {
        job.provenance.gap = Some(HistoryGap::LeftOut);
        return Ok(());
    }
    if proposed.repository.is_shallow()?
        && let Some(shallow) =
            BaseCommit::incomplete(&proposed.repository, MissingData::EarlierVersions)?
    {
        job.provenance.gap = Some(HistoryGap::NotFetched(shallow));
        return Ok(());
    }

    let releases = proposed
        .repository
        .releases_in(source.commit().unwrap_or("HEAD"))?;
    let mut earlier = in_releases(context, &base, releases)?;
    if earlier.is_empty() {
        earlier = commits_before(context, &base)?;
    }
    earlier.retain(|past| past.snapshot.commit != base.snapshot.commit);
    let limit = version_limit(context, &base.snapshot)?;
    if earlier.len() > limit {
        earlier.truncate(limit);
        job.provenance.gap = Some(HistoryGap::TooLong);
    }

    let mut versions = Vec::new();
    for PastPath { snapshot, tracked } in earlier.into_iter().rev() {
        let version = job.version_at(source, &tracked.place());
        if version.absence(context).is_none() {
            versions.push(PlannedVersion {
                role: VersionRole::Inferred,
                commit: Some(snapshot),
                ..version
            });
        }
    }
    job.versions.splice(..0, versions);
    Ok(())
}

impl PastPath {
    /// Follows a `later` path back to `snapshot`, across a rename.
    fn find(later: &TrackedPath, snapshot: Snapshot) -> Result<Self> {
        let mut tracked = later.in_snapshot(&snapshot);
        if let Some(path) = old_paths(later, std::slice::from_ref(&snapshot))?.pop() {
            tracked.path = path;
        }
        Ok(Self { snapshot, tracked })
    }

    fn exists(&self) -> Result<bool> {
        self.snapshot.exists(&self.tracked.path)
    }
}

/// Returns the `releases` that have schemas at the path of `base`. Both lists have the latest first.
fn in_releases(
    context: &LoadContext<'_>,
    base: &PastPath,
    releases: Vec<Snapshot>,
) -> Result<Vec<PastPath>> {
    let limit = version_limit(context, &base.snapshot)?;
    let mut found = Vec::new();
    for release in releases {
        let later = found.last().unwrap_or(base);
        let past = PastPath::find(&later.tracked, release)?;
        if PlannedVersion::at(&past.tracked.place(), None)
            .absence(context)
            .is_none()
        {
            found.push(past);
        }
        // One may be the baseline, and another shows that the limit is exceeded.
        if found.len() > limit + 1 {
            break;
        }
    }
    Ok(found)
}

/// Lists the first-parent commits that changed the schemas of `base` or their imports, latest first.
/// Omits the latest one, whose schemas are those of `base`.
fn commits_before(context: &LoadContext<'_>, base: &PastPath) -> Result<Vec<PastPath>> {
    let repository = &base.tracked.repository;
    let mut found = Vec::new();

    // Each round covers the commits in which the schemas had the same path.
    let mut latest = PastPath::find(&base.tracked, base.snapshot.clone())?;
    while let Some(start) = &latest.snapshot.commit
        && found.len() <= MAX_VERSIONS + 1
        && latest.exists()?
    {
        let path = with_slashes(&latest.tracked.path);
        let imports = other_imports(context, &latest.tracked)?;
        let paths = imports
            .iter()
            .chain([&path])
            .map(String::as_str)
            .collect_vec();
        let log = repository.log_of_files(start, &paths)?;

        let is_checked = context
            .checked(&latest.tracked.path)
            .file_filter(&latest.snapshot, &log)?;
        let Some(first) = log
            .iter()
            .rposition(|commit| commit.files.iter().any(&is_checked))
        else {
            break;
        };
        let counts = |file: &ChangedFile| is_checked(file) || imports.contains(&file.path);
        for commit in log[..=first]
            .iter()
            .filter(|commit| commit.files.iter().any(counts))
        {
            let snapshot = commit.snapshot(repository);
            let tracked = latest.tracked.in_snapshot(&snapshot);
            found.push(PastPath { snapshot, tracked });
        }
        drop(is_checked);

        let (Some(oldest), Some(parent)) = (found.last(), &log[first].parent) else {
            break;
        };
        latest = PastPath::find(&oldest.tracked, repository.snapshot_of_id(parent, parent)?)?;
    }
    Ok(found.into_iter().skip(1).collect())
}

/// Returns how many versions fit in memory, as far as the size of the repository decides that.
fn version_limit(context: &LoadContext<'_>, base: &Snapshot) -> Result<usize> {
    let file_count = base.all_files()?.paths().count().max(1) as u64;
    let fitting = context.inputs.max_size.bytes() / (file_count * LISTED_FILE_BYTES);
    Ok(usize::try_from(fitting)
        .unwrap_or(usize::MAX)
        .min(MAX_VERSIONS))
}
