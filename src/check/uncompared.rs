//! Reports the files and versions that were not compared.
//!
//! A check must not pass because it skipped an input. Each skipped input becomes an error if the
//! user can fix it, and a finding otherwise.

use std::sync::Arc;

use foldhash::HashSet;

use super::context::CheckContext;
use super::guessed_root;
use crate::history::HistoryGap;
use crate::lang::{ComparisonResult, InvalidFile, Mode};
use crate::model::rules::{file_skipped, not_compared};
use crate::model::{Cause, Diagnostics, FileViolation, MissingInput, Origin, Version};
use crate::registry::CheckRequest;

/// Returns the violations for what a `request` could not compare, such as a changed submodule or an invalid
/// file in an existing version. The errors in the proposed version's files go to `diagnostics` instead,
/// except those in test and vendor files.
///
/// If `missing_input` is about imports, the check asks for them in a note or finding of its own, so the notes
/// on one-sided imports are left out.
pub fn find(
    context: &CheckContext<'_>,
    request: &CheckRequest,
    missing_input: Option<&MissingInput>,
    diagnostics: &mut Diagnostics,
) -> Vec<ComparisonResult> {
    let proposed = request.proposed;
    // A changelog has no verdict, so it does not ask.
    let asks_for_imports = missing_input.is_some_and(|input| *input != MissingInput::Root)
        && !context.subject.is_changelog;

    let mut results = load_time_results(context, request);
    for existing in request.compared() {
        let blank = blank_files(context, existing, proposed);
        let violations = blank
            .into_iter()
            .chain(guessed_root::beyond(context, existing, proposed));
        let to_result =
            |violation| ComparisonResult::file_level(Some(existing), proposed, violation);
        results.extend(violations.map(to_result));
    }
    for engine in context.versions().engines().all() {
        let validation = engine.validate(request.compared(), proposed);
        results.extend(validation.results);
        if !asks_for_imports {
            diagnostics.extend(validation.one_sided_imports);
        }
        diagnostics.extend(validation.diagnostics);

        for InvalidFile {
            version,
            name,
            errors,
            is_test_only,
        } in validation.invalid_files
        {
            if version != proposed {
                // An error could not be accepted, and would prevent the fix from being merged.
                let skipped = if version + 1 == proposed && !is_test_only {
                    file_skipped::baseline_had_errors(&name, &errors)
                } else {
                    file_skipped::had_errors(&name, &errors[0])
                };
                results.push(ComparisonResult::file_level(
                    Some(version),
                    proposed,
                    skipped,
                ));
            } else if is_test_only {
                // Test files are often invalid on purpose, and vendored files cannot be fixed.
                let skipped = file_skipped::has_errors(&name, &errors[0]);
                results.push(ComparisonResult::of_version(proposed, skipped));
            } else {
                diagnostics.extend(errors);
            }
        }
    }
    results
}

/// Reports the blank files of a saved version, which is what a failed download leaves. All of their types would
/// pass as new. In a commit of the checked path, such a file really was empty.
fn blank_files(context: &CheckContext<'_>, existing: usize, proposed: usize) -> Vec<FileViolation> {
    let [old, new] = [existing, proposed].map(|index| &context.history.versions[index]);
    if old.commit.is_some() {
        return Vec::new();
    }
    let report = |file: &Origin| {
        let message = format!("`{file}` is blank, so nothing was compared with it");
        let help = "restore its contents, or accept this if it was always empty";
        not_compared::change(Cause::InvalidBaseline, file.path(), message, help).in_file(file)
    };
    old.blank_files_unlike(new)
        .into_iter()
        .map(report)
        .collect()
}

/// Appends `more` to `results`, except for the violations of elements that are already undecided.
pub fn extend_once(results: &mut Vec<ComparisonResult>, mut more: Vec<ComparisonResult>) {
    let mut undecided = HashSet::default();
    let violations = results.iter().flat_map(|result| &result.violations);
    for violation in violations.filter(|violation| violation.is_undecided) {
        undecided.insert(violation.element.clone());
        undecided.extend(violation.node.element().old_name);
    }
    for result in &mut more {
        result
            .violations
            .retain(|violation| !undecided.contains(&violation.element));
    }
    results.append(&mut more);
}

/// Reports a change that an audit or a transitive strategy could not compare, because the clone lacks its history, or a
/// limit cuts it off.
pub fn missing_history(
    context: &CheckContext<'_>,
    results: &[ComparisonResult],
) -> Option<ComparisonResult> {
    let (cause, problem, help) = match context.history.provenance.gap.as_ref()? {
        HistoryGap::NotFetched(missing) => (
            Cause::MissingHistory,
            "this shallow or partial clone lacks them".to_owned(),
            missing.help(),
        ),
        HistoryGap::TooLong { oldest } => (
            Cause::Limit,
            format!("the history is too long, so those before {oldest} were not compared"),
            "compare with releases instead of commits: `--against 'git:v*'`, or `against = \"git:v*\"` \
             in protoward.toml"
                .to_owned(),
        ),
        HistoryGap::Untraceable => (
            Cause::MissingHistory,
            "git does not show how the checked schemas descend from the baseline".to_owned(),
            "name all versions with a range or a pattern of tags: `--against 'git:v*:PATH'`".to_owned(),
        ),
        HistoryGap::Tolerated => return None,
    };
    let is_changed = |result: &ComparisonResult| {
        // Only the comparison with the latest version reports harmless changes.
        let is_known_unchanged = result.is_latest() && result.is_unchanged();
        result.existing.is_some() && !result.is_identical && !is_known_unchanged
    };
    // If nothing changed, the missing commits cannot hide a new break. But a new schema has no comparison
    // that would show a change, and an audit is about every version.
    let has_changes = results.iter().any(is_changed) || context.history.is_new();
    let strategy = context.options.strategy;
    let user = match context.options.mode {
        Mode::Audit => "an audit".to_owned(),
        Mode::Check if strategy.is_transitive() && has_changes => strategy.to_string(),
        Mode::Check => return None,
    };

    let message = format!("{user} needs all earlier versions, but {problem}");
    let violation = not_compared::change(cause, strategy.to_string(), message, help);
    Some(ComparisonResult::of_version(context.last(), violation))
}

/// Returns a result for each load-time violation, such as a changed submodule, that applies to the
/// proposed version.
fn load_time_results(context: &CheckContext<'_>, request: &CheckRequest) -> Vec<ComparisonResult> {
    let mut results = Vec::new();
    for violation in &context.history.notes.violations {
        let named_version = violation.node.existing.as_ref();
        let existing = named_version.and_then(|version| existing_index(context, version));

        let applies = match (existing, context.options.mode) {
            (Some(index), Mode::Check) => request.compared().contains(&index),
            // Attribute each change to the version that introduced it.
            (Some(index), Mode::Audit) => index + 1 == request.proposed,
            (None, _) => applies_without_existing(context, request, violation),
        };
        if applies {
            results.push(ComparisonResult::file_level(
                existing,
                request.proposed,
                violation.clone(),
            ));
        }
    }
    results
}

/// Returns the index of `version`, excluding the last version.
fn existing_index(context: &CheckContext<'_>, version: &Arc<Version>) -> Option<usize> {
    (0..context.last()).find(|&index| context.version(index) == version)
}

/// Whether a violation that is not tied to a loaded existing version applies to the proposed
/// version.
fn applies_without_existing(
    context: &CheckContext<'_>,
    request: &CheckRequest,
    violation: &FileViolation,
) -> bool {
    if request.proposed != context.last() {
        return false;
    }
    match &violation.node.existing {
        // The violation's version was omitted from the history, so it is not the latest. It only
        // matters to audits and transitive strategies.
        Some(version) if version != context.version(request.proposed) => {
            context.options.mode == Mode::Audit || request.strategy.is_transitive()
        }
        _ => true,
    }
}
