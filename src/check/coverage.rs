//! Holds the versions that a strategy requires against those that the engines compared.

use std::sync::Arc;

use super::context::CheckContext;
use crate::lang::ComparisonResult;
use crate::model::{Diagnostics, Ledger, Obligation};
use crate::registry::CheckRequest;

/// Requires each version that `request` selects, and settles those that were `compared`.
pub fn of_versions(
    context: &CheckContext<'_>,
    request: &CheckRequest,
    compared: impl IntoIterator<Item = usize>,
) -> Ledger {
    let mut ledger = Ledger::default();
    let version = |index| Obligation::Version(Arc::clone(context.version(index)));
    for index in request.compared() {
        ledger.require(version(index));
    }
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
    ledger
}

/// Returns a result for each gap in `ledger`. After an input error, nearly everything is a gap, and the error
/// already stops the check and says why.
pub fn report_gaps(
    ledger: &Ledger,
    proposed: usize,
    diagnostics: &Diagnostics,
) -> Vec<ComparisonResult> {
    if diagnostics.has_errors() {
        return Vec::new();
    }
    let to_result = |gap| ComparisonResult::of_version(proposed, gap);
    ledger.gaps().map(to_result).collect()
}
