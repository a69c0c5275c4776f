//! A proposed path that is compared against its own git history.
//!
//! This applies to `git:REF` without a path, and is the default without `--against`.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use itertools::Itertools;

use super::checked_commit::BaselinePath;
use super::moves::{crossing_files, rival_imports};
use crate::lang::avro::AvroInJson;
use crate::lang::{Language, SearchScope, is_schema};
use crate::model::{ErrorKind, InputError, Result, with_slashes};
use crate::shell::CommandLine;
use crate::source::arguments::{Extent, InputType, Source, is_input_name, is_set_name};
use crate::source::context::LoadContext;
use crate::source::json_schemas;
use crate::source::plan::job::{Against, ChangeScope, Job, PlannedVersion, VersionSource};
use crate::vfs::{FileChange, Snapshot, TrackedPath, TreePath};
use crate::wording::NAME_A_BASELINE;

/// A proposed path and its baseline commits.
pub struct FollowedPath {
    /// The current location of the proposed path.
    pub new: TrackedPath,
    /// The baseline commits, oldest first.
    pub snapshots: Vec<Snapshot>,
    /// The changes since the latest of them.
    pub changes: Option<ChangeScope>,
}

impl FollowedPath {
    /// Locates `source` in git, and resolves its baseline commits. Returns `None` if the baseline is
    /// anything but the git history of `source`, such as a file or `git:REF:PATH`.
    pub fn find(
        context: &LoadContext<'_>,
        source: &Source,
        against: &Against<'_>,
    ) -> Result<Option<Self>> {
        if matches!(against, Against::Named(named) if named.is_empty() || !Source::are_bare_revisions(named))
        {
            return Ok(None);
        }

        let new = context.track(source)?;
        let mut snapshots = Vec::new();
        match against {
            Against::Base(base) => snapshots.extend(base.snapshot.clone()),
            Against::Named(named) => {
                let baseline = BaselinePath {
                    context,
                    proposed: Some(source),
                    tracked: &new,
                };
                for revision in named.iter().filter_map(Source::bare_revision) {
                    let commits = baseline.commits(revision, context.checked(&new.path))?;
                    snapshots.extend(commits.snapshots);
                }
            }
        }

        let mut changes = None;
        if let Some(latest) = snapshots.last() {
            let (diff, checked) = (new.diff_since(latest)?, new.path.clone());
            changes = Some(ChangeScope { diff, checked });
        }
        Ok(Some(Self {
            new,
            snapshots,
            changes,
        }))
    }

    /// Records in `job` what decides how its versions are read. This precedes planning any of them.
    pub fn prepare(&self, context: &LoadContext<'_>, job: &mut Job, extent: Extent) -> Result<()> {
        if let Some(scope) = &self.changes {
            let mut files = scope.diff.files.below(&scope.checked);
            job.adds_or_deletes_sources =
                files.any(|(file, change)| change != FileChange::Edited && is_schema(file));
            job.avro_in_json = self.avro_in_json(context, scope)?;
            let places = [&scope.diff.roots.new, &scope.diff.roots.old]
                .map(|root| root.join(&scope.checked));
            job.has_json_schemas = !self.has_sources(&scope.diff.roots.new)?
                && places
                    .iter()
                    .any(|place| json_schemas::is_directory_with_any(context, place));
        }
        if extent == Extent::Files {
            job.scope = SearchScope::Repository;
            job.move_candidates = self.move_candidates(context, &job.avro_in_json)?;
        }
        Ok(())
    }

    /// Whether the path has files that are named like sources, in the repository at `top`.
    fn has_sources(&self, top: &TreePath) -> Result<bool> {
        let index = top.tree.index(&top.path)?;
        Ok(index.files.has_any_below(&with_slashes(&self.new.path)))
    }

    /// Finds the Avro schemas among the changed `.json` and `.avro` files. A directory without source files is
    /// searched as a whole, since a project can keep all of its schemas in such files.
    fn avro_in_json(&self, context: &LoadContext<'_>, scope: &ChangeScope) -> Result<AvroInJson> {
        let ChangeScope { diff, checked } = scope;
        let listing = self.new.all_files()?;
        let mut files = diff.files.all().map(|(file, _)| file).collect_vec();
        if self.new.place().is_dir()?
            && !(self.has_sources(&diff.roots.new)? && self.has_sources(&diff.roots.old)?)
        {
            files.extend(listing.below(checked).map(Path::new));
        }
        let max_size = context.inputs.max_size;
        Ok(AvroInJson::among(files.into_iter(), diff, max_size))
    }

    /// Returns the changed files outside this path that its types may have moved to or from, and those that
    /// an import could confuse (see [`rival_imports`]).
    fn move_candidates(
        &self,
        context: &LoadContext<'_>,
        json: &AvroInJson,
    ) -> Result<Vec<PathBuf>> {
        // A single Avro file may be a topic's schema. If the path already existed, the old file is the
        // baseline regardless of which type it declared.
        let path = &self.new.path;
        let is_avro = Language::Avro.owns(path) || json.contains(&self.new.place());
        let has_own_baseline = is_avro && !self.was_missing()?;
        // No file is outside the repository root.
        if path.as_os_str().is_empty() {
            return Ok(Vec::new());
        }

        let mut files = BTreeSet::new();
        for old in &self.snapshots {
            let diff = self.new.diff_since(old)?;
            if !has_own_baseline {
                let is_built = |file: &PathBuf| {
                    let location = diff.roots.new.join(file).location();
                    let mut outside = context.inputs.outside_modules.iter();
                    diff.files.is_deleted(file) || !outside.any(|path| location.starts_with(path))
                };
                let mut crossing = crossing_files(context, &diff, path, json)?;
                crossing.retain(|file| Language::Avro.owns(file) || is_built(file));
                files.extend(crossing);
            }
            let mut rivals = rival_imports(&diff, path);
            if !rivals.is_empty() {
                let listing = self.new.all_files()?;
                let checked = listing.below(path).map(Path::new);
                let languages: BTreeSet<_> = checked.map(Language::of).collect();
                rivals.retain(|file| languages.contains(&Language::of(file)));
            }
            files.extend(rivals);
        }
        Ok(Vec::from_iter(files))
    }

    /// Whether the path is missing from any baseline commit.
    pub fn was_missing(&self) -> Result<bool> {
        for old in &self.snapshots {
            if !old.contains(&self.new.path)? {
                return Ok(true);
            }
        }
        Ok(false)
    }
}

/// Paths that are new, gone or moved.
impl FollowedPath {
    /// Whether a file below the path is named like a descriptor set.
    pub fn has_sets(&self) -> Result<bool> {
        let listing = self.new.all_files()?;
        let mut files = listing.paths().map(Path::new);
        Ok(files.any(|file| file.starts_with(&self.new.path) && is_set_name(file)))
    }

    /// Fails if git spells this path in a different case. A case-insensitive file system finds such
    /// a path but git does not, so it would pass as new.
    pub fn ensure_exact_case(&self) -> Result<()> {
        let files = self.new.all_files()?;
        // Where case matters, `protos` and `Protos` can be two directories.
        if files.below(&self.new.path).next().is_some() && !self.new.repository.ignores_case()? {
            return Ok(());
        }

        let lowercase = with_slashes(&self.new.path).to_lowercase();
        for file in files.tracked() {
            if Path::new(&file.to_lowercase()).starts_with(&lowercase)
                && !Path::new(file).starts_with(&self.new.path)
            {
                let tracked: PathBuf = file.split('/').take(self.new.path.iter().count()).collect();
                let tracked = self.new.repository.origin_on_disk(&tracked);
                let origin = self.new.repository.origin_on_disk(&self.new.path);
                let message = format!("`{origin}` differs in case from the path in git");
                let error = InputError::new(ErrorKind::NotFound, &origin, message);
                let help = format!("use `{}`", CommandLine::argument(tracked.operand()));
                return Err(error.help(help));
            }
        }
        Ok(())
    }

    /// Fails if git ignores the file or, for a directory, ignores an input there and lists no source file.
    /// Ignored files can never have a baseline in git, so they would always pass as new.
    pub fn ensure_not_ignored(&self, context: &LoadContext<'_>) -> Result<()> {
        let path = self.real_path()?;
        let is_input = |file: &str| Path::new(file) == path || is_input_name(file.as_ref());
        let is_source = |file: &str| {
            Path::new(file) == path
                || is_schema(file.as_ref())
                || json_schemas::counts(context, &self.new.top().join(file))
        };
        if self.new.all_files()?.below(&path).any(is_source)
            || !self
                .new
                .ignored_files(&path)?
                .is_some_and(|ignored| ignored.paths().any(is_input))
        {
            return Ok(());
        }

        let origin = self.new.repository.origin_on_disk(&self.new.path);
        let message = format!("git ignores the schemas in `{origin}`, so they have no baseline");
        Err(InputError::new(ErrorKind::NothingToCompare, &origin, message).help(NAME_A_BASELINE))
    }

    /// Whether the path has untracked inputs, but none in the index or the latest baseline commit. Beside
    /// source files, a tracked `package.json` is no input. A symlink may lead to inputs, so it counts as one.
    pub fn has_only_untracked_inputs(&self) -> Result<bool> {
        let path = self.real_path()?;
        // The diff lists untracked files too, and is much faster to search than the whole repository.
        if let Some(scope) = &self.changes
            && scope.diff.files.below(&path).next().is_none()
        {
            return Ok(false);
        }

        let files = self.new.all_files()?;
        let has_sources = files.below(&path).map(Path::new).any(is_schema);
        let is_loaded =
            |file: &Path| file == path || is_schema(file) || (!has_sources && is_input_name(file));
        let is_below = |file: &str| Path::new(file).starts_with(&path);
        let is_input = |file: &str| is_below(file) && is_loaded(file.as_ref());
        if !files.untracked().any(is_input)
            || files.tracked().any(is_input)
            || files.symlinks().any(is_below)
        {
            return Ok(false);
        }
        let baseline = self.snapshots.last().map(Snapshot::all_files).transpose()?;
        Ok(baseline.is_none_or(|files| !files.paths().any(is_input)))
    }

    fn real_path(&self) -> Result<PathBuf> {
        let real = self.new.real_path(&self.new.path)?;
        Ok(real.unwrap_or_else(|| self.new.path.clone()))
    }

    /// Plans the proposed version, given the existing versions in `job`. If the branch deleted the path or
    /// all of its schemas, the version is empty, so that the types are reported as removed. With a root,
    /// a missing path remains an error, because an empty version cannot have that type.
    pub fn proposed(
        &self,
        context: &LoadContext<'_>,
        source: &Source,
        job: &Job,
        extent: Extent,
    ) -> Result<PlannedVersion> {
        let place = context.locate(source)?.unwrap_or_else(|| self.new.place());
        let proposed = job.version_at(context, source, &place);
        let is_deletable = match job.versions.last().map(|old| &old.source) {
            Some(VersionSource::Directory(_) | VersionSource::Emptied(_)) => true,
            // Other files, such as an `.avsc` file, are the schema of a topic, which cannot be empty.
            Some(VersionSource::File(file)) => matches!(
                InputType::of_name(&file.path),
                Some(InputType::Proto | InputType::DescriptorSet)
            ),
            _ => false,
        };
        if is_deletable && extent == Extent::Files && proposed.missing_error(context).is_some() {
            return Ok(PlannedVersion::emptied(place));
        }
        Ok(proposed)
    }
}
