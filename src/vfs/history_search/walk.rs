//! Follows declarations back through the first-parent history of the baseline.
//!
//! A single log covers many files. No other file is read as long as a declaration stays in its
//! file. At the commit that added the declaration to that file, the language searches the commit's other
//! files. If the declaration was moved from one of them, a new log continues with that file.

use std::collections::BTreeMap;
use std::mem;
use std::sync::Arc;

use super::archive::{Archive, ArchivedText, ReadPurpose};
use crate::model::{OldNew, Result};
use crate::vfs::git::{ChangedFile, CommitRange};

/// The maximum number of earlier versions of a declaration. A busy file can have many more, in which
/// only its other declarations changed.
const MAX_VERSIONS: usize = 1_000;

/// The maximum number of paths per log, which can end up on the command line of git.
const MAX_PATHS: usize = 200;

/// The part of a history walk that depends on the language.
pub trait Trace {
    type Declaration;

    /// Looks up the `followed` declarations in `text`, which is their file as it was before `commit`, and
    /// updates their presence. If the text is invalid, or does not change these declarations, they are left
    /// as they are. Returns whether the version counts toward [`MAX_VERSIONS`], because they may differ in it.
    fn search_version(
        &mut self,
        text: ArchivedText,
        followed: &mut [Followed<Self::Declaration>],
        commit: &str,
    ) -> bool;

    /// Searches the older of two `commits` for the declarations that the newer commit `added` to their
    /// files. Updates the path and presence of each declaration that was only moved or renamed.
    fn find_moves(
        &mut self,
        archive: &mut Archive,
        commits: OldNew<&str>,
        added: &mut [Followed<Self::Declaration>],
    ) -> Result<()>;
}

/// A declaration that the history search follows, at the current point of the walk. Unrelated to the
/// followed types of a found version.
pub struct Followed<D> {
    pub declaration: D,
    /// The file in which the walk last saw the declaration, relative to the repository root.
    pub path: Arc<str>,
    pub presence: Presence,
    versions_seen: usize,
}

/// Whether a declaration exists at the current point of a walk.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Presence {
    Present,
    /// Older commits can still contain the declaration, because it may have been removed and later
    /// restored.
    Absent,
    /// The language has learned all that it needs, so the walk drops the declaration.
    Irrelevant,
}

impl<D> Followed<D> {
    /// Starts following a declaration of the baseline.
    pub fn new(declaration: D, path: &str) -> Self {
        Self {
            declaration,
            path: path.into(),
            presence: Presence::Present,
            versions_seen: 0,
        }
    }

    /// Sets the presence at the start. The baseline may once have had a declaration that it lacks.
    #[must_use]
    pub fn with_presence(self, presence: Presence) -> Self {
        Self { presence, ..self }
    }

    pub fn is_present(&self) -> bool {
        self.presence == Presence::Present
    }
}

impl Archive {
    /// Passes the version of each declaration's file before each of `commits` to `trace`, newest first.
    pub fn walk<T: Trace>(
        &mut self,
        commits: CommitRange<'_>,
        trace: &mut T,
        declarations: impl IntoIterator<Item = Followed<T::Declaration>>,
    ) -> Result<()> {
        let mut walk = CommitWalk {
            archive: self,
            trace,
            excluded: commits.excluded,
            pending: Vec::new(),
        };
        for followed in declarations {
            walk.queue(commits.last, followed);
        }
        while let Some(query) = walk.pending.pop() {
            walk.run(query)?;
        }
        Ok(())
    }
}

/// One log, and the declarations that follow it.
struct LogQuery<D> {
    start: String,
    files: BTreeMap<Arc<str>, Vec<Followed<D>>>,
}

struct CommitWalk<'a, T: Trace> {
    archive: &'a mut Archive,
    trace: &'a mut T,
    excluded: Option<&'a str>,
    pending: Vec<LogQuery<T::Declaration>>,
}

impl<T: Trace> CommitWalk<'_, T> {
    /// Schedules a declaration to be followed backwards from commit `start`. Declarations with the same
    /// `start` share a query, up to [`MAX_PATHS`] files.
    fn queue(&mut self, start: &str, followed: Followed<T::Declaration>) {
        let path = Arc::clone(&followed.path);
        for query in self.pending.iter_mut().rev() {
            let has_room = query.files.len() < MAX_PATHS || query.files.contains_key(&path);
            if query.start == start && has_room {
                query.files.entry(path).or_default().push(followed);
                return;
            }
        }
        self.pending.push(LogQuery {
            start: start.to_owned(),
            files: BTreeMap::from([(path, vec![followed])]),
        });
    }

    fn run(&mut self, LogQuery { start, mut files }: LogQuery<T::Declaration>) -> Result<()> {
        let paths: Vec<&str> = files.keys().map(|path| &**path).collect();
        let range = CommitRange {
            last: &start,
            excluded: self.excluded,
        };
        for commit in self.archive.log(range, &paths)?.unwrap_or_default() {
            let Some(parent) = &commit.parent else {
                if files.values().flatten().any(Followed::is_present) {
                    self.archive.note_end_of_log(&commit)?;
                }
                break;
            };

            let mut added = Vec::new();
            for change in &commit.files {
                if let Some(file) = files.get_mut(&*change.path) {
                    added.extend(self.undo_change(file, change, &commit.id)?);
                }
            }
            if added.is_empty() {
                continue;
            }

            let commits = OldNew {
                old: parent.as_str(),
                new: &commit.id,
            };
            self.trace.find_moves(self.archive, commits, &mut added)?;
            added.retain(|followed| followed.presence != Presence::Irrelevant);
            for followed in added {
                match files.get_mut(&followed.path) {
                    Some(file) => file.push(followed),
                    None => self.queue(parent, followed),
                }
            }
        }
        Ok(())
    }

    /// Looks up `declarations` in their file as it was before `commit`. Removes and returns those that the
    /// commit added, since they may have been moved from elsewhere.
    fn undo_change(
        &mut self,
        declarations: &mut Vec<Followed<T::Declaration>>,
        change: &ChangedFile,
        commit: &str,
    ) -> Result<Vec<Followed<T::Declaration>>> {
        self.drop_at_limit(declarations);
        if declarations.is_empty() {
            return Ok(Vec::new());
        }

        let were_present: Vec<bool> = declarations.iter().map(Followed::is_present).collect();
        if let Some(id) = &change.ids.old {
            match self.archive.read(&change.path, id, ReadPurpose::Version)? {
                Some(text) => {
                    let may_differ = self.trace.search_version(text, declarations, commit);
                    for followed in declarations.iter_mut() {
                        followed.versions_seen += usize::from(may_differ);
                    }
                }
                // Give up on these declarations. The archive has recorded that the search is incomplete.
                None => declarations.clear(),
            }
        } else {
            for followed in declarations.iter_mut() {
                followed.presence = Presence::Absent;
            }
        }

        let mut added = Vec::new();
        for (followed, was_present) in mem::take(declarations).into_iter().zip(were_present) {
            match followed.presence {
                Presence::Absent if was_present => added.push(followed),
                Presence::Absent | Presence::Present => declarations.push(followed),
                Presence::Irrelevant => {}
            }
        }
        Ok(added)
    }

    /// Drops the declarations that have reached a limit.
    fn drop_at_limit(&mut self, declarations: &mut Vec<Followed<T::Declaration>>) {
        let is_exhausted = self.archive.is_exhausted(ReadPurpose::Version);
        for followed in mem::take(declarations) {
            if !is_exhausted && followed.versions_seen < MAX_VERSIONS {
                declarations.push(followed);
            } else if followed.is_present() {
                // The search is incomplete only if it has not reached the commit that added the
                // declaration. Shallow clones are treated the same way.
                self.archive.note_limit();
            }
        }
    }
}
