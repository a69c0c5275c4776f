//! Runs `audit`, either on a single history or on several registry topics or subjects.

use std::path::{Path, PathBuf};

use anyhow::Error;
use itertools::Itertools;

use super::batch::run_all;
use super::branch::ensure_unchanged_settings;
use super::projects::Project;
use super::setup::{RunReport, named_files, with_settings};
use crate::check::Progress;
use crate::cli::args::AuditArgs;
use crate::cli::progress::show_progress;
use crate::lang::Mode;
use crate::model::AuditReport;
use crate::output::{self, AuditFormat, AuditLayout, Verbosity};
use crate::registry::Locator;
use crate::settings::{Selection, Settings};
use crate::source::Source;
use crate::vfs::{absolute_path, relative_to_here, repository_top};
use crate::{check, client};

/// Comparing this many declarations takes about a second, and covers most real histories. Skipping pairs would
/// save little there, and hide that a release cannot read a much older one.
const MAX_WORK_FOR_ALL_PAIRS: usize = 250_000;

/// Audits one history, or several registry topics or subjects.
///
/// # Errors
///
/// Fails if the arguments conflict with each other or with the settings. Input errors are recorded
/// in the report instead.
pub fn audit(args: &AuditArgs) -> anyhow::Result<AuditReport> {
    args.comparison
        .reading
        .ensure_registry_is_used(&args.history)?;
    let command_line = Settings {
        against: args.history.clone(),
        ..args.comparison.settings()
    };

    // Protect the inputs from being overwritten by a report, even if the run never reads them.
    let input_paths = named_files(&command_line);
    let mut report = audit_in_project(args, command_line)?;
    report.inputs.files.extend(input_paths);
    Ok(report)
}

/// Chooses the layout of the audit report: an overview table if the arguments name several topics
/// or subjects or contain a wildcard, and the detailed layout otherwise.
pub fn audit_layout(args: &AuditArgs) -> AuditLayout {
    match separate_histories(&args.history) {
        Some(_) => AuditLayout::Overview,
        None => AuditLayout::Detailed,
    }
}

/// Runs the audit with the settings and accepted breaks above its path.
fn audit_in_project(args: &AuditArgs, command_line: Settings) -> anyhow::Result<AuditReport> {
    let mut template = args.comparison.template();
    template.shown_versions = shown_versions(args);
    template.max_work_for_all_pairs = MAX_WORK_FOR_ALL_PAIRS;
    // Only the HTML page shows why each pair of versions is incompatible.
    if args.writes(AuditFormat::Html) {
        template.explained_versions = output::MAX_HTML_VERSIONS;
    }

    let project = match Project::for_audit(&args.history, &args.comparison, &template.inputs) {
        Ok(project) => project,
        Err(error) => return Ok(AuditReport::failed(error)),
    };
    match project.accept_files(&args.comparison, &template.inputs) {
        Ok(accept_files) => template.inputs.accept_files = accept_files,
        Err(error) => return Ok(AuditReport::failed(error)),
    }

    let path = project.settings.as_deref();
    with_settings(path, command_line, template, |selection| {
        if selection.command_line.denies_changed_settings()
            && let Err(error) = ensure_unchanged_settings(selection)
        {
            return Ok(AuditReport::failed(error));
        }
        show_progress("auditing", args.output.verbosity(), |progress| {
            audit_selection(args, selection, progress)
        })
    })
}

/// Returns the number of latest versions in the largest requested grid, or `None` if a report needs
/// all pairs.
fn shown_versions(args: &AuditArgs) -> Option<usize> {
    if args.writes(AuditFormat::Json) || args.output.verbosity() == Verbosity::Verbose {
        None
    } else if args.writes(AuditFormat::Html) {
        Some(output::MAX_HTML_VERSIONS)
    } else {
        Some(output::MAX_GRID_VERSIONS)
    }
}

fn audit_selection(
    args: &AuditArgs,
    selection: &Selection,
    progress: &Progress,
) -> anyhow::Result<AuditReport> {
    if let Some(locators) = separate_histories(&args.history) {
        return audit_each(&locators, selection, progress);
    }
    let mut history = args.history.clone();
    if history.is_empty() {
        history.push(Source::Path(whole_project(selection)));
    }
    let mut subject = selection.to_audit(&history).map_err(Error::msg)?;
    subject.inputs.invocation.covers_branch = args.history.is_empty();
    Ok(match selection.divide(&[subject], Mode::Audit) {
        Ok(subjects) => subjects
            .iter()
            .map(|subject| check::audit_with_progress(subject, progress))
            .collect(),
        Err(error) => AuditReport::failed(error),
    })
}

/// Returns the directory of the settings, or else the top of the repository.
fn whole_project(selection: &Selection) -> PathBuf {
    let project = Path::new(".").join(&selection.template.inputs.project_directory);
    let top = repository_top(&project).filter(|_| selection.file.is_none());
    top.or_else(|| absolute_path(&project))
        .map_or(project, |top| relative_to_here(&top))
}

/// Returns the registry topics or subjects to audit separately, if `sources` lists several or
/// contains a pattern such as `pulsar:shop/prod/*`. Returns `None` if the sources form a single
/// history.
fn separate_histories(sources: &[Source]) -> Option<Vec<&Locator>> {
    let locators: Vec<_> = sources.iter().map(Source::locator).collect::<Option<_>>()?;
    match locators.as_slice() {
        [] => None,
        [only] if !only.is_pattern() => None,
        _ => Some(locators),
    }
}

/// Expands patterns such as `pulsar:shop/prod/*`, audits each matching topic or subject separately,
/// and merges the results into one report.
fn audit_each(
    locators: &[&Locator],
    selection: &Selection,
    progress: &Progress,
) -> anyhow::Result<AuditReport> {
    // If a pattern fails to expand, record the error and still audit the remaining topics or
    // subjects.
    let mut histories = Vec::new();
    let mut errors = Vec::new();
    for locator in locators {
        match client::expand(locator, selection.template.inputs.connection()) {
            Ok(matches) => histories.extend(matches),
            Err(error) => errors.push(error),
        }
    }

    let mut subjects = Vec::new();
    for history in histories.into_iter().unique() {
        subjects.push(
            selection
                .to_audit(&[Source::Registry(history)])
                .map_err(Error::msg)?,
        );
    }

    let mut report = run_all(&subjects, |_, subject| check::audit(subject), progress);
    report.diagnostics.extend(errors);
    Ok(report)
}
