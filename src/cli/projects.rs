//! Sorts the arguments of `check` by the settings that apply to them.
//!
//! Settings go with the files, so the result of checking a path does not depend on the working
//! directory, nor on the other arguments.

use std::cell::LazyCell;
use std::path::{Path, PathBuf};

use super::args::ComparisonArgs;
use crate::model::Result;
use crate::settings::{self, FILE_NAME, Settings};
use crate::source::{Inputs, SettingsFile, Source, place_of, repository_top};

/// The arguments that have the same settings.
pub struct Project {
    /// The settings file, if there is one.
    pub settings: Option<PathBuf>,
    /// Schemas and names of subjects. Without any, all subjects are meant.
    pub arguments: Vec<Source>,
}

/// Returns the projects in the order of their first arguments. There is at least one.
pub fn split(arguments: &[Source], args: &ComparisonArgs, inputs: &Inputs) -> Result<Vec<Project>> {
    let default = default_settings(args, inputs)?;
    if arguments.is_empty() || args.config.is_some() || args.no_config {
        return Ok(vec![Project {
            settings: default,
            arguments: arguments.to_vec(),
        }]);
    }

    let default_layer = LazyCell::new(|| parse_leniently(default.as_deref(), inputs));
    let mut projects: Vec<Project> = Vec::new();
    for argument in arguments {
        let mut settings = default.clone();
        if let Some(place) = place_of(argument) {
            let nearest = SettingsFile::nearest(FILE_NAME, &place, inputs)?;
            if nearest != default
                && !keeps_default(argument, &place, nearest.as_deref(), &default_layer)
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
                settings,
                arguments: vec![argument.clone()],
            }),
        }
    }
    Ok(projects)
}

/// Returns the file that `--config` names, or else the settings of the working directory.
pub fn default_settings(args: &ComparisonArgs, inputs: &Inputs) -> Result<Option<PathBuf>> {
    if args.config.is_some() || args.no_config {
        return Ok(args.config.clone());
    }
    SettingsFile::nearest(FILE_NAME, Path::new("."), inputs)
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
