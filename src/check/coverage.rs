//! Reports the parts of a history that were not compared.
//!
//! A check must not pass because it skipped something. So each skipped part is an error if the user
//! can correct it, and otherwise a finding. A note is enough if no break can be hidden.

use std::sync::Arc;

use super::timeline::Timeline;
use crate::lang::{InvalidFile, Mode, Pair};
use crate::model::rules::{file_skipped, name_reused, number_reused, settings_changed};
use crate::model::{
    Diagnostic, Diagnostics, ErrorKind, InputError, Level, LevelPolicy, Origin, Rule, StatedClaim,
    UnseenPart, Version,
};
use crate::registry::Question;
use crate::source::Baseline;

/// How many errors of the files of one audited version are reported.
const MAX_AUDIT_ERRORS: usize = 100;

/// Returns the diagnostics from loading. Versions before `first_compared` need not have the root.
pub fn of_history(timeline: &Timeline<'_>, first_compared: usize) -> Diagnostics {
    // If no version has the root, that is only one error.
    let has_readable = (0..timeline.version_count()).any(|index| timeline.is_readable(index));
    let first_needed = if has_readable {
        first_compared
    } else {
        timeline.last()
    };

    let mut diagnostics = Diagnostics::default();
    for (index, input) in timeline.history.versions.iter().enumerate() {
        let errors = if index >= first_needed {
            &timeline.resolved.errors[index]
        } else {
            input.errors()
        };
        diagnostics.extend(errors.iter().cloned());
    }
    diagnostics.extend(timeline.history.diagnostics.clone());
    if let Some(topic) = timeline.scope().topic() {
        diagnostics.extend(topic.notes().into_iter().map(Diagnostic::Note));
    }

    if timeline.roots.is_redundant(timeline.history) {
        let error = error(
            timeline,
            ErrorKind::Usage,
            "every input specifies its own root message",
        );
        diagnostics.push(error.help("leave out `--root`, or `root` in the settings"));
    }
    diagnostics.extend(all_excluded(timeline));
    diagnostics
}

/// Returns the diagnostics that a check has before it compares anything.
pub fn of_check(timeline: &Timeline<'_>, question: &Question) -> Diagnostics {
    let mut diagnostics = of_history(timeline, question.compared().start);
    match timeline.history.baseline() {
        // A registry has an answer for a first version, too.
        Baseline::Missing if question.broker.operation.is_none() && !diagnostics.has_errors() => {
            let error = error(
                timeline,
                ErrorKind::NothingToCompare,
                "there is no version to compare with",
            );
            let help =
                "for a first version, leave out `--against` or `against` to compare with git";
            diagnostics.push(error.help(help));
        }
        Baseline::Versions([only])
            if question.strategy.is_transitive() && timeline.history.compared_with.is_some() =>
        {
            let name = only.version.name();
            diagnostics.note(format!(
                "`_TRANSITIVE` has no effect, because only {name} is compared: name more versions \
                 with `--against`"
            ));
        }
        _ => {}
    }
    diagnostics
}

/// Returns the diagnostics that an audit has before it compares anything. Each version counts as
/// proposed, so the errors of all files are reported.
pub fn of_audit(timeline: &Timeline<'_>) -> Diagnostics {
    let mut diagnostics = of_history(timeline, 0);
    for index in 0..timeline.version_count() {
        for engine in timeline.scope().engines().all() {
            let files = engine.validate(0..0, index).invalid_files.into_iter();
            let errors = files
                .filter(|file| !file.is_test_only)
                .flat_map(|file| file.errors);
            diagnostics.extend(errors.take(MAX_AUDIT_ERRORS));
        }
    }
    diagnostics
}

/// Returns the file-level violations of a proposed version, and adds the errors of its files.
pub fn validate(
    timeline: &Timeline<'_>,
    question: &Question,
    diagnostics: &mut Diagnostics,
) -> Vec<Pair> {
    let proposed = question.proposed;
    let mut pairs = changes_around_schemas(timeline, question);
    for engine in timeline.scope().engines().all() {
        let validation = engine.validate(question.compared(), proposed);
        pairs.extend(validation.pairs);
        diagnostics.extend(validation.diagnostics);

        for InvalidFile {
            version,
            name,
            errors,
            is_test_only,
        } in validation.invalid_files
        {
            if version != proposed {
                // If this were an error too, the correction could never be merged.
                pairs.push(Pair::stated(
                    Some(version),
                    proposed,
                    file_skipped::had_errors(&name, &errors[0]),
                ));
            } else if is_test_only {
                // Tests often need invalid files, and vendored ones cannot be corrected.
                pairs.push(Pair::stated(
                    None,
                    proposed,
                    file_skipped::has_errors(&name, &errors[0]),
                ));
            } else {
                diagnostics.extend(errors);
            }
        }
    }
    pairs
}

/// Turns an incomplete check into an error if the user has denied a rule that needs the missing data.
pub fn enforce_denied_rules(
    diagnostics: Diagnostics,
    levels: &LevelPolicy,
    origin: &Origin,
) -> Diagnostics {
    let enforce = |diagnostic| {
        let Diagnostic::Incomplete(unseen) = &diagnostic else {
            return diagnostic;
        };
        let mut rules = rules_that_need(&unseen.what).into_iter();
        let Some(denied) = rules.find(|rule| levels.level_of(rule) == Some(Level::Error)) else {
            return diagnostic;
        };

        let message = format!("{} is denied, but {}", denied.id, unseen.message());
        InputError::new(ErrorKind::NoRevision, origin, message)
            .help(unseen.help())
            .into()
    };
    diagnostics
        .deduplicated()
        .into_iter()
        .map(enforce)
        .collect()
}

/// Creates an error about the proposed schema.
pub fn error(timeline: &Timeline<'_>, kind: ErrorKind, message: &str) -> InputError {
    InputError::new(kind, &timeline.version(timeline.last()).origin, message)
}

/// Reports that the exclusions leave no file in any version. That is normal in a check of a project
/// whose packages are all unstable, but an audit would have no result.
fn all_excluded(timeline: &Timeline<'_>) -> Option<Diagnostic> {
    if timeline.subject.inputs.exclude.is_empty() {
        return None;
    }
    let mut excluded = 0;
    for index in 0..timeline.version_count() {
        excluded += timeline
            .size(index)
            .filter(|size| size.files == 0)?
            .excluded;
    }
    if excluded == 0 {
        return None;
    }

    let proposed = &timeline.version(timeline.last()).origin;
    Some(match timeline.options.mode {
        Mode::Check => Diagnostic::Note(format!(
            "all files are excluded, so nothing in `{proposed}` is checked"
        )),
        Mode::Audit => error(
            timeline,
            ErrorKind::NothingToCompare,
            "all files are excluded",
        )
        .help("correct `--exclude` or `exclude` in the settings, or remove the subject")
        .into(),
    })
}

/// Returns the rules that can find nothing without some part of a repository.
fn rules_that_need(part: &UnseenPart) -> Vec<&'static Rule> {
    match part {
        UnseenPart::EarlierVersions => vec![&number_reused::RULE, &name_reused::RULE],
        UnseenPart::Settings => vec![&settings_changed::RULE, &file_skipped::RULE],
        // All rules still look at the rest.
        UnseenPart::Commits(_)
        | UnseenPart::Tags
        | UnseenPart::Decisions
        | UnseenPart::Files(_) => Vec::new(),
    }
}

/// Returns a pair for each claim that was made while the versions were read, such as one about a
/// submodule, if it concerns the proposed version.
fn changes_around_schemas(timeline: &Timeline<'_>, question: &Question) -> Vec<Pair> {
    let mut pairs = Vec::new();
    for claim in &timeline.history.claims {
        let named_version = claim.site.existing.as_ref();
        let existing = named_version.and_then(|version| existing_index(timeline, version));

        let counts = match (existing, timeline.options.mode) {
            (Some(index), Mode::Check) => question.compared().contains(&index),
            // Each change belongs to the version that made it.
            (Some(index), Mode::Audit) => index + 1 == question.proposed,
            (None, _) => counts_without_existing(timeline, question, claim),
        };
        if counts {
            pairs.push(Pair::stated(existing, question.proposed, claim.clone()));
        }
    }
    pairs
}

/// Finds a version among those before the last one.
fn existing_index(timeline: &Timeline<'_>, version: &Arc<Version>) -> Option<usize> {
    (0..timeline.last()).find(|&index| timeline.version(index) == version)
}

/// Whether a claim that is about none of the existing versions concerns the proposed one.
fn counts_without_existing(
    timeline: &Timeline<'_>,
    question: &Question,
    claim: &StatedClaim,
) -> bool {
    if question.proposed != timeline.last() {
        return false;
    }
    match &claim.site.existing {
        // This version was left out of the history, which never happens to the latest one.
        Some(version) if version != timeline.version(question.proposed) => {
            timeline.options.mode == Mode::Audit || question.strategy.is_transitive()
        }
        _ => true,
    }
}
