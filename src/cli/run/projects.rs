//! Groups the arguments of `check` by the settings file that applies to them.
//!
//! The search for settings starts at each checked path, so the result for a path does not depend on
//! the working directory or the other arguments.

use std::cell::OnceCell;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use itertools::{Itertools, chain};

use crate::cli::args::{CheckArgs, ComparisonArgs, Denial};
use crate::model::{
    AcceptFile, ErrorKind, Incomplete, InputError, MissingData, Result, Share,
    is_test_or_third_party,
};
use crate::settings::{self, FILE_NAME, Settings, are_same_sources, has_extends};
use crate::source::{Branch, BranchSearch, Inputs, SettingsFile, Source, settings_place};
use crate::vfs::{absolute_path, path_below, relative_to_here, repository_top};

/// A group of arguments that share a settings file.
pub struct Project {
    pub settings: Option<PathBuf>,
    /// The directory for accept files. It may not exist yet.
    pub accept_directory: PathBuf,
    /// Schemas and subject names. An empty list selects all subjects.
    pub arguments: Vec<Source>,
    /// The directories below the arguments that are projects of their own, relative to the repository.
    pub workspaces: Vec<PathBuf>,
}

impl Project {
    /// Returns the project of the working directory, without any arguments.
    pub fn here(args: &ComparisonArgs, inputs: &Inputs) -> Result<Self> {
        Self::for_all(&[], args, inputs)
    }

    /// Returns a single project for all arguments. Uses `--config` if given, and otherwise the
    /// settings nearest to the first path that is in a repository.
    pub fn for_all(arguments: &[Source], args: &ComparisonArgs, inputs: &Inputs) -> Result<Self> {
        let places = arguments
            .iter()
            .map(|source| settings_place(source, inputs));
        let places: Vec<_> = places.flatten_ok().try_collect()?;
        let in_repository = places
            .into_iter()
            .find(|place| repository_top(place).is_some());
        let place = in_repository.unwrap_or_else(|| PathBuf::from("."));

        // `--config` does not move the accept directory, so a CI job can supply its own settings.
        let nearest = if args.no_config {
            None
        } else {
            SettingsFile::nearest(FILE_NAME, &place, inputs)?
        };
        Ok(Self {
            accept_directory: accept_directory(nearest.as_deref(), &place),
            settings: args.config.clone().or(nearest),
            arguments: arguments.to_vec(),
            workspaces: Vec::new(),
        })
    }

    /// Returns the project of the last version, as if that were checked. The baseline of a subject belongs to
    /// the subject's project, wherever it is.
    pub fn for_audit(history: &[Source], args: &ComparisonArgs, inputs: &Inputs) -> Result<Self> {
        let here = Self::here(args, inputs)?;
        // A `--config` can be a pipe, which must only be read once.
        let local = if args.config.is_some() {
            Settings::default()
        } else {
            parse_leniently(here.settings.as_deref(), inputs)
        };
        if history.is_empty()
            || local
                .subjects()
                .any(|subject| are_same_sources(&subject.against, history))
        {
            return Ok(here);
        }
        let last = &history[history.len().saturating_sub(1)..];
        let project = split(last, args, inputs)?.pop().unwrap_or(here);
        if !Source::are_bare_revisions(history) {
            return Ok(project);
        }
        // An audit of revisions covers the whole repository. The files of no module get the top-level settings.
        let only = project
            .workspaces_below(args, inputs)?
            .into_iter()
            .exactly_one();
        Ok(only.map_or(project, |(_, workspace)| workspace))
    }

    /// Returns this project's part of the checked directory. The `workspaces` are not simply excluded, or a type that moves
    /// into one would count as removed.
    pub fn share(&self) -> Share {
        Share {
            foreign_directories: self.workspaces.clone(),
            ..Share::default()
        }
    }

    /// Whether `path`, which is relative to the working directory, is in one of the `workspaces`.
    pub fn leaves_to_others(&self, path: &Path) -> bool {
        let inside = repository_top(Path::new("."))
            .and_then(|top| path_below(&top, &Path::new(".").join(path)));
        inside.is_some_and(|path| self.workspaces.iter().any(|outer| path.starts_with(outer)))
    }

    /// If this project has no settings, returns a project for each outermost settings file below its arguments that
    /// extends buf's files, together with its directory in the repository.
    fn workspaces_below(
        &self,
        args: &ComparisonArgs,
        inputs: &Inputs,
    ) -> Result<Vec<(PathBuf, Self)>> {
        let is_revision = |argument: &Source| argument.bare_revision().is_some();
        let (revisions, paths): (Vec<_>, Vec<_>) =
            self.arguments.iter().cloned().partition(is_revision);
        let directories = paths
            .iter()
            .filter_map(Source::path)
            .filter(|path| path.is_dir());
        let directories = directories.filter_map(absolute_path).collect_vec();
        let names_only_files = directories.is_empty() && !paths.is_empty();
        if self.settings.is_some() || args.no_config || names_only_files {
            return Ok(Vec::new());
        }

        let mut found: Vec<(PathBuf, Self)> = Vec::new();
        for (directory, path) in settings_in_repository(inputs) {
            let is_around = |outer: &PathBuf| path_below(outer, &path).is_some();
            let is_checked = paths.is_empty() || directories.iter().any(is_around);
            let is_nested = found.iter().any(|(outer, _)| directory.starts_with(outer));
            // With `--staged`, a file that is not in the index does not count.
            if is_checked
                && !is_nested
                && SettingsFile::read(&path, inputs).is_ok_and(|file| has_extends(&file.bytes))
                && SettingsFile::nearest(FILE_NAME, &path, inputs)?.is_some()
            {
                let project = Self {
                    accept_directory: accept_directory(Some(&path), &path),
                    settings: Some(path),
                    arguments: revisions.clone(),
                    workspaces: Vec::new(),
                };
                found.push((directory, project));
            }
        }
        Ok(found)
    }

    /// Returns the directories of the applicable accepted breaks. Those of the `workspaces` count too, since this project's
    /// files can use their types. `inputs` must come from the command line.
    ///
    /// Fails if `--deny accepted` needs the target branch and the clone does not contain it.
    pub fn accept_files(&self, args: &ComparisonArgs, inputs: &Inputs) -> Result<Vec<Source>> {
        if args.no_config {
            return Ok(Vec::new());
        }
        let directory = self.accept_directory.as_path();
        let top = repository_top(Path::new(".")).unwrap_or_default();
        let below = self
            .workspaces
            .iter()
            .map(|path| relative_to_here(&top.join(path).join(AcceptFile::DIRECTORY)));
        let on_disk = chain([directory.to_owned()], below).map(Source::Path);
        if !args.deny.contains(&Denial::Accepted) {
            return Ok(on_disk.collect());
        }

        // Only the target branch's accept files apply. Read them from there, since the current
        // branch may have edited them.
        match Branch::find(inputs, None)? {
            BranchSearch::Found(branch) => Ok(on_disk
                .map(|source| branch.in_base_commit(&source))
                .collect()),
            BranchSearch::BaseNotFetched(Incomplete { why, .. }) if directory.exists() => {
                let what = MissingData::AcceptedBreaks;
                let incomplete = Incomplete { what, why };
                let message = format!("`accepted` is denied, but {}", incomplete.message());
                let error = InputError::new(ErrorKind::NoRevision, &directory.into(), message);
                Err(error.help(incomplete.help()))
            }
            BranchSearch::BaseNotFetched(_) | BranchSearch::Nothing => Ok(Vec::new()),
        }
    }
}

/// Groups `arguments` into projects, in order of first appearance. Never returns an empty list.
pub fn split(arguments: &[Source], args: &ComparisonArgs, inputs: &Inputs) -> Result<Vec<Project>> {
    // With `--config` or `--no-config`, all arguments have the same settings.
    if arguments.is_empty() || args.config.is_some() || args.no_config {
        return Ok(vec![Project::for_all(arguments, args, inputs)?]);
    }

    let local = LocalSettings {
        path: Project::here(args, inputs)?.settings,
        top_level: OnceCell::new(),
        inputs,
    };

    let mut projects: Vec<Project> = Vec::new();
    for argument in arguments {
        let place = settings_place(argument, inputs)?;
        let settings = match &place {
            Some(place) => local.settings_for(argument, place)?,
            None => local.path.clone(),
        };

        let mut earlier = projects.iter_mut();
        match earlier.find(|project| project.settings == settings) {
            Some(project) => project.arguments.push(argument.clone()),
            None => projects.push(Project {
                accept_directory: accept_directory(settings.as_deref(), &place.unwrap_or_default()),
                settings,
                arguments: vec![argument.clone()],
                workspaces: Vec::new(),
            }),
        }
    }
    Ok(projects)
}

/// Adds the buf workspaces below those of the `projects` that have no settings.
///
/// Hooks and CI jobs run at the top of a repository. If a team keeps `buf.yaml` and `protoward.toml` in `api/`, they would
/// otherwise pass what its rules forbid. A baseline on disk mirrors the argument, so it says nothing about a workspace.
/// A `--root` is only in one of them.
pub fn add_workspaces(
    projects: Vec<Project>,
    args: &CheckArgs,
    inputs: &Inputs,
) -> Result<Vec<Project>> {
    if !Source::are_bare_revisions(&args.against) || !args.comparison.root.is_empty() {
        return Ok(projects);
    }
    let mut all = Vec::new();
    for mut project in projects {
        for (directory, workspace) in project.workspaces_below(&args.comparison, inputs)? {
            project.workspaces.push(directory);
            all.push(workspace);
        }
        all.push(project);
    }
    Ok(all)
}

/// Maps the directories of the repository to their settings files on disk, except in tests and libraries. If git cannot
/// list them, there are none, and the check itself reports why.
fn settings_in_repository(inputs: &Inputs) -> BTreeMap<PathBuf, PathBuf> {
    let Ok(Some(here)) = inputs.workspace().try_track(Path::new(".")) else {
        return BTreeMap::new();
    };
    let Ok(listing) = here.all_files() else {
        return BTreeMap::new();
    };
    listing
        .paths()
        .filter(|file| {
            file.rsplit('/').next() == Some(FILE_NAME) && !is_test_or_third_party(file, "")
        })
        .map(Path::new)
        .filter_map(|file| {
            Some((
                file.parent()?.to_owned(),
                relative_to_here(&here.repository.path_on_disk(file)?),
            ))
        })
        .collect()
}

/// Returns the accept directory for `place`. It is next to the settings file, falling back to the
/// repository root of `place`, then of the working directory.
fn accept_directory(settings: Option<&Path>, place: &Path) -> PathBuf {
    if let Some(directory) = settings.and_then(Path::parent) {
        return directory.join(AcceptFile::DIRECTORY);
    }
    match repository_top(place).or_else(|| repository_top(Path::new("."))) {
        Some(top) => relative_to_here(&top.join(AcceptFile::DIRECTORY)),
        None => PathBuf::from(AcceptFile::DIRECTORY),
    }
}

/// The settings of the working directory.
struct LocalSettings<'a> {
    path: Option<PathBuf>,
    /// The contents of the settings file at `path`. Parsed lazily, only if an argument has a
    /// different nearest settings file.
    top_level: OnceCell<Settings>,
    inputs: &'a Inputs,
}

impl LocalSettings<'_> {
    /// Returns the settings file for the argument at `place`, if any.
    ///
    /// The nearest file wins, unless the argument names a local subject or `apply_outside` holds.
    fn settings_for(&self, argument: &Source, place: &Path) -> Result<Option<PathBuf>> {
        let nearest = SettingsFile::nearest(FILE_NAME, place, self.inputs)?;
        if nearest == self.path {
            return Ok(nearest);
        }

        let is_name_of_subject = self.top_level().subject_named(argument).is_some();
        if is_name_of_subject || (nearest.is_none() && self.apply_outside(place)) {
            return Ok(self.path.clone());
        }
        Ok(nearest)
    }

    /// Whether the working directory's settings apply to `place`, which is outside their directory
    /// and has no settings of its own.
    fn apply_outside(&self, place: &Path) -> bool {
        // A path outside any repository, such as a pipe or temporary file, belongs to no other
        // project.
        if repository_top(place).is_none() {
            return true;
        }
        // A subject can refer to paths outside the settings file's directory.
        let mut subjects = self.top_level().subjects();
        subjects.any(|subject| subject.proposes_around(place))
    }

    fn top_level(&self) -> &Settings {
        self.top_level
            .get_or_init(|| parse_leniently(self.path.as_deref(), self.inputs))
    }
}

/// Whether `argument` names a subject in the working directory's settings.
pub fn is_subject(argument: &Source, args: &ComparisonArgs, inputs: &Inputs) -> Result<bool> {
    let path = Project::here(args, inputs)?.settings;
    Ok(parse_leniently(path.as_deref(), inputs)
        .subject_named(argument)
        .is_some())
}

/// Parses a settings file to discover its subjects, treating an invalid file as empty. Errors are
/// reported later if the file is needed, and must not block other projects.
fn parse_leniently(path: Option<&Path>, inputs: &Inputs) -> Settings {
    let Some(path) = path else {
        return Settings::default();
    };
    let file = SettingsFile::read(path, inputs);
    let layer = file.and_then(|file| settings::parse(&file.bytes, path, inputs));
    layer.unwrap_or_default()
}
