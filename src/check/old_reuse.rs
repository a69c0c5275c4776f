//! Says that an earlier version of a named history reused a number.
//!
//! No later version can undo a reuse, so it only fails the version that took the number. But all other old
//! breaks fail a named history, and a user who asked about every version would take silence for safety.

use super::context::CheckContext;
use crate::history::HistoryKind;
use crate::lang::ComparisonResult;
use crate::model::rules::number_reused::RULE;
use crate::model::{Diagnostic, Finding, Level};

/// Returns a note that names one reuse, unless the rule is off or the `findings` show a reuse. It is from the
/// latest version that has one, whose data is the most likely to be around. `results` are oldest first.
///
/// The note suggests no command, because neither an audit nor `--deny NUMBER_REUSED` always lists the reuse.
pub fn note(
    context: &CheckContext<'_>,
    results: &[ComparisonResult],
    findings: &[Finding],
) -> Option<Diagnostic> {
    if context.history.provenance.kind == HistoryKind::Found
        || context.levels().level_of(&RULE) == Some(Level::Off)
        || findings.iter().any(|finding| *finding.rule == RULE)
    {
        return None;
    }

    let (existing, reuse) = results
        .iter()
        .rev()
        .find_map(|result| result.existing.zip(result.rollout.inherited_reuse.as_ref()))?;
    Some(Diagnostic::note(format!(
        "an earlier version reused a number, so older data is still misread: \
         `{}` uses number {}, which was `{}` in {}",
        reuse.element,
        reuse.number,
        reuse.former_name,
        context.version(existing).name()
    )))
}
