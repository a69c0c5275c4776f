//! Settings loading shared by `check`, `audit` and `diff`.

use std::path::{Path, PathBuf};

use crate::check::Subject;
use crate::model::{AuditReport, CheckReport, Diagnostics, InputError, InputLog};
use crate::settings::{self, Selection, Settings};
use crate::source::{Inputs, SettingsFile, Source, is_input_name};
use crate::vfs::repository_top;

/// Access to the diagnostics and input log of a check or audit report, for recording the settings
/// file and its errors.
pub(super) trait RunReport: Default {
    fn diagnostics_mut(&mut self) -> &mut Diagnostics;

    fn inputs_mut(&mut self) -> &mut InputLog;

    /// Creates a report for a run that failed before checking anything.
    fn failed(error: InputError) -> Self {
        let mut report = Self::default();
        report.diagnostics_mut().push(error);
        report
    }
}

impl RunReport for CheckReport {
    fn diagnostics_mut(&mut self) -> &mut Diagnostics {
        &mut self.diagnostics
    }

    fn inputs_mut(&mut self) -> &mut InputLog {
        &mut self.inputs
    }
}

impl RunReport for AuditReport {
    fn diagnostics_mut(&mut self) -> &mut Diagnostics {
        &mut self.diagnostics
    }

    fn inputs_mut(&mut self) -> &mut InputLog {
        &mut self.inputs
    }
}

/// Loads the settings file at `path`, if any, and calls `command` with it.
///
/// `command_line` and `template` become part of the [`Selection`] passed to `command`. If the file
/// is unreadable or invalid, returns the error in a report instead, so that every output format
/// shows it.
pub(super) fn with_settings<R: RunReport>(
    path: Option<&Path>,
    command_line: Settings,
    mut template: Subject,
    command: impl FnOnce(&Selection, Option<&SettingsFile>) -> anyhow::Result<R>,
) -> anyhow::Result<R> {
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
        Err(error) => return Ok(R::failed(error)),
    };

    // Paths in the file are relative to its directory.
    if let Some(directory) = file.path.parent() {
        template.inputs.project_directory = PathBuf::from(directory);
    }

    let mut report = match parse_settings(&file, &template.inputs) {
        Ok(top_level) => {
            let selection = Selection {
                command_line,
                top_level,
                template,
            };
            command(&selection, Some(&file))?
        }
        Err(error) => R::failed(error),
    };

    // Record the settings file as an input so that no report overwrites it.
    report.inputs_mut().files.push(file.path);

    Ok(report)
}

/// Parses a settings file. Files in a repository are untrusted and must not refer to secrets.
fn parse_settings(file: &SettingsFile, inputs: &Inputs) -> Result<Settings, InputError> {
    let top_level = settings::parse(&file.bytes, &file.path, inputs)?;
    if repository_top(&file.path).is_some() {
        for path in top_level
            .subjects()
            .chain([&top_level])
            .flat_map(named_files)
        {
            inputs
                .workspace()
                .repositories()
                .reject_secret(&path, is_input_name)?;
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

/// Returns the inputs given on the command line. Unlike a subject's inputs, a branch cannot change
/// these by editing the settings.
pub(super) fn named_inputs(command_line: &Settings, template: &Subject) -> Inputs {
    Inputs {
        proposed: command_line.proposed.clone(),
        against: command_line.against.clone(),
        ..template.inputs.clone()
    }
}
