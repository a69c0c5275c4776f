//! Finds the changes of a branch that no subject can see: to the settings, and to schemas that
//! belong to no subject.
//!
//! Without them, a branch could turn its own check off, and a new directory could break anything.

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

/// The work tree or the index, and the commit that it is compared with.
pub struct Branch<'a> {
    inputs: &'a Inputs,
    /// The settings that the check follows.
    settings: Option<&'a SettingsFile>,
    repositories: Repositories,
    new: TrackedPath,
    old: Snapshot,
}

/// Where changed settings are looked for.
#[derive(Clone, Copy)]
pub enum SettingsScope {
    /// Everywhere.
    Repository,
    /// In the directory of the settings that the check follows, and below it.
    Project,
}

/// The result of [`Branch::find`].
pub enum BranchSearch<'a> {
    /// The clone has the commit that the branch builds on.
    Found(Box<Branch<'a>>),
    /// The clone lacks that commit.
    Hidden(Incomplete),
    /// There is no repository, or nothing in it to compare with.
    Nothing,
}

impl<'a> Branch<'a> {
    /// Finds the branch that is checked: the work tree or the index, and the commit that it builds
    /// on.
    ///
    /// `inputs` must come from the command line, because the branch may have edited those in the
    /// settings.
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
            // The user named this revision, so the subjects report that it is missing.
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

    /// Returns the commit that the branch builds on.
    pub fn base(&self) -> SnapshotId {
        self.old.id()
    }

    /// Returns a file or directory on disk as it is in the commit that the branch builds on.
    pub fn on_target(&self, source: &Source) -> Source {
        source.at_revision(&Revision::Commit(self.old.name.to_string()))
    }
}

/// Returns the id of the commit that is checked out around a directory, if there is one.
pub fn head_commit(directory: &Path, inputs: &Inputs) -> Result<Option<String>> {
    let repositories = Repositories::new(&inputs.environment);
    match repositories.try_locate(&Path::new(".").join(directory))? {
        Some(located) => located.repository.commit_id("HEAD"),
        None => Ok(None),
    }
}

/// Returns a path in the repository whose branch is checked, if there is one.
fn place_in_repository(inputs: &Inputs, settings: Option<&SettingsFile>) -> Option<PathBuf> {
    let here = PathBuf::from(".");
    let beside_settings = here.join(&inputs.base);

    // The settings of this repository also apply to its submodules.
    let top = repository_top(&here);
    if settings.is_some() && top.is_some() && top == repository_top(&beside_settings) {
        return Some(beside_settings);
    }

    // Several repositories may share settings, so the checked files come first.
    let checked = inputs.proposed.iter().filter_map(place_of);
    let mut places = checked.chain([here, beside_settings]);
    places.find(|place| repository_top(place).is_some())
}

/// Returns the branch or commit after `--against`, if the work of this branch starts there.
fn named_base<'i>(inputs: &'i Inputs, repository: &Repository) -> Result<Option<&'i Revision>> {
    let Some(revision) = inputs.against.last().and_then(Source::bare_revision) else {
        return Ok(None);
    };
    // What has changed since a release is not the work of this branch.
    if revision.is_list() || repository.is_tag(&revision.to_string())? {
        return Ok(None);
    }
    Ok(Some(revision))
}

/// Where the work of a branch starts if the user does not say.
enum DefaultBase {
    Commit(String),
    /// The clone lacks that commit.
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
    let Some(commit) = base.commit else {
        return Ok(DefaultBase::Nothing);
    };

    // The build of a release has no branch: all that is committed was merged.
    if repository.is_tag(&commit)? {
        return Ok(DefaultBase::Commit("HEAD".to_owned()));
    }
    Ok(DefaultBase::Commit(commit))
}

/// Changes to settings.
impl Branch<'_> {
    /// Reports the changes to the settings that the check follows, and to all other files with this
    /// `name` in the `scope`. A file that git does not track is not part of the branch.
    pub fn changed_settings(&self, name: &str, scope: SettingsScope) -> Result<Vec<FileViolation>> {
        let repository = &self.new.repository;
        let mut paths = self.changed_files_named(name, scope)?;

        // The followed file is always compared. It may have any name, or be a link to the file that
        // changed.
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

            // A new file only counts if git tracks it. Git is asked when the first one turns up.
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

    /// Returns the files with this `name` in the `scope` that the branch has changed.
    fn changed_files_named(&self, name: &str, scope: SettingsScope) -> Result<BTreeSet<PathBuf>> {
        let directory = match scope {
            SettingsScope::Repository => Path::new(""),
            SettingsScope::Project => &self.new.path,
        };
        let has_name = |path: &Path| path.ends_with(name) && path.starts_with(directory);
        self.new
            .differing_files(&self.old, MaxSize::default(), has_name)
    }

    /// Reads the new version of settings that the check does not follow, if there is one.
    fn read_other_settings(&self, path: &Path) -> Result<Option<Vec<u8>>> {
        if let Some(index) = &self.new.snapshot {
            return read_if_present(index, path);
        }

        // A sparse checkout leaves files in the index only.
        let repository = &self.new.repository;
        let on_disk = repository.directory().join(path);
        if !disk::exists(&on_disk)? && repository.left_out_files()?.contains(&with_slashes(path)) {
            return read_if_present(&Snapshot::of_index(repository)?, path);
        }

        // The finding quotes a line, so no link is followed. As for git, its target is its text.
        if let Some(target) = disk::symlink_target(&on_disk)? {
            return Ok(Some(with_slashes(&target).into_bytes()));
        }
        // The path is missing, leads through a link to a directory, or is no file.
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

/// Changes to schemas outside of all subjects.
impl Branch<'_> {
    /// Reports the changed schemas below the settings that none of these subjects contains or
    /// excludes. To import a file is not enough: only the types that are used are compared then.
    pub fn uncovered(&self, subjects: &[&Inputs]) -> Result<Vec<FileViolation>> {
        let repository = &self.new.repository;

        // Settings that several repositories share say nothing about all schemas of this one.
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

    /// Returns the files and directories that subjects name, as proposed or as existing versions.
    /// The paths start at the top of the repository.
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

                    // If the path is a link, git reports the changes where it leads.
                    let real = disk::real(path)?;
                    paths.extend(real.and_then(|real| repository.path_from_top(&real)));
                }
            }
        }
        Ok(paths)
    }

    /// Returns the old paths of the files that the branch has moved together with a subject. They
    /// are compared if the subject follows its paths in git.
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

    /// Whether any subject excludes a file. `directory` is that of the settings.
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

        // Only the text tells the package. A deleted file only has an old one.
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
