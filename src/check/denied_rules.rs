//! Keeps a rule that the user has denied from being skipped for lack of data, as in a shallow clone.

use super::context::CheckContext;
use super::validate::error;
use crate::model::rules::{file_skipped, name_reused, number_reused, settings_changed};
use crate::model::{Diagnostic, Diagnostics, ErrorKind, IncompleteCause, Level, MissingData, Rule};

/// Turns an incomplete check into an error if the user has denied a rule that needs the missing
/// data. Also removes duplicate diagnostics.
pub fn enforce(diagnostics: Diagnostics, context: &CheckContext<'_>) -> Diagnostics {
    let enforce = |diagnostic| {
        let Diagnostic::Incomplete(incomplete) = &diagnostic else {
            return diagnostic;
        };
        // Fetching does not lift a limit, and unlike an undecided finding, an error cannot be accepted.
        if incomplete.why == IncompleteCause::SearchLimit {
            return diagnostic;
        }
        let Some(denied) = denied_rule_that_needs(&incomplete.what, context) else {
            return diagnostic;
        };

        let message = format!("{} is denied, but {}", denied.id, incomplete.message());
        error(context, ErrorKind::NoRevision, &message)
            .help(incomplete.help())
            .into()
    };
    diagnostics
        .deduplicated()
        .into_iter()
        .map(enforce)
        .collect()
}

/// Returns a rule that the user has made an error, but that cannot run without the missing data.
fn denied_rule_that_needs(data: &MissingData, context: &CheckContext<'_>) -> Option<&'static Rule> {
    match data {
        // Only `--deny` counts: a level in the settings would fail every addition in a shallow clone.
        MissingData::EarlierVersions => [&number_reused::RULE, &name_reused::RULE]
            .into_iter()
            .find(|rule| context.subject.denied_rules.contains(rule)),
        MissingData::Settings => [&settings_changed::RULE, &file_skipped::RULE]
            .into_iter()
            .find(|rule| context.levels().level_of(rule) == Some(Level::Error)),
        // All rules still run on the remaining data.
        MissingData::Commits(_)
        | MissingData::Tags
        | MissingData::AcceptedBreaks
        | MissingData::Files(_) => None,
    }
}
