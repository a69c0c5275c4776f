//! A proposed file or directory that is compared with its own earlier versions in git.
//!
//! That is what `git:REF` without a path means, and what happens without `--against`.

use std::path::Path;

use crate::model::{Result, Unseen};
use crate::source::imports::LoadContext;
use crate::source::request::Source;
use crate::source::system::{is_avro, is_proto};
use crate::source::tree::{Snapshot, TrackedPath};

/// A proposed path, and the commits that it is compared with.
pub struct FollowedPath {
    /// Where it is now.
    pub new: TrackedPath,
    /// Oldest first.
    pub snapshots: Vec<Snapshot>,
    /// Why there are no commits, or why the latest one is of no use.
    pub notices: Vec<String>,
    /// Why there may be more commits.
    pub unseen: Vec<Unseen>,
}

impl FollowedPath {
    /// Finds a source in git, and the commits that the revisions in `against` name.
    pub fn find(context: &LoadContext<'_>, source: &Source, against: &[Source]) -> Result<Self> {
        let mut followed = Self {
            new: TrackedPath::find(source, &context.repositories)?,
            snapshots: Vec::new(),
            notices: Vec::new(),
            unseen: Vec::new(),
        };
        for revision in against.iter().filter_map(Source::bare_revision) {
            let commits = followed.new.history(revision)?;
            followed.snapshots.extend(commits.snapshots);
            followed.notices.extend(commits.notice);
            followed.unseen.extend(commits.unseen);
        }

        // Git lists the files in the background, because they are needed next.
        if let Some(latest) = followed.snapshots.last()
            && source.path().is_some_and(Path::is_dir)
        {
            latest.prefetch();
        }
        Ok(followed)
    }

    /// Whether there are Avro files below it, or were in one of the commits.
    pub(super) fn has_avro_files(&self) -> Result<bool> {
        let directory = &self.new.path;
        // The differences come first, because git is meanwhile listing the files.
        for old in &self.snapshots {
            for change in old.diff(self.new.snapshot.as_ref())? {
                if is_avro(&change.path) && Path::new(&change.path).starts_with(directory) {
                    return Ok(true);
                }
            }
        }
        Ok(self.new.all_files()?.below(directory).any(is_avro))
    }

    /// Whether there are `.proto` files below it, or were in one of the commits.
    pub(super) fn has_sources(&self) -> Result<bool> {
        let directory = &self.new.path;
        if self.new.all_files()?.below(directory).any(is_proto) {
            return Ok(true);
        }
        for old in &self.snapshots {
            let files = self.new.repository.files(Some(old))?;
            if files.below(directory).any(is_proto) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Whether one of the commits has nothing at this path.
    pub(super) fn was_missing(&self) -> Result<bool> {
        for old in &self.snapshots {
            if !old.contains(&self.new.path)? {
                return Ok(true);
            }
        }
        Ok(false)
    }
}
