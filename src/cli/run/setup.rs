//! Settings loading shared by `check`, `audit` and `diff`.

use std::path::{Path, PathBuf};

use crate::check::Subject;
use crate::model::{AuditReport, CheckReport, Diagnostics, InputError, InputLog};
use crate::settings::{Selection, Settings, parse_confined};
use crate::source::{Inputs, SettingsFile, Source};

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
    command: impl FnOnce(&Selection) -> anyhow::Result<R>,
) -> anyhow::Result<R> {
    // Paths in the file are relative to its directory.
    if let Some(directory) = path.and_then(Path::parent) {
        template.inputs.project_directory = PathBuf::from(directory);
    }
    let inputs = named_inputs(&command_line, &template);
    inputs
        .workspace()
        .repositories()
        .set_checked(inputs.places());

    let mut selection = Selection {
        command_line,
        top_level: Settings::default(),
        file: None,
        template,
    };
    let Some(path) = path else {
        return command(&selection);
    };
    let file = match SettingsFile::read(path, &inputs) {
        Ok(file) => file,
        Err(error) => return Ok(R::failed(error)),
    };

    let mut report = match parse_confined(&file, &selection.command_line, &inputs) {
        Ok(top_level) => {
            selection.top_level = top_level;
            selection.file = Some(file);
            command(&selection)?
        }
        Err(error) => R::failed(error),
    };

    // Record the settings file as an input so that no report overwrites it.
    report.inputs_mut().files.push(path.to_owned());

    Ok(report)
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
