//! Finds changes on the current branch that no subject covers: settings files, and schemas outside
//! all subjects. Either could let a break go unnoticed.

use std::cell::LazyCell;
use std::path::Path;

use itertools::Itertools;

use super::setup::named_inputs;
use crate::check::Subject;
use crate::cli::args::{ComparisonArgs, Denial};
use crate::model::{ErrorKind, FileViolation, InputError, Strategy};
use crate::settings::{Extended, FILE_NAME, Selection};
use crate::source::{
    Branch, BranchChanges, BranchSearch, Inputs, SettingsScope, Source, holds_histories,
    in_version_order,
};
use crate::vfs::FileChange;

/// Compares the branch with its base, if that can matter to the check of `subjects`.
pub(super) fn branch_changes(
    selection: &Selection,
    subjects: &[Subject],
    args: &ComparisonArgs,
) -> Result<BranchChanges, InputError> {
    let settings_file = selection.file.as_ref();
    let inputs = named_inputs(&selection.command_line, &selection.template);
    let mut changes = BranchChanges::default();
    let denies_settings = selection.command_line.denies_changed_settings();

    // Users know the state of a baseline that they type, unless the branch is someone else's.
    let must_check_baselines = inputs.against.is_empty() || denies_settings;
    // In CI, the command was written before the branch. But a check of saved files needs no git, so this
    // warning must not add an error or a note if the clone has no base, or git is unusable.
    if !must_check_baselines
        && inputs.environment.is_ci()
        && inputs.against.iter().any(|source| source.path().is_some())
        && let Ok(BranchSearch::Found(branch)) = Branch::find(&inputs, settings_file)
        && let Ok(violations) = changed_baselines(&branch, selection, subjects)
    {
        changes.violations = violations;
    }

    // Settings that this check ignores still apply to later ones, so `--no-config` must not cancel the denial.
    if args.no_config && !denies_settings {
        return Ok(changes);
    }

    // Even if no settings file was found, the branch may have deleted it or added one elsewhere.
    // Finding out requires git, so only check with `--deny SETTINGS_CHANGED` or if git runs anyway.
    let settings_matter = settings_file.is_some() || denies_settings;
    let denies_accepted = args.deny.contains(&Denial::Accepted);
    let runs_git_anyway = denies_accepted || Source::are_bare_revisions(&inputs.against);
    if !settings_matter && !runs_git_anyway {
        return Ok(changes);
    }

    match Branch::find(&inputs, settings_file)? {
        BranchSearch::Found(branch) => {
            let scope = settings_scope(selection, subjects);
            let settings = changed_settings(&branch, selection, scope)?;
            changes.violations.extend(settings);
            if denies_accepted {
                changes.violations.extend(branch.changed_accept_files()?);
            }
            if must_check_baselines {
                changes
                    .violations
                    .extend(changed_baselines(&branch, selection, subjects)?);
            }
            // Settings shared between repositories are not expected to cover every schema.
            let repository = &branch.base.repository;
            if may_miss_schemas(selection, subjects)
                && let Some(path) = repository.path_from_top(&inputs.project_directory)
            {
                changes.project = repository.path_on_disk(&path);
            }
            let checks_commit = inputs
                .proposed
                .iter()
                .any(|source| source.commit().is_some());
            changes.diff = (!checks_commit).then_some(branch.diff);
            changes.base = Some(branch.base);
        }
        BranchSearch::BaseNotFetched(incomplete) if settings_matter => {
            changes.diagnostics.push(incomplete);
        }
        BranchSearch::BaseNotFetched(_) | BranchSearch::Nothing => {}
    }
    Ok(changes)
}

/// Fails if the branch changes a settings file, or the clone cannot tell. This is `--deny SETTINGS_CHANGED` for an
/// audit, which has no findings about the branch.
pub(super) fn ensure_unchanged_settings(selection: &Selection) -> Result<(), InputError> {
    let inputs = Inputs {
        proposed: selection.command_line.against.clone(),
        ..selection.template.inputs.clone()
    };
    let denied = |kind, reason| {
        let message = format!("SETTINGS_CHANGED is denied, but {reason}");
        InputError::new(kind, &Path::new(FILE_NAME).into(), message)
    };
    match Branch::find(&inputs, selection.file.as_ref())? {
        BranchSearch::Found(branch) => {
            let changed = changed_settings(&branch, selection, SettingsScope::Repository)?;
            changed.first().map_or(Ok(()), |file| {
                Err(denied(
                    ErrorKind::Config,
                    format!("this branch edits `{}`", file.element),
                ))
            })
        }
        BranchSearch::BaseNotFetched(missing) => {
            Err(denied(ErrorKind::NoRevision, missing.message()).help(missing.help()))
        }
        BranchSearch::Nothing => Ok(()),
    }
}

fn changed_settings(
    branch: &Branch,
    selection: &Selection,
    scope: SettingsScope,
) -> Result<Vec<FileViolation>, InputError> {
    let active = selection.file.as_ref();
    let extended = match active {
        Some(file) if !selection.top_level.extends.is_empty() => {
            Extended::new(&selection.top_level, &file.path, &selection.template.inputs)?
                .files_if_changed(&branch.base)?
        }
        _ => Vec::new(),
    };
    branch.changed_settings(active, &extended, FILE_NAME, scope)
}

fn changed_baselines(
    branch: &Branch,
    selection: &Selection,
    subjects: &[Subject],
) -> Result<Vec<FileViolation>, InputError> {
    let mut violations = Vec::new();
    for subject in subjects {
        let inputs = &subject.inputs;
        // A shell cannot expand `h/*` in a commit, so the help names `h`.
        let series = in_version_order(&inputs.against);
        let mut parents = series
            .iter()
            .flatten()
            .filter_map(|version| version.path()?.parent());
        let directory = parents.all_equal_value().ok();
        for baseline in &inputs.against {
            // A new version displaces the latest one, unless the strategy compares with all of them.
            // Even then, an untrusted branch could add another form of an existing version.
            let keeps_versions = LazyCell::new(|| {
                !selection.command_line.denies_changed_settings()
                    && subject.strategy.is_some_and(Strategy::is_transitive)
                    // After an error, an added file counts as an edit, which is the stricter reading.
                    && (series.is_some()
                        || holds_histories(inputs, &branch.in_base_commit(baseline)) == Ok(true))
            });
            let counts = |change| change != FileChange::Added || !*keeps_versions;
            violations.extend(branch.changed_baseline(
                baseline,
                directory,
                &inputs.proposed,
                counts,
            )?);
        }
    }
    Ok(violations)
}

/// Decides whether to compare only this project's settings file or all in the repository.
fn settings_scope(selection: &Selection, subjects: &[Subject]) -> SettingsScope {
    // The settings of other projects are irrelevant when comparing against files or a registry
    // instead of git history.
    let is_about_branch = subjects
        .iter()
        .any(|subject| Source::are_bare_revisions(&subject.inputs.against));
    if is_about_branch || selection.command_line.denies_changed_settings() {
        SettingsScope::Repository
    } else {
        SettingsScope::Project
    }
}

/// Whether a changed schema could unintentionally fall outside all subjects.
fn may_miss_schemas(selection: &Selection, subjects: &[Subject]) -> bool {
    // If the user selected specific subjects, all other schemas are skipped on purpose.
    if !selection.selects_all_subjects() {
        return false;
    }
    // A subject without paths covers the whole repository.
    subjects
        .iter()
        .all(|subject| !subject.inputs.proposed.is_empty())
}
