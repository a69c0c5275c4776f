//! Sorts the arguments of `check` by the settings that apply to them.
//!
//! Settings go with the files, so the result of checking a path does not depend on the working
//! directory, nor on the other arguments.

use std::cell::LazyCell;
use std::path::{Path, PathBuf};

use super::args::ComparisonArgs;
use crate::model::{Decision, Result};
use crate::settings::{self, FILE_NAME, Settings};
use crate::source::{Inputs, SettingsFile, Source, place_of, relative_to_here, repository_top};

/// The arguments that have the same settings.
pub struct Project {
    /// The settings file, if there is one.
    pub settings: Option<PathBuf>,
    /// The folder for its accepted breaks, which need not exist.
    pub decisions: PathBuf,
    /// Schemas and names of subjects. Without any, all subjects are meant.
    pub arguments: Vec<Source>,
}

impl Project {
    /// Returns the project of the working directory, without any arguments.
    pub fn here(args: &ComparisonArgs, inputs: &Inputs) -> Result<Self> {
        Self::of_all(&[], args, inputs)
    }

    /// Returns one project for all arguments, with the settings that the options name, or else
    /// with those of the first path.
    fn of_all(arguments: &[Source], args: &ComparisonArgs, inputs: &Inputs) -> Result<Self> {
        let mut places = arguments.iter().filter_map(place_of);
        let in_repository = places.find(|place| repository_top(place).is_some());
        let place = in_repository.unwrap_or_else(|| PathBuf::from("."));

        // `--config` does not move the folder, so that a job can bring its own settings.
        let nearest = if args.no_config {
            None
        } else {
            SettingsFile::nearest(FILE_NAME, &place, inputs)?
        };
        Ok(Self {
            decisions: decision_folder(nearest.as_deref(), &place),
            settings: args.config.clone().or(nearest),
            arguments: arguments.to_vec(),
        })
    }
}

/// Returns the projects in the order of their first arguments. There is at least one.
pub fn split(arguments: &[Source], args: &ComparisonArgs, inputs: &Inputs) -> Result<Vec<Project>> {
    if arguments.is_empty() || args.config.is_some() || args.no_config {
        return Ok(vec![Project::of_all(arguments, args, inputs)?]);
    }

    let default = Project::here(args, inputs)?.settings;
    let default_layer = LazyCell::new(|| parse_leniently(default.as_deref(), inputs));
    let mut projects: Vec<Project> = Vec::new();
    for argument in arguments {
        let mut settings = default.clone();
        let place = place_of(argument);
        if let Some(place) = &place {
            let nearest = SettingsFile::nearest(FILE_NAME, place, inputs)?;
            if nearest != default
                && !keeps_default(argument, place, nearest.as_deref(), &default_layer)
            {
                settings = nearest;
            }
        }

        match projects
            .iter_mut()
            .find(|project| project.settings == settings)
        {
            Some(project) => project.arguments.push(argument.clone()),
            None => projects.push(Project {
                decisions: decision_folder(settings.as_deref(), &place.unwrap_or_default()),
                settings,
                arguments: vec![argument.clone()],
            }),
        }
    }
    Ok(projects)
}

/// Returns where the accepted breaks for a `place` belong: next to its settings, or else at the top
/// of its repository, or else at that of the working directory.
fn decision_folder(settings: Option<&Path>, place: &Path) -> PathBuf {
    if let Some(directory) = settings.and_then(Path::parent) {
        return directory.join(Decision::FOLDER);
    }
    match repository_top(place).or_else(|| repository_top(Path::new("."))) {
        Some(top) => relative_to_here(&top.join(Decision::FOLDER)),
        None => PathBuf::from(Decision::FOLDER),
    }
}

/// Whether the settings of the working directory apply to an argument, although the `nearest` ones
/// at its place are others, or there are none.
fn keeps_default(
    argument: &Source,
    place: &Path,
    nearest: Option<&Path>,
    default: &Settings,
) -> bool {
    if default.subject_named(argument).is_some() {
        return true;
    }
    if nearest.is_some() {
        return false;
    }

    // A pipe or a temporary file belongs to no other project.
    if repository_top(place).is_none() {
        return true;
    }
    // A subject can name a path outside of the directory of its settings.
    let mut subjects = default.subjects();
    subjects.any(|subject| subject.proposes_around(place))
}

/// Parses settings to learn their subjects. A file with errors has none here: the errors are
/// reported if an argument needs it, and must not stop the check of another project.
fn parse_leniently(path: Option<&Path>, inputs: &Inputs) -> Settings {
    let Some(path) = path else {
        return Settings::default();
    };
    let file = SettingsFile::read(path, inputs);
    let layer = file.and_then(|file| settings::parse(&file.bytes, path));
    layer.unwrap_or_default()
}
