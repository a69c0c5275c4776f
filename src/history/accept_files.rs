//! Selects the accept files that apply to each version of a history.
//!
//! `protoward accept` records intended breaks in files in `.protoward/`. A file that a commit already has
//! covers earlier changes, so it does not apply to a comparison with that commit.

use std::sync::Arc;

use foldhash::HashMap;

use super::sequence::History;
use crate::model::AcceptFile;
use crate::vfs::Snapshot;

/// Accept files, sorted by directory and name.
pub type AcceptFileList = Vec<Arc<AcceptFile>>;

/// The accept files that apply to a set of histories.
#[derive(Clone, Debug, Default)]
pub struct AcceptFiles {
    /// The accept files added since each baseline commit.
    pub since_commit: HashMap<Snapshot, AcceptFileList>,
    /// All accept files, used for versions that don't come from a commit. Loaded only when needed.
    pub all: Option<AcceptFileList>,
}

impl AcceptFiles {
    /// Adds the files of another directory.
    pub fn append(&mut self, other: Self) {
        for (commit, files) in other.since_commit {
            self.since_commit.entry(commit).or_default().extend(files);
        }
        if let Some(files) = other.all {
            self.all.get_or_insert_default().extend(files);
        }
    }

    /// Returns the accept files that apply when comparing against the version at index `existing`,
    /// or against the baseline if `existing` is `None`.
    pub fn since(&self, history: &History, existing: Option<usize>) -> &[Arc<AcceptFile>] {
        let list = match history.commit_of(existing) {
            Some(commit) => self.since_commit.get(commit),
            None => self.all.as_ref(),
        };
        list.map_or(&[], |list| list)
    }
}

impl History {
    /// Returns the commit whose accept files the version at index `existing` includes, if it is one.
    pub fn commit_of(&self, existing: Option<usize>) -> Option<&Snapshot> {
        match existing {
            Some(index) if index + 1 < self.versions.len() => self.versions[index].commit.as_ref(),
            _ => self.provenance.base.as_ref(),
        }
    }
}
