//! Reads one version from each commit of a revision.
//!
//! Old commits cannot be corrected any more. So it is no error if they lack the schema, or have an
//! invalid one, unless the user asked for exactly that version.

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
    /// What names the commits.
    pub(super) revision: &'a Revision,
    pub(super) tracked: &'a TrackedPath,
    pub(super) choice: PathChoice,
    /// Whether the path is the checked one, so that the commits are its past.
    pub(super) is_checked_path: bool,
    pub(super) kind: PathKind,
    /// The sources that have to be read, unless all have to.
    pub(super) chosen: Option<&'a LoadSelection>,
    /// The version from the preceding argument, if these commits continue its history.
    pub(super) previous: Option<&'a Input>,
    /// The versions that have been read.
    pub(super) history: History,
}

/// Who chose the path that is read.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum PathChoice {
    /// The user, with `git:REF:PATH`.
    Named,
    /// It is that of the proposed schema, which may have been moved, or may be new.
    Followed,
}

/// Where a commit is among those of its revision.
#[derive(Clone, Copy, PartialEq, Eq)]
enum CommitAge {
    Earlier,
    Latest,
}

impl CommitReader<'_> {
    /// Reads a version from each commit, oldest first. Commits that lack the path are skipped.
    pub(super) fn read(mut self, snapshots: &[Snapshot]) -> Result<History> {
        let Some(latest) = snapshots.last() else {
            // A revision can name no commit at all, such as the tags before the first release.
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
                // Types may have moved to the path, even if it did not exist.
                Ok(exists) if exists || searches_repository(self.chosen) => {
                    self.read_commit(snapshots, index, path)?;
                    // The commits so far without the path are just older than this schema.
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

    /// Adds a note if the `latest` commit is the checked one itself, or if files seem to have
    /// moved into the path since. The comparison then sees less than the user expects.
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

    /// Whether early commits may lack the path because the schema was elsewhere then. A path that
    /// the user named is not followed through moves, so it may be wrong for old releases.
    fn may_have_outdated_path(&self) -> bool {
        self.choice == PathChoice::Named && matches!(self.revision, Revision::Tags { .. })
    }

    /// Reads the commit with this `index`, which has the schema at `path`.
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

    /// Returns the last of the `earlier` commits, or else that of the preceding argument.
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

    /// Returns the id of a commit, if it is in the past of the checked path.
    fn past_commit(&self, snapshot: &Snapshot) -> Option<SnapshotId> {
        if self.is_checked_path {
            Some(snapshot.id())
        } else {
            None
        }
    }

    /// Adds the submodules that changed between the last version that was read and the next commit.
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

    /// Adds what was read from one commit.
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

    /// Leaves out a commit from before the first schema was added.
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

    /// Leaves out a version that has an `error`, and reports that.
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

    /// Says which commits lack the path. Fails if the user named it, and no commit has it.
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
            "`{path}` is new: it does not exist in {}; \
             if it was moved, name its old path: `--against git:{}:OLD-PATH`",
            last.name, self.revision
        ));
        Ok(())
    }
}
