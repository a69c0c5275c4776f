//! Tells which job of a finished plan reads a changed file.
//!
//! This is derived from the jobs, and not recorded while planning. If planning drops a file, no job claims it.

use std::path::{Path, PathBuf};

use foldhash::HashMap;

use super::job::{Job, SkipReason, VersionSource};
use super::planner::SubjectPlan;
use crate::vfs::{FileChange, TreePath};

/// A job that reads the files at some location.
#[derive(Clone, Copy)]
pub(super) struct Claim<'p> {
    pub(super) subject: &'p SubjectPlan,
    /// The position of the job among those of its subject.
    pub(super) index: usize,
    pub(super) job: &'p Job,
    /// The only kind of change that the job would notice at this location. `None` if it notices all kinds.
    only: Option<FileChange>,
}

/// The jobs and skipped paths of some subjects, by location.
#[derive(Default)]
pub(super) struct Claims<'p> {
    by_location: HashMap<PathBuf, Vec<Claim<'p>>>,
    skipped: HashMap<&'p Path, SkipReason>,
}

impl<'p> Claims<'p> {
    pub(super) fn of(subjects: impl IntoIterator<Item = &'p SubjectPlan>) -> Self {
        let mut claims = Self::default();
        for subject in subjects {
            let skipped = subject.skipped.iter();
            claims
                .skipped
                .extend(skipped.map(|(path, reason)| (&**path, *reason)));
            for (index, job) in subject.jobs.iter().enumerate() {
                claims.add(subject, index, job);
            }
        }
        claims
    }

    fn add(&mut self, subject: &'p SubjectPlan, index: usize, job: &'p Job) {
        for (age, version) in job.versions.iter().rev().enumerate() {
            let only = match age {
                0 if job.proposed().is_some() => None,
                // An entry of a history directory is compared with its predecessor. That covers adding the
                // entry, but not editing it.
                0 => Some(FileChange::Added),
                // An earlier commit covers deleted files, even if the checked path had another name then.
                _ if version.commit.is_some() => Some(FileChange::Deleted),
                _ => continue,
            };
            let place = version.source.place();
            let mut locations = place.map(TreePath::locations).unwrap_or_default();
            if let (VersionSource::Directory(directory), None) = (&version.source, only) {
                // The job also reads the targets of symlinks in the directory. If listing them fails, they
                // remain unclaimed.
                locations.extend(directory.linked_files().unwrap_or_default());
            }
            for location in locations {
                let claims = self.by_location.entry(location).or_default();
                claims.push(Claim {
                    subject,
                    index,
                    job,
                    only,
                });
            }
        }
    }

    /// Returns the jobs that would notice the `change` to the file at `location`, the most specific first.
    pub(super) fn jobs_for(
        &self,
        location: &Path,
        change: FileChange,
    ) -> impl Iterator<Item = Claim<'p>> {
        location.ancestors().flat_map(move |place| {
            let claims = self.by_location.get(place).into_iter().flatten().copied();
            claims.filter(move |Claim { job, only, .. }| {
                let name = location.strip_prefix(place);
                let is_omitted = name.is_ok_and(|name| job.omitted.new.contains(name));
                !is_omitted && only.is_none_or(|noticed| noticed == change)
            })
        })
    }

    /// Whether the file at `location` is itself a version of some job.
    pub(super) fn is_version(&self, location: &Path) -> bool {
        self.by_location.contains_key(location)
    }

    pub(super) fn skip_reason(&self, location: &Path) -> Option<SkipReason> {
        let mut around = location.ancestors();
        around.find_map(|path| self.skipped.get(path)).copied()
    }

    /// Returns all locations that are claimed or skipped.
    pub(super) fn locations(&self) -> impl Iterator<Item = &Path> {
        let claimed = self.by_location.keys().map(PathBuf::as_path);
        claimed.chain(self.skipped.keys().copied())
    }
}
