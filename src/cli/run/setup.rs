//! What `check` and `audit` both do with the command line and the settings file.

use std::path::{Path, PathBuf};

use super::Run;
use crate::check::Subject;
use crate::model::InputError;
use crate::settings::{self, Selection, Settings};
use crate::source::{Inputs, SettingsFile, Source, reject_secret, repository_top};

/// Reads the settings file at `path`, if there is one, and runs a `command` with it.
///
/// `command_line` and `template` become part of the [`Selection`] that the command gets. If the
/// settings file is unreadable or invalid, the command does not run. The error is then returned in
/// a report, so that every output format shows it.
pub(super) fn with_settings(
    path: Option<&Path>,
    command_line: Settings,
    mut template: Subject,
    command: impl FnOnce(&Selection, Option<&SettingsFile>) -> anyhow::Result<Run>,
) -> anyhow::Result<Run> {
    let Some(path) = path else {
        let selection = Selection {
            command_line,
            top_level: Settings::default(),
            template,
        };
        return command(&selection, None);
    };
    let file = match SettingsFile::read(path, &template.inputs) {
        Ok(file) => file,
        Err(error) => return Ok(Run::failed(error)),
    };

    // Paths in the file are relative to its directory.
    if let Some(directory) = file.path.parent() {
        template.inputs.base = PathBuf::from(directory);
    }

    let mut run = match parse_settings(&file) {
        Ok(top_level) => {
            let selection = Selection {
                command_line,
                top_level,
                template,
            };
            command(&selection, Some(&file))?
        }
        Err(error) => Run::failed(error),
    };

    // The file is an input, too, which no report may overwrite.
    run.report.files.push(file.path);
    run.report.notices.extend(file.notice);
    Ok(run)
}

/// Parses a settings file. One in a repository is untrusted, and must not name a possible secret.
fn parse_settings(file: &SettingsFile) -> Result<Settings, InputError> {
    let top_level = settings::parse(&file.bytes, &file.path)?;
    if repository_top(&file.path).is_some() {
        for path in top_level
            .subjects()
            .chain([&top_level])
            .flat_map(named_files)
        {
            reject_secret(&path)?;
        }
    }
    Ok(top_level)
}

/// Returns the paths on disk in `proposed` and `against`.
pub(super) fn named_files(settings: &Settings) -> Vec<PathBuf> {
    let sources = settings.proposed.iter().chain(&settings.against);
    sources
        .filter_map(Source::path)
        .map(Path::to_owned)
        .collect()
}

/// Returns the inputs as the command line names them. Unlike those of a subject, they cannot have
/// been changed by a branch that edits the settings.
pub(super) fn named_inputs(command_line: &Settings, template: &Subject) -> Inputs {
    Inputs {
        proposed: command_line.proposed.clone(),
        against: command_line.against.clone(),
        ..template.inputs.clone()
    }
}
