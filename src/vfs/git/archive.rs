//! Reads logs and old versions of files for a history search, within limits.
//!
//! A shallow or partial clone may lack them, and a history may be too long to read. Neither is an
//! error: the search ends there, and [`Archive::into_incomplete`] says why.

use std::rc::Rc;
use std::sync::Arc;

use super::log::{ChangedFile, LoggedCommit};
use super::repository::Repository;
use crate::model::{ErrorKind, Incomplete, IncompleteCause, MissingData, OldNew, Result};

/// How many bytes are read for each [`ReadPurpose`].
const MAX_BYTES: usize = 64 << 20;

/// How often `git log` runs.
const MAX_LOGS: usize = 500;

/// The minimum cost of comparing two commits, which limits the number of comparisons.
const BYTES_PER_COMPARISON: usize = 64 << 10;

/// Why a file is read. Each purpose has its own limit, so that a few huge commits do not end the
/// search for types that never moved.
#[derive(Clone, Copy)]
pub enum ReadPurpose {
    /// It is another version of the file that declares a type.
    Version,
    /// A type may have moved from it, or to it.
    Move,
}

/// One version of a file.
pub struct ArchivedText {
    /// Its path in the repository.
    pub path: Arc<str>,
    pub bytes: Vec<u8>,
}

/// The commits of a repository, as far as the clone has them and the limits allow.
pub struct Archive {
    pub repository: Rc<Repository>,
    missing_from_clone: Option<Incomplete>,
    has_reached_limit: bool,
    log_count: usize,
    version_bytes: usize,
    move_bytes: usize,
}

impl Archive {
    /// How many earlier versions of its file a search follows a type through.
    pub const MAX_VERSIONS: usize = 1_000;

    /// How many paths one [`Self::log`] may get.
    pub const MAX_PATHS: usize = 200;

    pub fn new(repository: Rc<Repository>) -> Self {
        Self {
            repository,
            missing_from_clone: None,
            has_reached_limit: false,
            log_count: 0,
            version_bytes: 0,
            move_bytes: 0,
        }
    }

    /// Lists the first-parent commits that changed some files, from `start` backwards. Returns
    /// `None` if they are out of reach.
    pub fn log(&mut self, start: &str, paths: &[&str]) -> Result<Option<Vec<LoggedCommit>>> {
        if self.log_count >= MAX_LOGS || self.is_exhausted(ReadPurpose::Version) {
            self.note_limit();
            return Ok(None);
        }
        self.log_count += 1;
        self.within_reach(self.repository.log_of_files(start, paths))
    }

    /// Lists the files that differ between two commits. Returns `None` if they are out of reach.
    pub fn changed_files(&mut self, commits: OldNew<&str>) -> Result<Option<Vec<ChangedFile>>> {
        if self.is_exhausted(ReadPurpose::Move) {
            self.note_limit();
            return Ok(None);
        }
        let changed = self.within_reach(self.repository.files_changed_between(commits))?;
        let path_bytes: usize = changed.iter().flatten().map(|file| file.path.len()).sum();
        self.move_bytes += BYTES_PER_COMPARISON + path_bytes;
        Ok(changed)
    }

    /// Reads the object with this id as the file at `path`. Returns `None` if it is out of reach.
    pub fn read(
        &mut self,
        path: &str,
        id: &str,
        purpose: ReadPurpose,
    ) -> Result<Option<ArchivedText>> {
        if self.is_exhausted(purpose) {
            self.note_limit();
            return Ok(None);
        }
        let Some(bytes) = self.within_reach(self.repository.content(id))? else {
            return Ok(None);
        };

        match purpose {
            ReadPurpose::Version => self.version_bytes += bytes.len(),
            ReadPurpose::Move => self.move_bytes += bytes.len(),
        }
        let path = path.into();
        Ok(Some(ArchivedText { path, bytes }))
    }

    /// Whether the byte limit for a purpose is reached.
    pub fn is_exhausted(&self, purpose: ReadPurpose) -> bool {
        match purpose {
            ReadPurpose::Version => self.version_bytes >= MAX_BYTES,
            ReadPurpose::Move => self.move_bytes >= MAX_BYTES,
        }
    }

    /// Turns an answer of git into `None` if it is too large, or missing from a partial clone. Any
    /// other failure stays an error.
    pub fn within_reach<T>(&mut self, answer: Result<T>) -> Result<Option<T>> {
        let error = match answer {
            Ok(value) => return Ok(Some(value)),
            Err(error) => error,
        };
        if error.kind == ErrorKind::TooLarge {
            self.note_limit();
            return Ok(None);
        }

        let what = MissingData::EarlierVersions;
        let Some(incomplete) = self.repository.incomplete_if_partial(what)? else {
            return Err(error);
        };
        self.missing_from_clone.get_or_insert(incomplete);
        Ok(None)
    }

    /// Records that the search skipped something because of a limit.
    pub fn note_limit(&mut self) {
        self.has_reached_limit = true;
    }

    /// Records that the search needs the parent of a commit for which the log lists none.
    pub fn note_end_of_log(&mut self, oldest: &LoggedCommit) -> Result<()> {
        if self.repository.is_root_commit(&oldest.id)? {
            return Ok(());
        }

        // This outweighs that the clone is also partial: no content helps without its commit.
        let what = MissingData::EarlierVersions;
        if let Some(incomplete) = self.repository.incomplete_if_shallow(what)? {
            self.missing_from_clone = Some(incomplete);
        }
        Ok(())
    }

    /// Returns why the search was incomplete, preferring a cause that the user can fix.
    pub fn into_incomplete(self) -> Option<Incomplete> {
        let at_limit = self.has_reached_limit.then_some(Incomplete {
            what: MissingData::EarlierVersions,
            why: IncompleteCause::SearchLimit,
        });
        self.missing_from_clone.or(at_limit)
    }
}
