//! Handles a named baseline that turns out to be the checked commit.
//!
//! One CI job usually serves pull requests and pushes. On a push to `main`, its `--against origin/main` is the
//! commit that it builds, so a break would be on both sides. Outside CI, a clean checkout simply has no changes,
//! unless the baseline is a range: whoever writes `main..topic` on `topic` asks about those commits.

use std::borrow::Cow;
use std::path::Path;
use std::sync::Arc;

use crate::lang::{Language, is_schema};
use crate::model::rules::not_compared;
use crate::model::{Cause, FileViolation, InputError, OldNew, Result};
use crate::shell::CommandLine;
use crate::source::arguments::{Inputs, Source};
use crate::source::baseline::{BaseCommit, CheckedPath, NamedCommits};
use crate::source::context::LoadContext;
use crate::source::json_schemas;
use crate::source::plan::job::Against;
use crate::vfs::{FileChange, Revision, Snapshot, TrackedPath, TreePath};

/// The path at which the commits of a named baseline are read.
pub struct BaselinePath<'a> {
    pub context: &'a LoadContext<'a>,
    /// `None` in an audit.
    pub proposed: Option<&'a Source>,
    pub tracked: &'a TrackedPath,
}

impl BaselinePath<'_> {
    /// Resolves `revision`. In CI, a pattern of tags ends before the checked commit, even if the build is not
    /// that of a tag.
    pub fn commits(&self, revision: &Revision, path: CheckedPath<'_>) -> Result<NamedCommits> {
        let find = |checked: Option<&str>| {
            NamedCommits::find(&self.tracked.repository, revision, path, checked)
        };
        let checked = self.proposed.map(|new| new.commit().unwrap_or("HEAD"));
        let commits = find(checked)?;
        if let (Revision::Tags { .. }, Some(latest)) = (revision, commits.snapshots.last())
            && self.context.inputs.environment.is_ci()
            && self.is_proposed_in(latest)?
        {
            return find(Some(&latest.name));
        }
        Ok(commits)
    }

    /// Whether the commits of this path are the history of the checked schema. One outside git has none.
    pub fn is_checked_path(&self) -> bool {
        let is_same_path = |proposed: TrackedPath| {
            Arc::ptr_eq(&proposed.repository, &self.tracked.repository)
                && proposed.path == self.tracked.path
        };
        self.proposed
            .is_none_or(|proposed| self.context.track(proposed).is_ok_and(is_same_path))
    }

    /// Whether `commit` is the checked one, and has the proposed schemas or their sources at this path. Another
    /// path of that commit, such as a saved release, is a real baseline. So is the commit itself after a job
    /// has regenerated a schema.
    pub fn is_proposed_in(&self, commit: &Snapshot) -> Result<bool> {
        let is_built = !self.is_checked_path();
        let checked = match self.proposed {
            Some(proposed) if !is_built => &self.context.track(proposed)?,
            Some(proposed) if self.may_be_source_of(proposed)? => self.tracked,
            _ => return Ok(false),
        };
        if checked.commit_id()?.as_deref() != commit.commit.as_deref() {
            return Ok(false);
        }

        let is_checked = |file: &Path| {
            // The checked path can be a tracked descriptor set that the job has rebuilt.
            (is_schema(file)
                || file == checked.path
                || json_schemas::counts(self.context, &checked.top().join(file)))
                && !self.context.is_exempt(file, &checked.path)
        };
        let diff = checked.diff_since(commit)?;
        let mut files = diff.differing_below(&checked.path);
        // A build may unpack its tools among the sources, or format them. Neither makes the commit an old version.
        let declarations = |root: &TreePath, file: &Path| {
            let text = root.join(file).read(self.context.inputs.max_size).ok()?;
            Some(Language::of(file)?.scan_fingerprint(file, &text))
        };
        let is_reformatted = |file: &Path| {
            let OldNew { old, new } = diff.roots.as_ref().map(|root| declarations(root, file));
            old.is_some() && old == new
        };
        let expects_changes = expects_changes(self.context.inputs);
        Ok(!files.any(|(file, change)| {
            is_checked(file)
                && !(expects_changes && (change == FileChange::Added || is_reformatted(file)))
        }))
    }

    /// Whether CI compares an input that git does not track with source files, as opposed to a saved
    /// descriptor set. Outside CI, an untracked file may be a draft.
    fn may_be_source_of(&self, proposed: &Source) -> Result<bool> {
        let has_sources = is_schema(&self.tracked.path) || self.tracked.place().is_dir()?;
        if !has_sources || !expects_changes(self.context.inputs) {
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

    /// Returns the comparison with a default `base`, at the path that the `named` baseline has.
    pub fn against(&self, base: BaseCommit, named: &Source) -> Option<Against<'static>> {
        if self.is_checked_path() {
            return Some(Against::Base(base));
        }
        let earlier = with_revision(named, base.description.commit.as_ref()?);
        Some(Against::Named(Cow::Owned(vec![earlier])))
    }

    /// Reports that the `named` baseline is the checked commit. `error` says why the build has no other.
    pub fn no_baseline(&self, named: &Source, error: InputError) -> Result<FileViolation> {
        let message = format!(
            "nothing was compared, because `{named}` is the checked commit, and there is no default \
             baseline: {}",
            error.message
        );
        let parent = CommandLine::option("--against", with_revision(named, "HEAD~1"));
        let help = format!(
            "in this build, pass an earlier commit or release: `{parent}`, if each push is one commit"
        );
        let mut violation =
            not_compared::change(Cause::NoBaseline, named.to_string(), message, help);
        // The error then says what to fetch.
        if self.tracked.repository.is_shallow()? {
            violation.node.description.help.extend(error.help);
        }
        Ok(violation)
    }
}

/// Whether it would be a mistake to compare the checked commit with itself.
pub fn expects_changes(inputs: &Inputs) -> bool {
    let latest = inputs.against.last().and_then(Source::revision);
    inputs.environment.is_ci() || matches!(latest, Some(Revision::Range(..)))
}

pub fn with_revision(named: &Source, commit: &str) -> Source {
    let mut source = named.clone();
    if let Source::Git { revision, .. } = &mut source {
        *revision = Revision::Commit(commit.to_owned());
    }
    source
}
