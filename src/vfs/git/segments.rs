//! The first-parent history that has been read so far, as plain data.

use std::sync::Arc;

use foldhash::HashMap;

use super::logged::LoggedCommit;
use super::objects::{EntryKind, TreeEntry};
use crate::model::{OldNew, Result};

/// What is known about the ranges that exclude the same commit. Branches share the commits before their fork, so each
/// commit is in one [`Segment`].
#[derive(Debug, Default)]
pub(super) struct FirstParents {
    pub(super) segments: Vec<Segment>,
    pub(super) places: HashMap<String, CommitIndex>,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct CommitIndex {
    pub(super) segment: usize,
    pub(super) commit: usize,
}

/// Consecutive commits. If the range goes on, another segment has the parent of the oldest one.
#[derive(Debug)]
pub(super) struct Segment {
    /// Newest first, and without files.
    pub(super) commits: Vec<LoggedCommit>,
    /// By the path of the directory. In a clone without trees, each failure costs a process, so those are kept too.
    pub(super) directories: HashMap<String, Result<DirectoryLog>>,
    pub(super) change_count: u64,
}

/// The changes to the schemas and subdirectories of a directory, by name and newest first.
pub(super) type DirectoryLog = HashMap<String, Vec<EntryChange>>;

#[derive(Debug)]
pub(super) struct EntryChange {
    /// The index in the segment.
    pub(super) commit: usize,
    pub(super) entries: OldNew<Option<TreeEntry>>,
}

impl FirstParents {
    pub(super) fn add(&mut self, commits: Vec<LoggedCommit>) {
        let segment = self.segments.len();
        let places = commits.iter().enumerate();
        self.places.extend(
            places.map(|(commit, logged)| (logged.id.clone(), CommitIndex { segment, commit })),
        );
        self.segments.push(Segment {
            commits,
            directories: HashMap::default(),
            change_count: 0,
        });
    }
}

impl EntryChange {
    /// Returns the trees, if the entry is a directory. A file that replaces a directory is another entry.
    pub(super) fn trees(&self) -> Option<OldNew<Option<Arc<str>>>> {
        let trees = self.ids_of(EntryKind::Directory);
        (trees.old.is_some() || trees.new.is_some()).then_some(trees)
    }

    pub(super) fn ids_of(&self, kind: EntryKind) -> OldNew<Option<Arc<str>>> {
        let entries = self.entries.as_ref();
        entries.map(|entry| entry.as_ref().and_then(|entry| entry.id_if(kind)))
    }
}
