//! Says that an earlier version of a named history reused a number.
//!
//! No later version can undo a reuse, so it only fails the version that took the number. But all other old
//! breaks fail a named history, and a user who asked about every version would take silence for safety.

use itertools::{Itertools, chain};

use super::context::CheckContext;
use crate::history::HistoryKind;
use crate::lang::Rollout;
use crate::model::rules::number_reused::RULE;
use crate::model::{Diagnostic, Finding, Level};
use crate::source::Source;
use crate::vfs::path_from_directory;

/// Returns a note with the audit that lists the reuse, unless the rule is off or the `findings` show a reuse.
pub fn note(
    context: &CheckContext<'_>,
    rollout: Rollout,
    findings: &[Finding],
) -> Option<Diagnostic> {
    if !rollout.has_inherited_reuse
        || context.history.provenance.kind == HistoryKind::Found
        || context.levels().level_of(&RULE) == Some(Level::Off)
        || findings.iter().any(|finding| *finding.rule == RULE)
    {
        return None;
    }
    let history = history_arguments(context);
    let arguments = chain(["audit"], history.iter().map(String::as_str)).collect_vec();
    let command = context.subject.inputs.suggest(&arguments);
    Some(Diagnostic::suggestion(format!(
        "an earlier version reused a number, so older data is still misread: to see where, run `{command}`"
    )))
}

/// Returns the arguments with which an audit reads the existing versions.
fn history_arguments(context: &CheckContext<'_>) -> Vec<String> {
    let inputs = &context.subject.inputs;

    // If no baseline names the files, the versions are in the checked directory around the proposed one.
    let are_files = context.history.provenance.kind == HistoryKind::Explicit;
    if are_files && Source::are_bare_revisions(&inputs.against) {
        let proposed = &context.version(context.last()).origin;
        let is_around = |path| path_from_directory(path, proposed).is_some();
        let mut checked = inputs.proposed.iter();
        let directory = checked.find(|source| source.path().is_none_or(is_around));
        return Vec::from_iter(directory.map(Source::to_string));
    }

    // `git:v*` means the checked path in a check, but the whole repository in an audit.
    let mut existing = context.options.versions[..context.last()].iter().rev();
    let path = existing.find_map(|version| version.origin.path_in_git());
    let spell = |source: &Source| match (source.bare_revision(), path) {
        (Some(_), Some(path)) => source.with_path(path.into()).to_string(),
        _ => source.to_string(),
    };
    inputs.against.iter().map(spell).collect()
}
