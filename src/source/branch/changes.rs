//! Finds changes that per-subject checks miss: edits to the settings, and to schemas outside every
//! subject.
//!
//! Without this module, a branch could disable its own check, and breaks in a new directory would
//! go unreported.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use super::settings_file::{SettingsFile, place_of};
use crate::lang::{Language, is_schema};
use crate::model::rules::settings_changed::SettingsRole;
use crate::model::rules::{file_skipped, settings_changed};
use crate::model::{
    ErrorKind, Exclusions, FileViolation, GitBaseline, Incomplete, MissingData, OldNew, Result,
    with_slashes,
};
use crate::source::request::{Inputs, Source};
use crate::source::tracked::TrackedPath;
use crate::vfs::{
    CheckedRevision, GitPath, MaxSize, Repositories, Repository, Revision, Snapshot, SnapshotId,
    disk, repository_top,
};

/// The working tree or index, paired with its base commit.
pub struct Branch<'a> {
    inputs: &'a Inputs,
    /// The settings in effect for this check.
    settings: Option<&'a SettingsFile>,
    repositories: Repositories,
    new: TrackedPath,
    old: Snapshot,
}

/// Where to look for changed settings files.
#[derive(Clone, Copy)]
pub enum SettingsScope {
    Repository,
    /// The directory tree rooted at the active settings file.
    Project,
}

/// The result of [`Branch::find`].
pub enum BranchSearch<'a> {
    Found(Box<Branch<'a>>),
    /// The base commit is missing from the clone.
    Hidden(Incomplete),
    /// There is no repository, or no commit to compare against.
    Nothing,
}

impl<'a> Branch<'a> {
    /// Resolves the current branch and its base commit.
    ///
    /// `inputs` must come from the command line, because the branch may have edited the settings.
    pub fn find(
        inputs: &'a Inputs,
        settings: Option<&'a SettingsFile>,
    ) -> Result<BranchSearch<'a>> {
        let Some(place) = place_in_repository(inputs, settings) else {
            return Ok(BranchSearch::Nothing);
        };

        let repositories = Repositories::new(&inputs.environment);
        let place = GitPath::OnDisk(place);
        let mut new = match TrackedPath::in_work_tree(&place, None, &repositories) {
            Ok(new) => new,
            Err(error) if error.kind == ErrorKind::NoRepository => {
                return Ok(BranchSearch::Nothing);
            }
            Err(error) => return Err(error),
        };
        if inputs.staged {
            new.snapshot = Some(Snapshot::of_index(&new.repository)?);
        }

        let revision = match named_base(inputs, &new.repository)? {
            Some(revision) => revision.clone(),
            None => match default_base(&new.repository)? {
                DefaultBase::Commit(name) => Revision::Commit(name),
                DefaultBase::Hidden(incomplete) => return Ok(BranchSearch::Hidden(incomplete)),
                DefaultBase::Nothing => return Ok(BranchSearch::Nothing),
            },
        };

        let old = match new.history(&revision) {
            Ok(mut commits) => commits.snapshots.pop(),
            // Each subject already reports a missing `--against` revision, so don't report it
            // again.
            Err(error) if error.kind == ErrorKind::NoRevision => None,
            Err(error) => return Err(error),
        };
        let Some(old) = old else {
            return Ok(BranchSearch::Nothing);
        };

        old.prefetch();
        Ok(BranchSearch::Found(Box::new(Self {
            inputs,
            settings,
            repositories,
            new,
            old,
        })))
    }

    pub fn base(&self) -> SnapshotId {
        self.old.id()
    }

    /// Maps an on-disk source to the same path in the base commit.
    pub fn on_target(&self, source: &Source) -> Source {
        source.at_revision(&Revision::parse(
            self.old.commit.as_deref().unwrap_or_default(),
        ))
    }
}

/// Returns the `HEAD` commit ID of the repository containing `directory`, if any.
pub fn head_commit(directory: &Path, inputs: &Inputs) -> Result<Option<String>> {
    let repositories = Repositories::new(&inputs.environment);
    match repositories.try_locate(&Path::new(".").join(directory))? {
        Some(located) => located.repository.commit_id("HEAD"),
        None => Ok(None),
    }
}

/// Returns a path inside the repository being checked, if any.
fn place_in_repository(inputs: &Inputs, settings: Option<&SettingsFile>) -> Option<PathBuf> {
    let here = PathBuf::from(".");
    let beside_settings = here.join(&inputs.base);

    // Prefer the repository that contains the settings file, even if a checked path is in one of
    // its submodules.
    let top = repository_top(&here);
    if settings.is_some() && top.is_some() && top == repository_top(&beside_settings) {
        return Some(beside_settings);
    }

    // Several repositories can share a settings file, so look for the repository at the checked
    // paths first.
    let checked = inputs.proposed.iter().filter_map(place_of);
    let mut places = checked.chain([here, beside_settings]);
    places.find(|place| repository_top(place).is_some())
}

/// Returns the `--against` revision, if it can serve as the branch's base.
fn named_base<'i>(inputs: &'i Inputs, repository: &Repository) -> Result<Option<&'i Revision>> {
    let Some(revision) = inputs.against.last().and_then(Source::bare_revision) else {
        return Ok(None);
    };
    // A release cannot be the branch's base, because the changes since then include work from other
    // branches.
    if revision.is_list() || repository.is_tag(&revision.to_string())? {
        return Ok(None);
    }
    Ok(Some(revision))
}

/// The base of a branch when none is specified.
enum DefaultBase {
    Commit(String),
    /// The base commit is missing from the clone.
    Hidden(Incomplete),
    Nothing,
}

fn default_base(repository: &Repository) -> Result<DefaultBase> {
    let base = match GitBaseline::find(repository, CheckedRevision::WorkTree) {
        Ok(base) => base,
        Err(error) if error.kind == ErrorKind::NoRevision => {
            let incomplete = GitBaseline::incomplete(repository, MissingData::Settings)?;
            return Ok(incomplete.map_or(DefaultBase::Nothing, DefaultBase::Hidden));
        }
        Err(error) => return Err(error),
    };
    if base.commit.is_none() {
        return Ok(DefaultBase::Nothing);
    }

    // A tag as the baseline indicates a release build. All of its commits are already merged, so
    // use `HEAD` as the base.
    Ok(DefaultBase::Commit(
        base.id.unwrap_or_else(|| "HEAD".to_owned()),
    ))
}

/// Changes to settings.
impl Branch<'_> {
    /// Reports changes to the active settings file and to any other file called `name` in `scope`.
    /// Untracked files are ignored.
    pub fn changed_settings(&self, name: &str, scope: SettingsScope) -> Result<Vec<FileViolation>> {
        let repository = &self.new.repository;
        let mut paths = self.changed_files_named(name, scope)?;

        // Always compare the active settings file, because it can have a different name or be a
        // symlink to the file that changed.
        let followed = self
            .settings
            .and_then(|file| repository.path_from_top(&file.path));
        paths.extend(followed.clone());

        let mut violations = Vec::new();
        let mut tracked = None;
        for path in &paths {
            let (role, new) = match self.settings {
                Some(file) if followed.as_ref() == Some(path) => {
                    (SettingsRole::Followed, Some(file.bytes.clone()))
                }
                _ => (SettingsRole::Other, self.read_other_settings(path)?),
            };
            let old = read_if_present(&self.old, path)?;

            // Ignore new files that are untracked. The list of tracked files is loaded lazily.
            if old.is_none() {
                let tracked = match &tracked {
                    Some(paths) => paths,
                    None => tracked.insert(repository.tracked_paths()?),
                };
                if !tracked.contains(&with_slashes(path)) {
                    continue;
                }
            }

            let file = repository.origin_on_disk(path);
            let texts = OldNew {
                old: old.as_deref(),
                new: new.as_deref(),
            };
            let violation = settings_changed::compare(&file, role, &self.old.name, texts);
            violations.extend(violation);
        }
        Ok(violations)
    }

    fn changed_files_named(&self, name: &str, scope: SettingsScope) -> Result<BTreeSet<PathBuf>> {
        let directory = match scope {
            SettingsScope::Repository => Path::new(""),
            SettingsScope::Project => &self.new.path,
        };
        let has_name = |path: &Path| path.ends_with(name) && path.starts_with(directory);
        self.new
            .differing_files(&self.old, MaxSize::default(), has_name)
    }

    /// Reads the new version of an inactive settings file, if it exists.
    fn read_other_settings(&self, path: &Path) -> Result<Option<Vec<u8>>> {
        if let Some(index) = &self.new.snapshot {
            return read_if_present(index, path);
        }

        // In a sparse checkout, the file may exist only in the index.
        let repository = &self.new.repository;
        let on_disk = repository.directory().join(path);
        if !disk::exists(&on_disk)? && repository.left_out_files()?.contains(&with_slashes(path)) {
            return read_if_present(&Snapshot::of_index(repository)?, path);
        }

        // Don't follow symlinks, because the finding would quote a line of the target. Like git,
        // treat the target path as the contents.
        if let Some(target) = disk::symlink_target(&on_disk)? {
            return Ok(Some(with_slashes(&target).into_bytes()));
        }
        // The path is missing, passes through a symlinked directory, or is not a file.
        if disk::real(&on_disk)?.as_ref() != Some(&on_disk) || disk::is_dir(&on_disk)? {
            return Ok(None);
        }
        disk::read(&on_disk, MaxSize::default()).map(Some)
    }
}

fn read_if_present(snapshot: &Snapshot, path: &Path) -> Result<Option<Vec<u8>>> {
    if snapshot.real_file(path)?.is_none() {
        return Ok(None);
    }
    snapshot.read(path, MaxSize::default()).map(Some)
}

/// Changes to schemas outside every subject.
impl Branch<'_> {
    /// Reports changed schemas under the settings directory that no subject includes or excludes.
    /// Importing a file does not cover it, because only the referenced types are compared.
    pub fn uncovered(&self, subjects: &[&Inputs]) -> Result<Vec<FileViolation>> {
        let repository = &self.new.repository;

        // Settings shared between repositories are not expected to cover every schema.
        let Some(path) = repository.path_from_top(&Path::new(".").join(&self.inputs.base)) else {
            return Ok(Vec::new());
        };
        let mut directory = self.new.clone();
        directory.path = path;

        let exclusions: Vec<_> = subjects
            .iter()
            .map(|inputs| inputs.exclusions())
            .collect::<Result<_>>()?;
        let mut covered = self.covered_paths(subjects)?;
        for inputs in subjects {
            covered.extend(self.files_moved_with(inputs)?);
        }
        let is_uncovered = |file: &Path| {
            is_schema(file)
                && file.starts_with(&directory.path)
                && !covered.iter().any(|path| file.starts_with(path))
        };

        let mut violations = Vec::new();
        for file in directory.differing_files(&self.old, self.inputs.max_size, is_uncovered)? {
            if !self.is_excluded(&file, &directory, &exclusions) {
                let origin = repository.origin_on_disk(&file);
                violations.push(file_skipped::has_no_subject(&origin));
            }
        }
        Ok(violations)
    }

    /// Returns the proposed and existing paths of `subjects`, relative to the repository root.
    fn covered_paths(&self, subjects: &[&Inputs]) -> Result<Vec<PathBuf>> {
        let repository = &self.new.repository;

        let mut paths = Vec::new();
        for inputs in subjects {
            for source in inputs.proposed.iter().chain(&inputs.against) {
                if let Source::Git {
                    path: Some(path), ..
                } = source
                {
                    paths.push(self.repositories.locate(path)?.path);
                } else if let Some(path) = source.path() {
                    paths.extend(repository.path_from_top(path));

                    // For a symlink, git reports changes under the target path.
                    let real = disk::real(path)?;
                    paths.extend(real.and_then(|real| repository.path_from_top(&real)));
                }
            }
        }
        Ok(paths)
    }

    /// Returns the old paths of the files that moved along with `subject`. Empty unless the subject
    /// is compared with its own git history, which follows renames.
    fn files_moved_with(&self, subject: &Inputs) -> Result<Vec<PathBuf>> {
        let mut files = Vec::new();
        if !Source::are_bare_revisions(&subject.against) {
            return Ok(files);
        }

        for path in subject.proposed.iter().filter_map(Source::path) {
            if let Some(from_top) = self.new.repository.path_from_top(path) {
                let mut proposed = self.new.clone();
                proposed.path = from_top;
                files.extend(proposed.files_moved_along(&self.old)?);
            }
        }
        Ok(files)
    }

    /// Whether any subject excludes `file`. `directory` is the settings directory.
    fn is_excluded(&self, file: &Path, directory: &TrackedPath, subjects: &[Exclusions]) -> bool {
        if subjects
            .iter()
            .any(|exclusions| directory.is_excluded(file, exclusions))
        {
            return true;
        }
        let Some(language) = Language::of(file) else {
            return false;
        };

        // Read the package from the file, falling back to the old contents if it was deleted.
        let max_size = self.inputs.max_size;
        let new_text = self.new.read(file, max_size);
        let Ok(text) = new_text.or_else(|_| self.old.read(file, max_size)) else {
            return false;
        };
        let namespace = language.scan_namespace(file, &text);
        subjects
            .iter()
            .any(|exclusions| exclusions.has_namespace(&namespace))
    }
}
