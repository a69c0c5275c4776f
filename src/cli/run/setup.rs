//! What `check` and `audit` both do with the command line and the settings file.

use std::path::{Path, PathBuf};

use crate::check::Subject;
use crate::model::{AuditReport, CheckReport, Diagnostics, InputError, InputLog};
use crate::settings::{self, Selection, Settings};
use crate::source::{Inputs, SettingsFile, Source, is_input_name};
use crate::vfs::{reject_secret, repository_top};

/// The run-level parts of a report, which record the loading of the settings.
pub(super) trait RunReport: Default {
    fn diagnostics_mut(&mut self) -> &mut Diagnostics;

    fn inputs_mut(&mut self) -> &mut InputLog;

    /// Returns the report of a run that ended before it checked anything.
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

/// Reads the settings file at `path`, if there is one, and runs a `command` with it.
///
/// `command_line` and `template` become part of the [`Selection`] that the command gets. If the
/// settings file is unreadable or invalid, the command does not run. The error is then returned in
/// a report, so that every output format shows it.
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
        template.inputs.base = PathBuf::from(directory);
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

    // The file is an input, too, which no report may overwrite.
    report.inputs_mut().files.push(file.path);

    Ok(report)
}

/// Parses a settings file. One in a repository is untrusted, and must not name a possible secret.
fn parse_settings(file: &SettingsFile, inputs: &Inputs) -> Result<Settings, InputError> {
    let top_level = settings::parse(&file.bytes, &file.path, inputs)?;
    if repository_top(&file.path).is_some() {
        for path in top_level
            .subjects()
            .chain([&top_level])
            .flat_map(named_files)
        {
            reject_secret(&path, is_input_name)?;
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
