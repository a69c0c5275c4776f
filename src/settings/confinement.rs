//! Limits the paths that a settings file in a repository can select.
//!
//! A pull request can edit that file, and findings quote their inputs. With `against = "../private"`, its author
//! could read the schemas of another project in the log of the job.

use std::path::{Path, PathBuf};

use itertools::chain;

use super::file::{parse, parse_in};
use super::layer::Settings;
use crate::model::{ErrorKind, InputError, Origin, Result};
use crate::shell::CommandLine;
use crate::source::{
    Branch, BranchSearch, Inputs, SettingsFile, is_input_name, merged_commits, place_of,
};
use crate::vfs::{
    GitPath, MaxSize, Revision, absolute_path, may_leave, path_below, repository_top,
};

/// A path in `proposed`, `against` or `proto-path`.
struct SelectedPath<'s> {
    path: PathBuf,
    access: Access<'s>,
}

/// How a path is read. Each way can reveal something that the others do not.
#[derive(PartialEq)]
enum Access<'s> {
    Imports,
    OnDisk,
    InGit(&'s Revision),
}

/// Like [`parse`], but fails if the settings select a file that may hold secrets. In CI and with
/// `--deny SETTINGS_CHANGED`, also fails if the branch adds a path outside the repository.
///
/// `inputs` must come from the command line.
pub fn parse_confined(
    file: &SettingsFile,
    command_line: &Settings,
    inputs: &Inputs,
) -> Result<Settings> {
    let settings = parse(&file.bytes, &file.path, inputs)?;
    let Some(top) = repository_top(&file.path) else {
        return Ok(settings);
    };

    let workspace = inputs.workspace();
    let repositories = workspace.repositories();
    let selected = selected_paths(&settings);
    for SelectedPath { path, access } in &selected {
        match access {
            Access::Imports => {}
            Access::OnDisk => repositories.reject_secret(path, is_input_name)?,
            Access::InGit(_) => repositories.reject_secret_in_git(path, is_input_name)?,
        }
    }
    if !inputs.environment.is_ci() && !command_line.denies_changed_settings() {
        return Ok(settings);
    }

    let is_outside = |path: &Path| -> Result<bool> {
        Ok(may_leave(&top, path)? || repositories.is_in_nested_checkout(&top, path)?)
    };
    // A comparison with git only reads the files of the repository, but one of two directories reads all below them.
    let reads_directories = chain([command_line, &settings], settings.subjects())
        .flat_map(|layer| &layer.against)
        .any(|source| source.path().is_some());
    let mut outside = Vec::new();
    for selected in selected {
        let is_walked = reads_directories && selected.access == Access::OnDisk;
        if is_outside(&selected.path)?
            || (is_walked && repositories.contains_nested_checkout(&selected.path)?)
        {
            outside.push(selected);
        }
    }
    if outside.is_empty() || !is_part_of_branch(file, &top, inputs)? {
        return Ok(settings);
    }

    let merged = merged_settings(file, inputs)?;
    let trusted: Vec<_> = chain([command_line], &merged)
        .flat_map(selected_paths)
        .collect();
    for selected in outside {
        // Trust in `.` does not extend to a checkout that a job puts below it.
        // An error grants no trust.
        let allows = |known: &SelectedPath<'_>| {
            known.covers(&selected)
                && (known.path == selected.path || is_outside(&known.path) == Ok(true))
        };
        if !trusted.iter().any(allows) {
            return Err(outside_error(file, &selected, inputs)?);
        }
    }
    Ok(settings)
}

fn selected_paths(top_level: &Settings) -> Vec<SelectedPath<'_>> {
    let mut selected = Vec::new();
    for layer in chain([top_level], top_level.subjects()) {
        for source in chain(&layer.proposed, &layer.against) {
            let access = source.revision().map_or(Access::OnDisk, Access::InGit);
            selected.extend(place_of(source).map(|path| SelectedPath { path, access }));
        }
        for path in layer.proto_path.iter().flatten().cloned() {
            let access = Access::Imports;
            selected.push(SelectedPath { path, access });
        }
    }
    selected
}

impl SelectedPath<'_> {
    /// Whether `other` can only reveal what this path does.
    fn covers(&self, other: &Self) -> bool {
        // An error grants no trust.
        let contains = |top: PathBuf| may_leave(&top, &other.path) == Ok(false);
        self.access == other.access
            && (self.path == other.path || absolute_path(&self.path).is_some_and(contains))
    }
}

/// Whether the checked branch can edit `file`, which is in the repository at `top`. It cannot if the job wrote
/// the file, or took it from another checkout with `--config`.
fn is_part_of_branch(file: &SettingsFile, top: &Path, inputs: &Inputs) -> Result<bool> {
    let places = chain([PathBuf::from(".")], inputs.sources().filter_map(place_of));
    let checked: Vec<_> = places
        .filter(|place| repository_top(place).is_some())
        .collect();
    // From a directory above all checkouts, the settings alone say what is checked.
    if !checked.is_empty() && checked.iter().all(|place| path_below(top, place).is_none()) {
        return Ok(false);
    }
    let workspace = inputs.workspace();
    let real = workspace.disk().real_path(&file.path)?;
    let tracked = workspace.track(&GitPath::OnDisk(real.unwrap_or_else(|| file.path.clone())))?;
    tracked.repository.is_tracked(&tracked.path)
}

/// Returns the versions of `file` that the branch did not write. One that is missing or invalid allows nothing.
fn merged_settings(file: &SettingsFile, inputs: &Inputs) -> Result<Vec<Settings>> {
    let tracked = inputs
        .workspace()
        .track(&GitPath::OnDisk(file.path.clone()))?;
    let mut merged = Vec::new();
    for commit in merged_commits(&tracked, inputs)? {
        match commit.read(&tracked.path, MaxSize::default()) {
            Ok(bytes) => merged.extend(parse_in(Some(&commit), &bytes, &file.path, inputs)),
            Err(error) if error.kind == ErrorKind::Git => return Err(error),
            Err(_) => {}
        }
    }
    Ok(merged)
}

fn outside_error(
    file: &SettingsFile,
    selected: &SelectedPath<'_>,
    inputs: &Inputs,
) -> Result<InputError> {
    let path = Origin::from(&*selected.path);
    let message = format!(
        "`{path}` leads outside the repository or into another checkout, and this clone does not show it in the \
         settings of the target branch"
    );
    let help = match (Branch::find(inputs, Some(file))?, &selected.access) {
        (BranchSearch::BaseNotFetched(missing), _) => missing.help(),
        (_, Access::Imports) => {
            let option = CommandLine::option("-I", path.operand());
            format!("add `{option}` to the command until this setting is merged")
        }
        _ => "pass the path on the command line until this setting is merged".to_owned(),
    };
    Ok(InputError::new(ErrorKind::Config, &Origin::from(&*file.path), message).help(help))
}
