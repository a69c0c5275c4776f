//! Plans one version for each commit of a revision.
//!
//! Old commits cannot be fixed, so a missing or invalid schema is only an error if the user
//! requested that exact version.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::moves::{PathMove, classify_move};
use super::renames::{former_home, old_paths, replaced_directory};
use crate::history::{LoadedVersion, NewSchema};
use crate::lang::{Schemas, SetContents, is_schema};
use crate::model::{Diagnostic, ErrorKind, OldNew, Result, extensions, with_slashes};
use crate::shell::CommandLine;
use crate::source::arguments::{InputType, Source};
use crate::source::context::LoadContext;
use crate::source::formats::Reader;
use crate::source::json_schemas;
use crate::source::plan::job::{
    ChangeScope, Job, PlannedVersion, VersionRole, VersionSource, missing_path_error,
};
use crate::vfs::{FileChange, Revision, Snapshot, TrackedPath, is_file_of_type};
use crate::wording;

/// Looks up a path in several commits.
pub struct CommitPlanner<'a> {
    pub context: &'a LoadContext<'a>,
    /// The argument that names the commits. If it has no `:PATH`, then `tracked` may be new or have moved.
    pub source: &'a Source,
    pub tracked: &'a TrackedPath,
    /// Whether the commits are the history of the checked path itself.
    pub is_checked_path: bool,
    /// The root types that the user specified.
    pub roots: &'a [String],
    pub job: &'a mut Job,
}

impl CommitPlanner<'_> {
    /// Adds a version for each commit, oldest first. Skips commits where the path does not exist, unless
    /// the job has move candidates.
    pub fn add(mut self, snapshots: &[Snapshot]) -> Result<()> {
        let Some(latest) = snapshots.last() else {
            self.job.provenance.why_new = Some(NewSchema::NoCommit);
            return Ok(());
        };
        // A path that leads out of the repository has no former paths, and planning its version reports it.
        let paths = if self.follows_renames() {
            self.paths_across_renames(snapshots)?
        } else if self.may_have_outdated_path() && latest.contains(&self.tracked.path) == Ok(true) {
            old_paths(self.tracked, snapshots)?
        } else {
            vec![self.tracked.path.clone(); snapshots.len()]
        };

        let earlier_versions = self.job.versions.len();
        let mut without_path = Vec::new();
        for (snapshot, path) in snapshots.iter().zip(&paths) {
            // Even if the path is missing, its types may have been declared elsewhere.
            if snapshot.lacks(path) && self.job.move_candidates.is_empty() {
                let argument = snapshot.origin(path).argument();
                self.job.notes.skipped(argument, "does not exist there");
                without_path.push(snapshot);
                continue;
            }

            let role = if snapshot.name != latest.name {
                VersionRole::EarlierCommit
            } else if self.follows_renames() {
                VersionRole::LatestCommit
            } else {
                VersionRole::Required
            };
            self.add_commit(snapshot, path, role)?;
            // Earlier commits without the path simply predate the schema.
            if !self.may_have_outdated_path() {
                without_path.clear();
            }
        }

        if let Some(old_path) = paths.last()
            && self.follows_renames()
            && latest.lacks(&self.tracked.path)
            && self.tracked.place().is_dir()?
        {
            self.note_deleted_elsewhere(latest, old_path)?;
        }

        self.job.provenance.base = self.is_checked_path.then(|| latest.clone());
        match without_path.last() {
            Some(last) if self.job.versions.len() == earlier_versions => {
                self.report_new_path(last)?;
            }
            Some(_) => {
                let names = wording::list(without_path.iter().map(|snapshot| &snapshot.name));
                let path = with_slashes(&self.tracked.path);
                self.job.notes.diagnostics.note(format!(
                    "not compared with {names}, where `{path}` does not exist"
                ));
            }
            None => {}
        }
        Ok(())
    }

    /// Returns the path in each commit, following renames.
    ///
    /// After a [partial move](PathMove::Partial), no single old path corresponds to the new one. The
    /// current path is used instead, and the moved types are found among the job's move candidates.
    fn paths_across_renames(&mut self, snapshots: &[Snapshot]) -> Result<Vec<PathBuf>> {
        let new = &*self.tracked.path;
        let mut paths = old_paths(self.tracked, snapshots)?;
        if let (Some(latest), [_, ..]) = (snapshots.last(), self.roots)
            && paths.last().is_some_and(|old| old == new)
            && let diff = self.tracked.diff_since(latest)?
            && let Some(path) =
                former_home(self.context, &diff, new, self.roots, &self.job.avro_in_json)?
        {
            let mut former = self.tracked.clone();
            former.path = path;
            paths = old_paths(&former, snapshots)?;
        }
        for (snapshot, old) in snapshots.iter().zip(&mut paths) {
            if snapshot.lacks(old)
                && self.tracked.place().is_dir()?
                && let diff = self.tracked.diff_since(snapshot)?
                && let Some(replaced) = replaced_directory(self.context, &diff, new)?
            {
                *old = replaced;
            }
            if old == new || self.job.move_candidates.is_empty() {
                continue;
            }
            let diff = self.tracked.diff_since(snapshot)?;
            if let PathMove::Partial { needs_own_job } =
                classify_move(self.context, &diff, OldNew { old, new })?
            {
                if needs_own_job {
                    self.job.former_paths.insert(diff.roots.new.join(&old).path);
                }
                new.clone_into(old);
            }
        }
        Ok(paths)
    }

    /// True for `git:REF` without a path.
    fn follows_renames(&self) -> bool {
        self.source.bare_revision().is_some()
    }

    /// Whether the schema may have lived elsewhere in early commits. An explicit path is that of the
    /// latest release, and git does not recognize every move before it.
    fn may_have_outdated_path(&self) -> bool {
        !self.follows_renames() && matches!(self.source.revision(), Some(Revision::Tags { .. }))
    }

    fn add_commit(&mut self, snapshot: &Snapshot, path: &Path, role: VersionRole) -> Result<()> {
        let place = self.context.workspace().snapshot(snapshot).at(path);
        let origin = place.origin();
        let mut version = self.job.version_at(self.context, self.source, &place);
        if path != self.tracked.path {
            let paths = OldNew {
                old: path.to_owned(),
                new: self.tracked.path.clone(),
            };
            version.exclusions = Some(Arc::new(self.context.exclusions().before_move(paths)));
            let new_path = with_slashes(&self.tracked.path);
            self.job.notes.diagnostics.note(format!(
                "`{new_path}` was moved: comparing with `{}`",
                self.argument_for(snapshot, path)
            ));
        }

        if version
            .missing_error(self.context)
            .is_some_and(|error| error.kind == ErrorKind::NoSchema)
        {
            // If an earlier commit had schemas, this commit deleted them. Otherwise, it predates them.
            if self.job.versions.last().is_some_and(|last| {
                last.commit.is_some() || last.role == VersionRole::EarlierCommit
            }) {
                version.source = VersionSource::Emptied(place);
            } else if self.follows_renames() {
                self.job.provenance.why_new = Some(NewSchema::NotInGit);
                self.job.notes.skipped(origin.argument(), "has no schemas");
                let proposed = || {
                    let place = self.tracked.place();
                    PlannedVersion::at(&place).or_json_schemas(self.context, &place)
                };
                if role == VersionRole::LatestCommit
                    && proposed().missing_error(self.context).is_none()
                {
                    // A pattern can also match prereleases that do have schemas, so name the commit.
                    let note = format!("all schemas are new: there are none in {}", snapshot.name);
                    self.job.notes.diagnostics.note(note);
                }
                return Ok(());
            }
        }

        // "The git index" would not tell the versions of `--staged --against h/*` apart.
        if snapshot.is_index() && self.context.inputs.staged && !self.is_checked_path {
            Arc::make_mut(&mut version.version).entry = Some(with_slashes(path));
        }

        let changes = self.changes_to_links(snapshot, path)?;
        let commit = self.is_checked_path.then(|| snapshot.clone());
        self.job.versions.push(PlannedVersion {
            role,
            commit,
            changes,
            ..version
        });
        Ok(())
    }

    /// Returns an argument for `--against` that names this version. Prefers the resolved commit, because a
    /// merge base is named after its branch, and `main` would mean the tip of that branch.
    fn argument_for(&self, snapshot: &Snapshot, path: &Path) -> String {
        let base = self.job.provenance.compared_with.as_ref();
        match base.and_then(|base| base.commit.as_ref()) {
            Some(commit) => format!("git:{commit}:{}", with_slashes(path)),
            None => snapshot.origin(path).argument(),
        }
    }

    /// Compares `snapshot` with the preceding version, if that is a commit and a submodule or a symlink
    /// may have changed.
    fn changes_to_links(&self, snapshot: &Snapshot, path: &Path) -> Result<Option<ChangeScope>> {
        let previous = self
            .job
            .versions
            .last()
            .and_then(|last| last.commit.as_ref());
        let Some(old) = previous.filter(|old| Arc::ptr_eq(&old.repository, &snapshot.repository))
        else {
            return Ok(None);
        };

        let new = self.tracked.in_snapshot(snapshot);
        let symlinks_differ = || -> Result<bool> {
            let [old, new] = [new.in_snapshot(old).index()?.files, new.index()?.files];
            Ok(old.all_symlinks().ne(new.all_symlinks()))
        };
        if old.exists(Path::new(".gitmodules"))?
            || snapshot.exists(Path::new(".gitmodules"))?
            || (snapshot.is_dir(path)? && symlinks_differ()?)
        {
            let diff = new.diff_since(old)?;
            let checked = path.to_owned();
            return Ok(Some(ChangeScope { diff, checked }));
        }
        Ok(None)
    }

    /// For a directory that is new or was moved from `old_path`, notes the deleted schemas that its check
    /// does not cover. If `api/v1` became `api/v2` without git noticing, `check api/v2` misses a lost service.
    fn note_deleted_elsewhere(&mut self, latest: &Snapshot, old_path: &Path) -> Result<()> {
        let diff = self.tracked.diff_since(latest)?;
        let moved = diff.moved_files(is_schema);
        let mut deleted = Vec::new();
        for (file, change) in diff.files.all() {
            let mut own_jobs = self.job.former_paths.iter();
            let is_harmless = file.starts_with(old_path)
                || own_jobs.any(|path| diff.roots.new.join(file).path.starts_with(path))
                || self.context.is_exempt(file, Path::new(""))
                || diff.files.switched.old.contains(file)
                || moved.contains(file);
            if change == FileChange::Deleted && is_schema(file) && !is_harmless {
                deleted.push(with_slashes(file));
            }
        }
        if deleted.is_empty() {
            return Ok(());
        }

        let check = if self.context.inputs.has_subjects {
            "`protoward check .` at the top of the repository"
        } else {
            "`protoward check` without a path"
        };
        let path = with_slashes(&self.tracked.path);
        let names = wording::list(deleted);
        let note = format!("schemas outside `{path}` were deleted: {names}; {check} covers them");
        self.job
            .notes
            .diagnostics
            .push(Diagnostic::suggestion(note));
        Ok(())
    }

    /// Notes that no commit has the path. Fails instead if the user gave the path, as in `git:REF:PATH`.
    fn report_new_path(&mut self, latest: &Snapshot) -> Result<()> {
        if !self.follows_renames() {
            let commit = self.context.workspace().snapshot(latest);
            return Err(missing_path_error(
                self.source,
                &commit.at(&self.tracked.path),
            ));
        }
        self.job.provenance.why_new = Some(NewSchema::NotInGit);
        // A mistyped path is not new. Loading reports it.
        if self.tracked.place().exists() == Ok(false) {
            return Ok(());
        }
        let advice = match InputType::of_name(&self.tracked.path) {
            Some(InputType::DescriptorSet) => "built or moved, pass its sources or its old path",
            _ => "moved, pass its old path",
        };
        self.job.notes.diagnostics.note(format!(
            "`{}` is new: it does not exist in {}; if it was {advice}: `{}`",
            with_slashes(&self.tracked.path),
            latest.name,
            CommandLine::option("--against", format!("{}:OLD-PATH", self.source))
        ));
        Ok(())
    }
}

/// Returns the files that the schemas at `checked` import, other than the schemas at `checked` themselves.
/// A commit that changes only such a file is a version, too.
///
/// Imports can only be resolved by loading the schemas. Errors are ignored here, because they are reported
/// when the version is loaded for the comparison.
pub fn other_imports(context: &LoadContext<'_>, checked: &TrackedPath) -> Result<Vec<String>> {
    // Only Avro IDL and JSON Schema have files that are not named like a schema.
    let is_idl = |file: &str| is_file_of_type(file.as_ref(), extensions::AVRO_IDL);
    if checked.path.as_os_str().is_empty()
        && !checked.all_files()?.paths().any(is_idl)
        && !json_schemas::may_count_in(context, &checked.place())
    {
        return Ok(Vec::new());
    }

    let planned = PlannedVersion::at(&checked.place()).or_json_schemas(context, &checked.place());
    let reader = Reader::new(context, checked.tree.clone(), None, None);
    let loaded = match planned.source {
        VersionSource::File(file) => reader.file(&file.path, &planned.version),
        _ => reader.directory(&checked.path, &planned.version),
    };

    let is_checked = |file: &Path| file.starts_with(&checked.path) && is_schema(file);
    let versions = loaded.iter().flat_map(|history| &history.versions);
    Ok(versions
        .filter_map(LoadedVersion::schemas)
        .flat_map(Schemas::contents)
        .flat_map(SetContents::file_origins)
        .filter(|origin| origin.is_in_git() && !is_checked(origin.path().as_ref()))
        .map(|origin| origin.path().to_owned())
        .collect())
}
