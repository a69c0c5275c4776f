//! Which of the files in `.protoward/` apply to the versions of a history.

use std::sync::Arc;

use foldhash::HashMap;

use super::versions::History;
use crate::model::AcceptFile;
use crate::vfs::SnapshotId;

/// Some accept files, in the order of their file names.
pub type AcceptFileList = Arc<[Arc<AcceptFile>]>;

/// The accept files that apply to the changes in some histories.
#[derive(Clone, Debug, Default)]
pub struct AcceptFiles {
    /// For each commit that a history is compared with, the accept files that it does not have yet.
    pub since_commit: HashMap<SnapshotId, AcceptFileList>,
    /// All accept files, which apply to the versions that are not from a commit. They are only read
    /// if there is such a version.
    pub all: Option<AcceptFileList>,
}

impl AcceptFiles {
    /// Returns those that apply to a comparison with the version that has the index `existing`.
    /// For a finding that is about no existing version, the baseline counts.
    pub fn since(&self, history: &History, existing: Option<usize>) -> &[Arc<AcceptFile>] {
        let commit = match existing {
            Some(index) if index + 1 < history.versions.len() => &history.versions[index].commit,
            _ => &history.base,
        };
        let list = match commit {
            Some(commit) => self.since_commit.get(commit),
            None => self.all.as_ref(),
        };
        list.map_or(&[], |list| list)
    }
}
