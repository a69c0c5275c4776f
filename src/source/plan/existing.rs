//! Expands a baseline to versions: files, history directories, commits and registries.

use std::cell::LazyCell;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::directories::baseline_directory::BaselineDirectory;
use super::git::commits::{CommitPlanner, other_imports};
use super::job::{Against, Job, PlannedVersion};
use super::named_versions;
use crate::history::{HistoryGap, HistoryKind, NewSchema};
use crate::lang::is_schema;
use crate::model::{Diagnostic, GitBaseline, Result};
use crate::source::arguments::{LoadOptions, NameResolver, Source};
use crate::source::context::LoadContext;
use crate::source::formats::is_saved_response;
use crate::vfs::{
    BaseCommit, CheckedPath, CheckedRevision, FileChange, GitPath, NamedCommits, Revision,
    Snapshot, TrackedPath, TreePath, is_commit_id, name_or_head, shell_quote,
};

/// Adds the existing versions to a job.
pub(super) struct BaselinePlanner<'a> {
    pub(super) context: &'a LoadContext<'a>,
    /// The source of the proposed schema. `None` in an audit.
    pub(super) proposed: Option<&'a Source>,
    pub(super) options: LoadOptions<'a>,
    pub(super) job: &'a mut Job,
}

impl BaselinePlanner<'_> {
    pub(super) fn add(mut self, against: &Against<'_>) -> Result<()> {
        let sources = match against {
            Against::Base(base) => return self.add_base(base),
            Against::Named(sources) => *sources,
        };
        self.job.provenance.kind = HistoryKind::Explicit;
        // `sources` is also empty if a glob starts at the proposed version, which must remain an error.
        if self.context.inputs.against.is_empty() {
            self.job.provenance.why_new = Some(NewSchema::NoCommit);
        }
        // If the proposed side is excluded too, all types of an included version would look removed.
        let is_excluded = |proposed| named_versions::is_wholly_excluded(self.context, proposed);
        let keeps_exclusions =
            Source::are_bare_revisions(sources) || self.proposed.is_some_and(is_excluded);
        for source in sources {
            self.job.provenance.base = None;
            let first = self.job.versions.len();
            if let Err(error) = self.add_source(source) {
                self.job
                    .versions
                    .push(PlannedVersion::unavailable(source.origin(), error));
            }
            if !keeps_exclusions && source.bare_revision().is_none() {
                named_versions::include(self.context, &mut self.job.versions[first..]);
            }
        }
        Ok(())
    }

    fn add_base(&mut self, base: &BaseCommit) -> Result<()> {
        self.job.provenance.compared_with = Some(base.description.clone());
        let note = base.note.clone().map(Diagnostic::note);
        self.job.notes.diagnostics.extend(note);
        // This source only appears in suggested commands. The commit itself is `base.snapshot`.
        let revision = Revision::Commit(base.description.commit.clone().unwrap_or_default());
        let source = Source::Git {
            revision,
            path: None,
            is_tree: false,
        };
        self.add_commits(&source, &self.find_in_git(None)?, base.snapshot.as_slice())
    }

    fn add_source(&mut self, source: &Source) -> Result<()> {
        match source {
            Source::Git { revision, path, .. } => {
                return self.add_revision(source, revision, path.as_ref());
            }
            Source::Path(path) => {
                let place = self.context.workspace().disk().at(path);
                if self.add_if_history(source, &place)? {
                    return Ok(());
                }
                if !place.exists()? {
                    let inputs = self.context.inputs;
                    NameResolver::new(inputs, &inputs.proposed).ensure_known(source)?;
                }
            }
            _ => {}
        }
        self.job
            .versions
            .push(PlannedVersion::of_source(self.context, source));
        Ok(())
    }

    /// Adds the versions in a history directory. Returns whether `place` is one. An empty directory counts
    /// as a history without versions.
    fn add_if_history(&mut self, source: &Source, place: &TreePath) -> Result<bool> {
        if !place.is_dir()? {
            return Ok(false);
        }
        // Errors in the proposed source are reported when it is planned.
        let proposed = self
            .proposed
            .and_then(|source| self.context.locate(source).ok()?);
        let context = self.context;
        let read_set = || PlannedVersion::of_source(context, self.proposed?).read_set(context);
        BaselineDirectory {
            context: &named_versions::context_within(context, place),
            source,
            directory: place,
            proposed,
            proposed_set: LazyCell::new(&read_set),
        }
        .add_versions(self.job)
    }

    fn add_revision(
        &mut self,
        source: &Source,
        revision: &Revision,
        path: Option<&GitPath>,
    ) -> Result<()> {
        if path.is_none() || revision.is_list() {
            self.job.provenance.kind = HistoryKind::Commits;
        }
        let tracked = self.find_in_git(path)?;
        let checked_revision = self
            .proposed
            .map(|source| source.commit().unwrap_or("HEAD"));
        // In the audit of a range, a commit that only changes an imported file is a version, too.
        let imports = match revision {
            Revision::Range(_, end) if self.proposed.is_none() => {
                let end = tracked.repository.snapshot(name_or_head(end))?;
                other_imports(self.context, &tracked.in_snapshot(&end))?
            }
            _ => Vec::new(),
        };
        // A range leaves out the commits that only change excluded files.
        let context = if path.is_some() {
            &named_versions::context_within(self.context, &tracked.place())
        } else {
            self.context
        };
        let NamedCommits {
            snapshots,
            note,
            incomplete,
        } = NamedCommits::find(
            &tracked.repository,
            revision,
            CheckedPath {
                imports: &imports,
                first_parent_only: self.proposed.is_none(),
                ..context.checked(&tracked.path)
            },
            checked_revision,
        )?;
        let diagnostics = &mut self.job.notes.diagnostics;
        diagnostics.extend(note.map(Diagnostic::note));
        if let (Revision::Tags { .. }, Some(missing)) = (revision, &incomplete) {
            self.job.provenance.gap = HistoryGap::of_shallow_clone(missing);
        }
        diagnostics.extend(incomplete);

        if let [only] = &snapshots[..]
            && source.may_list_versions()
            && self.add_if_history(source, &tracked.in_snapshot(only).place())?
        {
            return Ok(());
        }
        if let Some(latest) = snapshots.last() {
            self.explain_baseline(source, revision, path, &tracked, latest)?;
        }
        self.add_commits(source, &tracked, &snapshots)?;

        // A single commit is not what a registry holds, with two exceptions: files that the user named and
        // `--staged` reads from the index, and a saved response that is stored in git.
        if let [only] = &snapshots[..]
            && !(only.is_index() && self.context.inputs.staged)
            && !is_saved_response(&tracked.in_snapshot(only).place(), self.context.inputs)
        {
            self.job.provenance.kind = HistoryKind::Commits;
        }
        Ok(())
    }

    fn add_commits(
        &mut self,
        source: &Source,
        tracked: &TrackedPath,
        snapshots: &[Snapshot],
    ) -> Result<()> {
        let planner = CommitPlanner {
            context: self.context,
            source,
            tracked,
            is_checked_path: self.is_checked_path(tracked),
            roots: self.options.roots,
            job: self.job,
        };
        planner.add(snapshots)
    }

    /// Whether the commits of `tracked` are the history of the checked schema. One outside git has none.
    fn is_checked_path(&self, tracked: &TrackedPath) -> bool {
        let is_same_path = |proposed: TrackedPath| {
            Arc::ptr_eq(&proposed.repository, &tracked.repository) && proposed.path == tracked.path
        };
        self.proposed
            .is_none_or(|proposed| self.context.track(proposed).is_ok_and(is_same_path))
    }

    /// Resolves the `PATH` in `git:REF:PATH`. Defaults to the proposed schema's path, then to the
    /// repository root.
    fn find_in_git(&self, path: Option<&GitPath>) -> Result<TrackedPath> {
        match (path, self.proposed) {
            (Some(path), _) => self.context.workspace().track(path),
            (None, Some(proposed)) => self.context.track(proposed),
            (None, None) => self
                .context
                .workspace()
                .track(&GitPath::FromTop(PathBuf::new())),
        }
    }

    /// Tells the user where `revision` may not be the baseline that they expect: if it is the checked commit
    /// itself, a branch that has moved ahead or, without a `path`, a merge base.
    fn explain_baseline(
        &mut self,
        source: &Source,
        revision: &Revision,
        path: Option<&GitPath>,
        tracked: &TrackedPath,
        latest: &Snapshot,
    ) -> Result<()> {
        let (Some(proposed), Some(id)) = (self.proposed, &latest.commit) else {
            return Ok(());
        };
        let note = self.note_on_checked_commit(proposed, revision, tracked, latest);
        if path.is_some() {
            // Here, only the notes need the checkout and its history, so a failure must not stop the check.
            self.job.notes.diagnostics.extend(note.ok().flatten());
            _ = self.hint_if_behind(proposed, source, path, latest);
            return Ok(());
        }
        self.job.notes.diagnostics.extend(note?);

        if matches!(revision, Revision::MergeBase(_, other) if other.is_empty())
            && self.context.inputs.against.len() == 1
        {
            let commit = latest.repository.abbreviate(id)?;
            self.job.provenance.compared_with = Some(GitBaseline::fork_point(commit, &latest.name));
        }
        self.hint_if_behind(proposed, source, path, latest)
    }

    /// Suggests the merge base if `baseline` is a branch with commits that the checked one lacks, because their
    /// additions look like removals.
    fn hint_if_behind(
        &mut self,
        proposed: &Source,
        baseline: &Source,
        path: Option<&GitPath>,
        tip: &Snapshot,
    ) -> Result<()> {
        let (Some(branch), Some(id)) = (baseline.commit(), &tip.commit) else {
            return Ok(());
        };
        // A set that is piped or written outside git was presumably built from the working directory.
        let here = |_| self.context.track(&Source::Path(".".into()));
        let repository = self.context.track(proposed).or_else(here)?.repository;
        let checked = proposed.commit();
        let revision = checked.map_or(CheckedRevision::WorkTree, CheckedRevision::Named);
        if !Arc::ptr_eq(&repository, &tip.repository)
            || !repository.is_branch(branch)?
            || !repository.is_behind(revision, id)?
        {
            return Ok(());
        }

        let merge_base = format!("{branch}...{}", checked.unwrap_or_default());
        let argument = shell_quote(&match path {
            Some(path) if baseline.is_tree() => format!("tree:git:{merge_base}:{path}"),
            Some(path) => format!("git:{merge_base}:{path}"),
            None => merge_base,
        });
        let remedy = if self.options.is_changelog && checked.is_some() {
            // For `diff`, `main...topic` names both versions.
            format!("`{argument}` in place of both revisions")
        } else if self.options.is_changelog {
            format!("`{argument}` as the old version")
        } else if path.is_some() && self.context.inputs.has_subjects {
            // The option replaces the baseline of every subject, and comparing another with this path can hide its breaks.
            format!("`--against {argument}` in a check of that subject alone")
        } else {
            format!("`--against {argument}`")
        };
        self.job.notes.hint = Some(format!(
            "this branch is behind {branch}; to check only its own changes, use {remedy}"
        ));
        Ok(())
    }

    /// Returns a note if the `baseline` path is read from the checked commit, and so cannot differ from the
    /// `proposed` schema. Another path of that commit, such as a saved release, is a real baseline.
    fn note_on_checked_commit(
        &self,
        proposed: &Source,
        revision: &Revision,
        baseline: &TrackedPath,
        latest: &Snapshot,
    ) -> Result<Option<Diagnostic>> {
        if !self.may_name_checked_commit_by_accident(revision) {
            return Ok(None);
        }
        let is_same_path = self.is_checked_path(baseline);
        let checked = if is_same_path {
            &self.context.track(proposed)?
        } else if self.may_be_built_from(proposed, baseline)? {
            baseline
        } else {
            return Ok(None);
        };

        // The latest version of a range is its last change to a schema, which can precede its end.
        let end = match revision {
            Revision::Range(_, end) => &latest.repository.snapshot(name_or_head(end))?,
            _ => latest,
        };
        let may_be_build_output = |change| !is_same_path && change == FileChange::Added;
        if !is_unchanged_since(checked, end, may_be_build_output)? {
            return Ok(None);
        }

        let name = &end.name;
        let note = if is_same_path {
            format!(
                "`{name}` is the checked commit, so it is compared with itself: specify an earlier \
                 commit or release, or omit `--against` in CI"
            )
        } else {
            let sources = baseline.place().origin();
            format!(
                "`{name}` is the checked commit, so if the input was built from `{sources}`, it is \
                 compared with itself: specify an earlier commit or release"
            )
        };
        Ok(Some(Diagnostic::note(note)))
    }

    /// Whether CI compares an input that git does not track with source files, as opposed to a saved
    /// descriptor set. Outside CI, an untracked file may be a draft.
    fn may_be_built_from(&self, proposed: &Source, baseline: &TrackedPath) -> Result<bool> {
        let has_sources = is_schema(&baseline.path) || baseline.place().is_dir()?;
        if !has_sources || !self.context.inputs.environment.is_ci() {
            return Ok(false);
        }
        let Some(path) = proposed.path() else {
            return Ok(*proposed == Source::Stdin);
        };
        let Some(input) = self.context.workspace().disk().track(path)? else {
            return Ok(true);
        };
        // An output directory can have tracked files, such as `.gitignore` or `package.json`.
        let is_input =
            |file: &Path| file == input.path || (file.starts_with(&input.path) && is_schema(file));
        Ok(!input.all_files()?.tracked().map(Path::new).any(is_input))
    }

    /// Whether `revision` could be the checked commit without the user noticing.
    ///
    /// This can happen with a pattern such as `v*`, or with `main` or `v1.0..main` when CI builds that branch.
    /// `HEAD` and commit IDs are assumed to be deliberate.
    fn may_name_checked_commit_by_accident(&self, revision: &Revision) -> bool {
        match revision {
            Revision::Range(..) if self.options.is_transitive() || self.options.is_changelog => {
                false
            }
            Revision::Commit(name) | Revision::MergeBase(name, _) | Revision::Range(_, name) => {
                let is_explicit = name_or_head(name) == "HEAD" || is_commit_id(name);
                self.context.inputs.environment.is_ci() && !is_explicit
            }
            Revision::Tags { .. } => true,
            Revision::Index => false,
        }
    }
}

/// Whether `checked` is at the commit `snapshot`, and no schema has an uncommitted change, apart from those
/// that `is_ignored`.
fn is_unchanged_since(
    checked: &TrackedPath,
    snapshot: &Snapshot,
    is_ignored: impl Fn(FileChange) -> bool,
) -> Result<bool> {
    if checked.commit_id()?.as_deref() != snapshot.commit.as_deref() {
        return Ok(false);
    }
    let diff = checked.diff_since(snapshot)?;
    // The checked path can be a tracked descriptor set that the job has rebuilt.
    let is_input = |file: &Path| is_schema(file) || file == checked.path;
    let mut files = diff.files.all();
    Ok(!files.any(|(file, change)| is_input(file) && !is_ignored(change) && diff.differs(file)))
}
