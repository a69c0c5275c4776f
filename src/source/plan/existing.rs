//! Expands a baseline to versions: files, history directories, commits and registries.

use std::cell::LazyCell;
use std::path::PathBuf;
use std::sync::Arc;

use super::defaults::default_bases;
use super::directories::baseline_directory::BaselineDirectory;
use super::git::checked_commit::{BaselinePath, expects_changes, with_revision};
use super::git::commits::{CommitPlanner, other_imports};
use super::job::{Against, Job, PlannedVersion};
use super::named_versions;
use crate::history::{HistoryGap, HistoryKind, NewSchema};
use crate::model::rules::not_compared;
use crate::model::{Cause, Diagnostic, ErrorKind, FileViolation, GitBaseline, Result};
use crate::shell::CommandLine;
use crate::source::arguments::{LoadOptions, NameResolver, Source};
use crate::source::baseline::{BaseCommit, CheckedPath, name_or_head};
use crate::source::context::LoadContext;
use crate::source::formats::is_saved_response;
use crate::vfs::{CheckedRevision, GitPath, Revision, Snapshot, TrackedPath, TreePath};

/// Starts a job with its existing versions.
pub(super) struct BaselinePlanner<'a> {
    context: &'a LoadContext<'a>,
    options: LoadOptions<'a>,
    /// The source of the proposed schema. `None` in an audit.
    proposed: Option<&'a Source>,
    pub(super) job: Job,
}

impl<'a> BaselinePlanner<'a> {
    pub(super) fn new(
        context: &'a LoadContext<'a>,
        options: LoadOptions<'a>,
        proposed: Option<&'a Source>,
    ) -> Self {
        Self {
            context,
            options,
            proposed,
            job: Job::default(),
        }
    }

    pub(super) fn plan(mut self, against: &Against<'_>) -> Result<Job> {
        match against {
            Against::Base(base) => self.add_base(base)?,
            Against::Named(sources) => self.add_named(sources),
        }
        Ok(self.job)
    }

    fn add_named(&mut self, sources: &[Source]) {
        self.job.provenance.kind = HistoryKind::Explicit;
        // `sources` is also empty if a glob starts at the proposed version, which must remain an error.
        if self.context.inputs.against.is_empty() {
            self.job.provenance.why_new = Some(NewSchema::NoCommit);
        }
        // If the proposed side is excluded too, all types of an included version would look removed.
        let is_excluded = |proposed| match self.context.locate(proposed) {
            Ok(Some(place)) => named_versions::exclusions_within(self.context, &place).is_some(),
            _ => false,
        };
        let keeps_exclusions =
            Source::are_bare_revisions(sources) || self.proposed.is_some_and(is_excluded);
        for source in sources {
            self.job.provenance.base = None;
            let first = self.job.versions.len();
            if let Err(error) = self.add_source(source) {
                let version = PlannedVersion::unavailable(source.origin(), error);
                self.job.versions.push(version);
            }
            if !keeps_exclusions && source.bare_revision().is_none() {
                named_versions::include(self.context, &mut self.job.versions[first..]);
            }
        }
    }

    fn add_base(&mut self, base: &BaseCommit) -> Result<()> {
        self.job.provenance.compared_with = Some(base.description.clone());
        // This source only appears in suggested commands. The commit itself is `base.snapshot`.
        let source = Source::of_commit(base.description.commit.clone().unwrap_or_default());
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
        let version = PlannedVersion::of_source(self.context, source);
        self.job.versions.push(version);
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
        .add_versions(&mut self.job)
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
        let checked = CheckedPath {
            imports: &imports,
            first_parent_only: self.proposed.is_none(),
            ..context.checked(&tracked.path)
        };
        let commits = self.at(&tracked).commits(revision, checked)?;
        let snapshots = commits.snapshots;
        let diagnostics = &mut self.job.notes.diagnostics;
        diagnostics.extend(commits.note.map(Diagnostic::note));
        if let Some(missing) = commits.incomplete {
            self.job.provenance.gap = HistoryGap::of_shallow_clone(&missing);
            diagnostics.push(missing);
        }

        if let [only] = &snapshots[..]
            && source.may_list_versions()
            && self.add_if_history(source, &tracked.in_snapshot(only).place())?
        {
            return Ok(());
        }
        if let Some(latest) = snapshots.last() {
            self.explain_baseline(source, &tracked, latest)?;
        }
        self.add_commits(source, &tracked, &snapshots)?;
        if let (Some(_), Some(path), Some(latest)) = (self.proposed, path, snapshots.last())
            && latest.lacks(&tracked.path)
        {
            let violation = outdated_path(source, path, latest);
            self.job.notes.violations.push(violation);
        }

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
            is_checked_path: self.at(tracked).is_checked_path(),
            roots: self.options.roots,
            job: &mut self.job,
        };
        planner.add(snapshots)
    }

    fn at<'t>(&'t self, tracked: &'t TrackedPath) -> BaselinePath<'t> {
        BaselinePath {
            context: self.context,
            proposed: self.proposed,
            tracked,
        }
    }

    /// Resolves the `PATH` in `git:REF:PATH`. Defaults to the proposed schema's path, then to the
    /// repository root.
    fn find_in_git(&self, path: Option<&GitPath>) -> Result<TrackedPath> {
        let top = GitPath::FromTop(PathBuf::new());
        match (path, self.proposed) {
            (None, Some(proposed)) => self.context.track(proposed),
            _ => self.context.workspace().track(path.unwrap_or(&top)),
        }
    }

    /// Tells the user where `source` may not be the baseline that they expect: if it is the checked commit
    /// itself, a branch that has moved ahead or, without a path, a merge base.
    fn explain_baseline(
        &mut self,
        source: &Source,
        tracked: &TrackedPath,
        latest: &Snapshot,
    ) -> Result<()> {
        let (Source::Git { revision, path, .. }, Some(id), Some(_)) =
            (source, &latest.commit, self.proposed)
        else {
            return Ok(());
        };
        if matches!(revision, Revision::Tags { .. }) && self.at(tracked).is_proposed_in(latest)? {
            self.job.notes.diagnostics.note(format!(
                "`{}` is the checked commit, so it is compared with itself: specify an earlier \
                 commit or release",
                latest.name
            ));
        }
        if path.is_some() {
            // Here, only the hint needs the checkout and its history, so a failure must not stop the check.
            _ = self.hint_if_behind(source, path.as_ref(), latest);
            return Ok(());
        }

        if matches!(revision, Revision::MergeBase(_, other) if other.is_empty())
            && self.context.inputs.against.len() == 1
        {
            let commit = latest.repository.abbreviate(id)?;
            self.job.provenance.compared_with = Some(GitBaseline::fork_point(commit, &latest.name));
        }
        self.hint_if_behind(source, path.as_ref(), latest)
    }

    /// Suggests the merge base if `baseline` is a branch with commits that the checked one lacks, because their
    /// additions look like removals.
    fn hint_if_behind(
        &mut self,
        baseline: &Source,
        path: Option<&GitPath>,
        tip: &Snapshot,
    ) -> Result<()> {
        let (Some(proposed), Some(branch), Some(id)) =
            (self.proposed, baseline.commit(), &tip.commit)
        else {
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
        let argument = match path {
            Some(path) if baseline.is_tree() => format!("tree:git:{merge_base}:{path}"),
            Some(path) => format!("git:{merge_base}:{path}"),
            None => merge_base,
        };
        let option = CommandLine::option("--against", &argument);
        let argument = CommandLine::argument(argument);
        let remedy = if self.options.is_changelog && checked.is_some() {
            // For `diff`, `main...topic` names both versions.
            format!("`{argument}` in place of both revisions")
        } else if self.options.is_changelog {
            format!("`{argument}` as the old version")
        } else if path.is_some() && self.context.inputs.has_subjects {
            // The option replaces the baseline of every subject, and comparing another with this path can hide its breaks.
            format!("`{option}` in a check of that subject alone")
        } else {
            format!("`{option}`")
        };
        self.job.notes.hint = Some(format!(
            "this branch is behind {branch}; to check only its own changes, use {remedy}"
        ));
        Ok(())
    }

    /// Returns the build's default baselines if CI or a range names the [checked commit](super::git::checked_commit) as
    /// the latest one. Adds to the `violations` if the build has none.
    pub(super) fn defaults_if_checked_commit(
        mut self,
        violations: &mut Vec<FileViolation>,
    ) -> Result<Vec<Against<'static>>> {
        let (Some(proposed), Some(named)) = (self.proposed, self.context.inputs.against.last())
        else {
            return Ok(Vec::new());
        };
        // Planning the job hits any error again, and attaches it to the version.
        let Ok(Some(tracked)) = self.find_if_checked_commit(named) else {
            return Ok(Vec::new());
        };

        let baseline = self.at(&tracked);
        let bases = if baseline.is_checked_path() {
            default_bases(self.context, proposed)
        } else {
            tracked.bases(CheckedRevision::WorkTree)
        };
        let against = |base| baseline.against(base, named);
        match bases {
            Ok(bases) => Ok(bases.into_iter().filter_map(against).collect()),
            Err(error) if error.kind == ErrorKind::NoRevision => {
                violations.push(baseline.no_baseline(named, error)?);
                Ok(Vec::new())
            }
            Err(error) => Err(error),
        }
    }

    /// Returns the default baselines that a transitive strategy needs beside a range that ends at the checked commit.
    /// The latest version of that range shows no change, so nothing would search the past for a reused number or name.
    pub(super) fn defaults_beside_range(mut self) -> Result<Vec<Against<'static>>> {
        let mut defaults = Vec::new();
        if let (Some(proposed), [named]) = (self.proposed, &self.context.inputs.against[..])
            && let Some(Revision::Range(_, end)) = named.bare_revision()
            && self.options.is_transitive()
            // Planning the job hits any error again.
            && let Ok(Some(tracked)) = self.find_if_checked_commit(&with_revision(named, name_or_head(end)))
        {
            let bases = match default_bases(self.context, proposed) {
                // The range is still compared.
                Err(error) if error.kind == ErrorKind::NoRevision => Vec::new(),
                bases => bases?,
            };
            for base in bases {
                if let Some(commit) = &base.snapshot
                    && !self.at(&tracked).is_proposed_in(commit)?
                {
                    defaults.push(Against::Base(base));
                }
            }
        }
        Ok(defaults)
    }

    /// Locates the `named` baseline, if it compares the proposed schemas with themselves by mistake.
    fn find_if_checked_commit(&mut self, named: &Source) -> Result<Option<TrackedPath>> {
        let Source::Git { revision, path, .. } = named else {
            return Ok(None);
        };
        if !expects_changes(self.context.inputs) || self.options.is_changelog {
            return Ok(None);
        }
        let revision = match revision {
            Revision::Tags { .. } | Revision::Index => return Ok(None),
            // A transitive strategy compares all of a range, and any other only its end.
            Revision::Range(start, end) if self.options.is_transitive() => {
                &Revision::MergeBase(start.clone(), end.clone())
            }
            Revision::Range(_, end) => &Revision::Commit(name_or_head(end).to_owned()),
            Revision::Commit(_) | Revision::MergeBase(..) => revision,
        };

        let tracked = self.find_in_git(path.as_ref())?;
        let baseline = self.at(&tracked);
        let commits = baseline.commits(revision, self.context.checked(&tracked.path))?;
        let [commit] = &commits.snapshots[..] else {
            return Ok(None);
        };
        let is_itself = baseline.is_proposed_in(commit)?
            && !(named.may_list_versions()
                && self.add_if_history(named, &tracked.in_snapshot(commit).place())?);
        Ok(is_itself.then_some(tracked))
    }
}

/// Reports that only the earlier commits of `source` have its `path`. Once the schemas have moved, every later
/// build would compare with the last release before the move.
fn outdated_path(source: &Source, path: &GitPath, latest: &Snapshot) -> FileViolation {
    let name = &latest.name;
    let message = format!("the latest baseline, {name}, has no `{path}` to compare with");
    let help = format!("replace `{path}` in `{source}` with the path that the schemas have there");
    not_compared::change(Cause::InvalidBaseline, source.to_string(), message, help)
}
