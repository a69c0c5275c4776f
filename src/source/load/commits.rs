//! Reads one version from each commit of a revision.
//!
//! Old commits cannot be fixed, so a missing or invalid schema is only an error if the user
//! requested that exact version.

use std::path::Path;
use std::rc::Rc;
use std::sync::Arc;

use crate::lang::LoadSelection;
use crate::model::rules::file_skipped;
use crate::model::{Diagnostic, ErrorKind, InputError, OldNew, Result, with_slashes};
use crate::source::context::LoadContext;
use crate::source::history::{History, Input, NewSchema};
use crate::source::read::directory::PathKind;
use crate::source::read::{Reader, searches_repository};
use crate::source::tracked::TrackedPath;
use crate::vfs::{FileTree, Revision, Snapshot, SnapshotId};
use crate::wording;

/// Reads a path from several commits.
pub(super) struct CommitReader<'a> {
    pub(super) context: &'a LoadContext<'a>,
    pub(super) revision: &'a Revision,
    pub(super) tracked: &'a TrackedPath,
    pub(super) choice: PathChoice,
    /// Whether the commits are the history of the checked path itself.
    pub(super) is_checked_path: bool,
    pub(super) kind: PathKind,
    /// The files to read, or `None` for all files.
    pub(super) chosen: Option<&'a LoadSelection>,
    /// The version from the preceding argument, if these commits continue its history.
    pub(super) previous: Option<&'a Input>,
    /// The versions read so far.
    pub(super) history: History,
}

/// How the path to read from each commit was chosen.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum PathChoice {
    /// Specified explicitly with `git:REF:PATH`.
    Named,
    /// Taken from the proposed schema, which may be new or have moved.
    Followed,
}

/// Whether a commit is the latest of those that a revision resolves to.
#[derive(Clone, Copy, PartialEq, Eq)]
enum CommitAge {
    Earlier,
    Latest,
}

impl CommitReader<'_> {
    /// Reads a version from each commit, oldest first. Skips commits where the path does not exist.
    pub(super) fn read(mut self, snapshots: &[Snapshot]) -> Result<History> {
        let Some(latest) = snapshots.last() else {
            // A revision can resolve to zero commits, such as a tag pattern before the first
            // release.
            self.history.evidence_of_new = Some(NewSchema::NoCommit);
            return Ok(self.history);
        };

        let paths = match self.choice {
            PathChoice::Named => vec![self.tracked.path.clone(); snapshots.len()],
            PathChoice::Followed => self.tracked.old_paths(snapshots)?,
        };
        if self.choice == PathChoice::Followed {
            self.warn_if_comparison_misleads(latest)?;
        }

        let mut without_path = Vec::new();
        for (index, (snapshot, path)) in snapshots.iter().zip(&paths).enumerate() {
            let origin = snapshot.origin(path);
            match snapshot.contains(path) {
                // A repository-wide search reads the commit even if the path is missing, because
                // its types may have been declared elsewhere.
                Ok(exists) if exists || searches_repository(self.chosen) => {
                    self.read_commit(snapshots, index, path)?;
                    // Earlier commits without the path simply predate the schema.
                    if !self.may_have_outdated_path() {
                        without_path.clear();
                    }
                }
                Ok(_) => {
                    self.history.skip(origin.argument(), "does not exist there");
                    without_path.push(snapshot);
                }
                Err(error) => self.history.versions.push(Input::unreadable(origin, error)),
            }
        }
        self.report_commits_without_path(&without_path)?;

        self.history.base = self.past_commit(latest);
        Ok(self.history)
    }

    /// Adds a note if `latest` is the commit being checked, or if files appear to have moved into
    /// the path since then. In both cases the comparison covers less than the user expects.
    fn warn_if_comparison_misleads(&mut self, latest: &Snapshot) -> Result<()> {
        let tracked = self.tracked;
        let notes = [
            tracked.note_if_compared_with_itself(self.revision, latest)?,
            tracked.note_if_moved_into(latest)?,
        ];
        self.history
            .diagnostics
            .extend(notes.into_iter().flatten().map(Diagnostic::Note));
        Ok(())
    }

    /// Whether the schema may have lived elsewhere in early commits. Explicit paths don't follow
    /// renames, so they can be wrong for old releases.
    fn may_have_outdated_path(&self) -> bool {
        self.choice == PathChoice::Named && matches!(self.revision, Revision::Tags { .. })
    }

    /// Reads the schema at `path` in `snapshots[index]`.
    fn read_commit(&mut self, snapshots: &[Snapshot], index: usize, path: &Path) -> Result<()> {
        let snapshot = &snapshots[index];
        if path != self.tracked.path {
            self.history.diagnostics.note(format!(
                "`{}` was moved: comparing with `{}`",
                with_slashes(&self.tracked.path),
                snapshot.origin(path).argument()
            ));
        }
        if let Some(old) = &self.preceding_commit(&snapshots[..index])? {
            self.add_changed_submodules(OldNew { old, new: snapshot }, path)?;
        }

        let age = if index + 1 == snapshots.len() {
            CommitAge::Latest
        } else {
            CommitAge::Earlier
        };
        let reader = Reader::new(self.context, FileTree::Git(snapshot.clone()), self.chosen);
        let mut read = reader.schema(path, self.kind);
        for input in &mut read.versions {
            input.commit = self.past_commit(snapshot);
        }
        self.add(read, age);
        Ok(())
    }

    /// Returns the last commit in `earlier`, falling back to the preceding argument's commit.
    fn preceding_commit(&self, earlier: &[Snapshot]) -> Result<Option<Snapshot>> {
        let ([], Some(id)) = (
            earlier,
            self.previous.and_then(|input| input.commit.as_ref()),
        ) else {
            return Ok(earlier.last().cloned());
        };
        let snapshot = id.open(&self.context.repositories)?;
        Ok(Rc::ptr_eq(&snapshot.repository, &self.tracked.repository).then_some(snapshot))
    }

    /// Returns the snapshot's ID if it is part of the checked path's history.
    fn past_commit(&self, snapshot: &Snapshot) -> Option<SnapshotId> {
        if self.is_checked_path {
            Some(snapshot.id())
        } else {
            None
        }
    }

    /// Reports submodules that changed between the last version read and the next commit.
    fn add_changed_submodules(&mut self, commits: OldNew<&Snapshot>, path: &Path) -> Result<()> {
        let Some(last) = self.history.versions.last().or(self.previous) else {
            return Ok(());
        };
        if !commits.old.exists(Path::new(".gitmodules"))? {
            return Ok(());
        }

        let mut next = self.tracked.clone();
        path.clone_into(&mut next.path);
        next.snapshot = Some(commits.new.clone());

        for violation in
            next.changed_submodules_and_symlinks(commits.old, last.schemas(), self.context)?
        {
            let existing = Some(Arc::clone(&last.version));
            self.history.violations.push(violation.against(existing));
        }
        Ok(())
    }

    /// Adds the versions read from one commit.
    fn add(&mut self, read: History, age: CommitAge) {
        let is_followed = self.choice == PathChoice::Followed;
        let [input] = &read.versions[..] else {
            self.history.append(read);
            return;
        };

        let has_no_schema = input.error_of_kind(ErrorKind::NoSchema).is_some();
        let has_predecessor = self.previous.is_some() || !self.history.versions.is_empty();
        if has_no_schema && has_predecessor {
            self.history.versions.push(input.emptied());
        } else if has_no_schema && is_followed {
            self.skip_before_first_schema(input, age);
        } else if let Some(error) = input.error_of_kind(ErrorKind::InvalidSchema)
            && (is_followed || age == CommitAge::Earlier)
        {
            self.skip_invalid(input, error, age);
        } else {
            self.history.append(read);
        }
    }

    fn skip_before_first_schema(&mut self, input: &Input, age: CommitAge) {
        self.history.evidence_of_new = Some(NewSchema::NotInGit);
        let name = input.version.origin.argument();
        self.history.skip(name, "has no schemas");

        if age == CommitAge::Latest {
            let revision = self.revision;
            let note = format!("all schemas are new: there are none in `git:{revision}`");
            self.history.diagnostics.note(note);
        }
    }

    /// Skips an invalid version and records a violation for it.
    fn skip_invalid(&mut self, input: &Input, error: &InputError, age: CommitAge) {
        let file = match &error.location {
            Some(location) => &location.file,
            None => &input.version.origin,
        };
        let violation = file_skipped::had_errors(file.path(), error);

        match age {
            CommitAge::Earlier => {
                let existing = Some(Arc::clone(&input.version));
                self.history.violations.push(violation.against(existing));
            }
            CommitAge::Latest => {
                self.history.evidence_of_new = Some(NewSchema::Skipped);
                self.history.violations.push(violation);
            }
        }
    }

    /// Adds a note listing the commits without the path. Fails if an explicit path exists in no
    /// commit.
    fn report_commits_without_path(&mut self, commits: &[&Snapshot]) -> Result<()> {
        let Some(last) = commits.last() else {
            return Ok(());
        };
        let path = with_slashes(&self.tracked.path);

        if !self.history.versions.is_empty() {
            let names = wording::list(commits.iter().map(|snapshot| &snapshot.name));
            let note = format!("not compared with {names}, where `{path}` does not exist");
            self.history.diagnostics.note(note);
            return Ok(());
        }
        if self.choice == PathChoice::Named {
            return Err(last.missing(&self.tracked.path));
        }

        self.history.evidence_of_new = Some(NewSchema::NotInGit);
        self.history.diagnostics.note(format!(
            "`{path}` is new: it does not exist in {}; if it was moved, pass its old path: \
             `--against git:{}:OLD-PATH`",
            last.name, self.revision
        ));
        Ok(())
    }
}
