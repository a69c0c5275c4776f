//! Finds changes on the current branch that no subject covers: settings files, and schemas outside
//! all subjects. Either could let a break go unnoticed.

use super::setup::named_inputs;
use crate::check::Subject;
use crate::model::rules::settings_changed;
use crate::model::{InputError, Level};
use crate::settings::{FILE_NAME, Selection};
use crate::source::{Branch, BranchChanges, BranchSearch, SettingsFile, SettingsScope, Source};

/// Compares the branch with its base, if that can matter to the check of `subjects`.
pub(super) fn branch_changes(
    selection: &Selection,
    settings_file: Option<&SettingsFile>,
    subjects: &[Subject],
) -> Result<BranchChanges, InputError> {
    let inputs = named_inputs(&selection.command_line, &selection.template);
    let mut changes = BranchChanges::default();

    // Even if no settings file was found, the branch may have deleted it or added one elsewhere.
    // Finding out requires git, so only check with `--deny SETTINGS_CHANGED` or if git runs anyway.
    let settings_matter = settings_file.is_some() || denies_changed_settings(selection);
    let runs_git_anyway = Source::are_bare_revisions(&inputs.against);
    if !settings_matter && !runs_git_anyway {
        return Ok(changes);
    }

    match Branch::find(&inputs, settings_file)? {
        BranchSearch::Found(branch) => {
            let scope = settings_scope(selection, subjects);
            changes.violations = branch.changed_settings(settings_file, FILE_NAME, scope)?;
            // Settings shared between repositories are not expected to cover every schema.
            let repository = &branch.base.repository;
            if may_miss_schemas(selection, subjects)
                && let Some(path) = repository.path_from_top(&inputs.base)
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
        BranchSearch::Hidden(incomplete) if settings_matter => changes.diagnostics.push(incomplete),
        BranchSearch::Hidden(_) | BranchSearch::Nothing => {}
    }
    Ok(changes)
}

/// Whether `--deny SETTINGS_CHANGED` was passed.
fn denies_changed_settings(selection: &Selection) -> bool {
    let levels = &selection.command_line.rules;
    levels.contains(&(&settings_changed::RULE, Level::Error))
}

/// Decides whether to compare only this project's settings file or all in the repository.
fn settings_scope(selection: &Selection, subjects: &[Subject]) -> SettingsScope {
    // The settings of other projects are irrelevant when comparing against files or a registry
    // instead of git history.
    let is_about_branch = subjects
        .iter()
        .any(|subject| Source::are_bare_revisions(&subject.inputs.against));
    if is_about_branch || denies_changed_settings(selection) {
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
