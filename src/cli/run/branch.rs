//! Finds changes on the current branch that no subject covers: settings files, and schemas outside
//! all subjects. Either could let a break go unnoticed.

use foldhash::HashSet;

use super::setup::named_inputs;
use crate::check::{Subject, check_branch, report_incomplete_branch};
use crate::model::rules::settings_changed;
use crate::model::{CheckReport, InputError, Level};
use crate::settings::{FILE_NAME, Selection};
use crate::source::{Branch, BranchSearch, Inputs, SettingsFile, SettingsScope, Source};

/// Reports changes outside `subjects`, using the first subject's settings. `reported` deduplicates
/// files across calls.
pub(super) fn check_outside_subjects(
    selection: &Selection,
    settings_file: Option<&SettingsFile>,
    subjects: &[Subject],
    reported: &mut HashSet<String>,
) -> Result<CheckReport, InputError> {
    let inputs = named_inputs(&selection.command_line, &selection.template);
    let first = subjects.first().unwrap_or(&selection.template);

    // Even if no settings file was found, the branch may have deleted it or added one elsewhere.
    // Finding out requires git, so only check with `--deny SETTINGS_CHANGED` or if git runs anyway.
    let settings_matter = settings_file.is_some() || denies_changed_settings(selection);
    let runs_git_anyway = Source::are_bare_revisions(&inputs.against);
    if !settings_matter && !runs_git_anyway {
        return Ok(CheckReport::default());
    }

    match Branch::find(&inputs, settings_file)? {
        BranchSearch::Found(branch) => {
            let scope = settings_scope(selection, subjects);
            let mut violations = branch.changed_settings(FILE_NAME, scope)?;

            if may_miss_schemas(selection, subjects) {
                let checked: Vec<&Inputs> =
                    subjects.iter().map(|subject| &subject.inputs).collect();
                violations.extend(branch.uncovered(&checked)?);
            }
            violations.retain(|violation| reported.insert(violation.element.clone()));
            Ok(check_branch(first, &branch.base(), violations))
        }
        BranchSearch::Hidden(incomplete) if settings_matter => {
            Ok(report_incomplete_branch(first, incomplete))
        }
        BranchSearch::Hidden(_) | BranchSearch::Nothing => Ok(CheckReport::default()),
    }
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
