//! Finds the base of the current branch, and reports the branch's edits to the files that control a check:
//! settings, accept files and baselines on disk.
//!
//! A pull request could use such an edit to turn off the check that it would fail. For the same reason, the
//! choice of the base commit never depends on the settings.

use std::cell::LazyCell;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use super::settings_file::SettingsFile;
use crate::lang::Language;
use crate::model::rules::settings_changed::{self, SettingsRole};
use crate::model::{
    AcceptFile, ErrorKind, Exclusions, FileViolation, Incomplete, MissingData, OldNew, Result,
    with_slashes,
};
use crate::shell::CommandLine;
use crate::source::arguments::{Inputs, Source, is_input_name, place_of};
use crate::source::baseline::{BaseCommit, CheckedPath, NamedCommits};
use crate::vfs::{
    FileChange, GitPath, MaxSize, Repository, Revision, Snapshot, TrackedPath, TreeDiff, TreePath,
    is_macos_metadata, repository_top,
};
use crate::wording;

/// The working tree or index, paired with its base commit.
pub struct Branch {
    /// The path through which the repository was found. See [`place_in_repository`].
    project: TrackedPath,
    pub base: Snapshot,
    pub diff: TreeDiff,
}

/// Where to look for changed settings files.
#[derive(Clone, Copy)]
pub enum SettingsScope {
    Repository,
    /// The directory tree rooted at the active settings file.
    Project,
}

/// The result of [`Branch::find`].
pub enum BranchSearch {
    Found(Branch),
    /// The base commit is missing from the clone.
    BaseNotFetched(Incomplete),
    /// There is no repository, or no commit to compare against.
    Nothing,
}

/// A tracked file that the branch changed.
struct TrackedEdit<'a> {
    file: &'a Path,
    /// See [`fingerprint`].
    contents: OldNew<String>,
}

impl Branch {
    /// Resolves the current branch and its base commit.
    ///
    /// `inputs` must come from the command line, because the branch may have edited the settings.
    pub fn find(inputs: &Inputs, settings: Option<&SettingsFile>) -> Result<BranchSearch> {
        let Some(place) = place_in_repository(inputs, settings) else {
            return Ok(BranchSearch::Nothing);
        };
        let Some(mut project) = inputs.workspace().try_track(&place)? else {
            return Ok(BranchSearch::Nothing);
        };
        if inputs.staged {
            project = project.in_snapshot(&Snapshot::of_index(&project.repository)?);
        }

        let named = named_base(inputs, &project.repository)?;
        match find_base(&project, named) {
            Ok(Some(base)) => Ok(BranchSearch::Found(Self {
                diff: project.diff_since(&base)?,
                project,
                base,
            })),
            Err(error) if error.kind != ErrorKind::NoRevision => Err(error),
            Err(_) if named.is_none() => {
                let incomplete =
                    BaseCommit::incomplete(&project.repository, MissingData::Settings)?;
                Ok(incomplete.map_or(BranchSearch::Nothing, BranchSearch::BaseNotFetched))
            }
            // Each subject already reports a missing `--against` revision.
            Ok(None) | Err(_) => Ok(BranchSearch::Nothing),
        }
    }

    /// Maps an on-disk source to the same path in the base commit.
    pub fn in_base_commit(&self, source: &Source) -> Source {
        let commit = self.base.commit.as_deref().map(str::to_owned);
        source.at_revision(&commit.map_or(Revision::Index, Revision::Commit))
    }

    /// Reports changes to the `active` settings file, to the files that it has `extended`, and to any other file called `name` in `scope`.
    /// Untracked files are ignored.
    pub fn changed_settings(
        &self,
        active: Option<&SettingsFile>,
        extended: &[PathBuf],
        name: &str,
        scope: SettingsScope,
    ) -> Result<Vec<FileViolation>> {
        let repository = &self.project.repository;
        let directory = match scope {
            SettingsScope::Repository => Path::new(""),
            SettingsScope::Project => &self.project.path,
        };
        let changed = self.diff.files.below(directory).map(|(path, _)| path);
        let mut paths: BTreeSet<_> = changed.filter(|path| path.ends_with(name)).collect();

        // Always compare the active settings file, because it can have a different name or be a
        // symlink to the file that changed.
        let active_path = active.and_then(|file| repository.path_from_top(&file.path));
        paths.extend(active_path.as_deref());
        let extended: Vec<_> = extended
            .iter()
            .filter_map(|file| repository.path_from_top(file))
            .collect();
        paths.extend(extended.iter().map(PathBuf::as_path));

        let mut violations = Vec::new();
        let tracked = LazyCell::new(|| repository.tracked_paths());
        for path in paths {
            let old = read_if_exists(&self.diff.roots.old.join(path))?;
            if old.is_none()
                && !tracked
                    .as_ref()
                    .map_err(Clone::clone)?
                    .contains(&with_slashes(path))
            {
                continue;
            }
            let (role, new) = match active {
                Some(file) if active_path.as_deref() == Some(path) => {
                    (SettingsRole::Active, Some(file.bytes.clone()))
                }
                _ if extended.iter().any(|file| file == path) => (
                    SettingsRole::Active,
                    read_if_exists(&self.diff.roots.new.join(path))?,
                ),
                _ => (
                    SettingsRole::Other,
                    read_if_exists(&self.diff.roots.new.join(path))?,
                ),
            };

            let texts = OldNew {
                old: old.as_deref(),
                new: new.as_deref(),
            };
            violations.extend(settings_changed::compare(
                &repository.origin_on_disk(path),
                role,
                &self.base.name,
                texts,
            ));
        }
        Ok(violations)
    }

    /// Reports the accept files that the branch adds or edits in any `.protoward/` directory.
    pub fn changed_accept_files(&self) -> Result<Vec<FileViolation>> {
        let is_accept_file = |file: &Path, change| {
            // A path without an extension may be a symlink to a directory of accept files.
            change != FileChange::Deleted
                && file.extension().is_none_or(|end| end == "toml")
                && !is_macos_metadata(file)
                && file.iter().any(|name| name == AcceptFile::DIRECTORY)
        };
        let edits = self.tracked_edits(is_accept_file)?.into_iter();
        let violations = edits.map(|TrackedEdit { file, contents }| {
            let origin = self.project.repository.origin_on_disk(file);
            settings_changed::accept_file(&origin, &self.base.name, contents)
        });
        Ok(violations.collect())
    }

    /// Reports a `baseline` on disk that the branch edits, since the check would then compare with the
    /// edited files. `counts` selects the kinds of change that matter. A `proposed` version inside the
    /// baseline is exempt, such as `history/v3.proto` in `history/`. If the baseline is one version of a glob,
    /// the help suggests its `directory` instead.
    pub fn changed_baseline(
        &self,
        baseline: &Source,
        directory: Option<&Path>,
        proposed: &[Source],
        counts: impl Fn(FileChange) -> bool,
    ) -> Result<Option<FileViolation>> {
        let repository = &self.project.repository;
        let from_top = |source: &Source| repository.path_from_top(source.path()?);
        let Some(path) = from_top(baseline) else {
            return Ok(None);
        };
        let real = self.project.real_path(&path)?.unwrap_or(path.clone());
        let mut own_versions: Vec<_> = proposed.iter().filter_map(from_top).collect();
        own_versions.retain(|version| version.starts_with(&path));

        let edits = self.tracked_edits(|file, change| {
            counts(change)
                && (self.affects(file, &path) || self.affects(file, &real))
                && !own_versions.iter().any(|version| file.starts_with(version))
        })?;
        if edits.is_empty() {
            return Ok(None);
        }

        let (old, new): (String, String) = edits
            .into_iter()
            .map(|edit| (edit.contents.old, edit.contents.new))
            .unzip();
        let contents = OldNew { old, new }.map(|all| wording::short_hash(&all));
        let origin = repository.origin_on_disk(&path);

        let directory = directory.and_then(|directory| repository.path_from_top(directory));
        let in_git = self.argument_in_git(baseline, directory.unwrap_or(path))?;
        let violation = settings_changed::baseline(&origin, &self.base.name, contents, in_git);
        Ok(Some(violation))
    }

    /// Returns a replacement for `baseline` that reads `path` from before the branch, such as
    /// `git:origin/main...:history`. Returns `None` if the branch added `path`.
    fn argument_in_git(&self, baseline: &Source, path: PathBuf) -> Result<Option<CommandLine>> {
        // A path that leads out of the repository cannot be read from git either.
        if self.base.contains(&path) != Ok(true) {
            return Ok(None);
        }
        let source = Source::Git {
            revision: self.project.repository.suggested_baseline()?,
            path: Some(GitPath::FromTop(path)),
            is_tree: baseline.is_tree(),
        };
        Ok(Some(CommandLine::argument(source)))
    }

    /// Whether a changed `file` affects the input at `path`. That is so if `file` is `path` itself, a
    /// symlink or submodule above it, or an input or link below it.
    fn affects(&self, file: &Path, path: &Path) -> bool {
        let mut links = self.diff.files.links.iter();
        let may_be_input = is_input_name(file) || links.any(|link| file == Path::new(&link.path));
        path.starts_with(file) || (may_be_input && file.starts_with(path))
    }

    /// Returns the tracked files that `is_wanted` selects and whose [`fingerprint`] changed.
    fn tracked_edits(
        &self,
        is_wanted: impl Fn(&Path, FileChange) -> bool,
    ) -> Result<Vec<TrackedEdit<'_>>> {
        let TreeDiff { roots, files } = &self.diff;
        let tracked = LazyCell::new(|| self.project.repository.tracked_paths());
        let mut edits = Vec::new();
        for (file, change) in files
            .all()
            .filter(|&(file, change)| is_wanted(file, change))
        {
            let name = with_slashes(file);
            if change == FileChange::Added
                && !tracked.as_ref().map_err(Clone::clone)?.contains(&name)
            {
                continue;
            }
            let contents = OldNew {
                old: fingerprint(&roots.old.join(file))?,
                new: fingerprint(&roots.new.join(file))?,
            };
            if contents.old != contents.new {
                edits.push(TrackedEdit { file, contents });
            }
        }
        Ok(edits)
    }
}

/// Returns a hash of the contents of a file. For a symlink that leads to no file, hashes its target path.
fn fingerprint(file: &TreePath) -> Result<String> {
    let mut contents = match read_if_exists(file) {
        // A partial clone lacks the old file, which is not needed to report the edit.
        Err(_) if file.tree.may_be_unfetched(&file.path)? => Some(Vec::new()),
        contents => contents?,
    };
    // Ignore comments and formatting in a `.proto` file. Avro files are hashed as they are: their
    // `scan_fingerprint` uses a random key, so an accept file that records it would not match in the next
    // run.
    if Language::Protobuf.owns(&file.path) {
        contents = contents.map(|text| Language::Protobuf.scan_fingerprint(&file.path, &text));
    }
    if contents.is_none() && file.tree.is_symlink(&file.path)? {
        contents = file.tree.symlink_text(&file.path)?.map(String::into_bytes);
    }
    Ok(settings_changed::fingerprint(contents.as_deref()))
}

/// Returns the commit that the branch is compared with: the `named` revision, or else the default baseline.
fn find_base(project: &TrackedPath, named: Option<&Revision>) -> Result<Option<Snapshot>> {
    let repository = &project.repository;
    if let Some(revision) = named {
        return Ok(NamedCommits::find(
            repository,
            revision,
            CheckedPath::new(&project.path, &Exclusions::default()),
            None,
        )?
        .snapshots
        .pop());
    }
    project.branch_start()
}

/// Returns the commits in the clone whose contents the branch cannot choose: its base, and the tip of its target.
///
/// A revision after `--against` only counts if it is a branch, because `HEAD~1` can be the author's own commit.
pub fn merged_commits(project: &TrackedPath, inputs: &Inputs) -> Result<Vec<Snapshot>> {
    let repository = &project.repository;
    let mut commits = Vec::from_iter(project.branch_start_if_known()?);
    commits.extend(repository.merged_tip()?);
    if let Some(named) = named_base(inputs, repository)?
        && (matches!(named, Revision::MergeBase(..)) || repository.is_branch(&named.to_string())?)
    {
        commits.extend(find_base(project, Some(named))?);
    }
    Ok(commits)
}

/// Returns `None` for a missing file or a directory. An unreadable file counts as empty, so that a change to
/// it is still reported.
fn read_if_exists(file: &TreePath) -> Result<Option<Vec<u8>>> {
    match file.read(MaxSize::default()) {
        Err(error) if error.kind == ErrorKind::NotFound || file.is_dir()? => Ok(None),
        Err(error) if error.kind == ErrorKind::Unreadable => Ok(Some(Vec::new())),
        text => text.map(Some),
    }
}

/// Returns the `HEAD` commit ID of the repository containing `directory`, if any.
pub fn head_commit(directory: &Path, inputs: &Inputs) -> Result<Option<String>> {
    match inputs
        .workspace()
        .disk()
        .track(&Path::new(".").join(directory))?
    {
        Some(tracked) => tracked.commit_id(),
        None => Ok(None),
    }
}

/// Returns a path inside the repository being checked, if any.
fn place_in_repository(inputs: &Inputs, settings: Option<&SettingsFile>) -> Option<PathBuf> {
    let here = PathBuf::from(".");
    let beside_settings = here.join(&inputs.project_directory);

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
    // A range or a tag pattern names no single commit. A release cannot be the branch's base either, because
    // the changes since then include work from other branches.
    if revision.is_list() || repository.is_tag(&revision.to_string())? {
        return Ok(None);
    }
    Ok(Some(revision))
}
