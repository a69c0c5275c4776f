//! Holds the changed files, and the versions that a strategy requires, against those that were compared.

use std::sync::Arc;

use super::context::CheckContext;
use crate::lang::ComparisonResult;
use crate::model::{Diagnostics, FileViolation, Gaps, Ledger, Obligation, Origin};
use crate::registry::CheckRequest;
use crate::source::SubjectPlan;

/// Requires each version that `request` selects, and settles those that were `compared`.
pub fn of_versions(
    context: &CheckContext<'_>,
    request: &CheckRequest,
    compared: impl IntoIterator<Item = usize>,
) -> Gaps {
    let version = |index| Obligation::Version(Arc::clone(context.version(index)));
    let mut ledger = Ledger::requiring(request.compared().map(version));
    for index in compared {
        ledger.settle(&version(index));
    }

    // On a topic, the broker's own algorithm decides which readable versions need a comparison. It skips an
    // identical schema, and stops at one that it rejects outright.
    if context.versions().topic().is_some() && context.is_usable(request.proposed) {
        for index in request.compared().filter(|&index| context.is_usable(index)) {
            ledger.settle(&version(index));
        }
    }
    ledger.close()
}

/// Requires each changed file of `plan`, and settles those that were `compared`, that one of the `violations` is about, or that
/// the user leaves out.
pub fn of_files<'a>(
    plan: &SubjectPlan,
    compared: impl Iterator<Item = &'a Origin>,
    violations: &'a [FileViolation],
) -> Gaps {
    let mut ledger = plan.ledger();
    let locations = violations
        .iter()
        .filter_map(|violation| violation.node.location.as_ref());
    for file in compared.chain(locations.map(|location| &location.file)) {
        ledger.settle(&Obligation::File(file.clone()));
    }
    plan.settle_exempt(&mut ledger);
    ledger.close()
}

/// Returns a result for each of the `gaps`. After an input error, nearly everything is a gap, and the error
/// already stops the check and says why.
pub fn report_gaps(
    gaps: &Gaps,
    proposed: usize,
    diagnostics: &Diagnostics,
) -> Vec<ComparisonResult> {
    if diagnostics.has_errors() {
        return Vec::new();
    }
    let to_result = |gap| ComparisonResult::of_version(proposed, gap);
    gaps.violations().map(to_result).collect()
}
