//! Converts a live registry's rejection reasons into violations, located as precisely as possible.
//!
//! 1. If our copy of the rules rejects the same edit, use its violation, which has the most detail.
//! 2. Otherwise, resolve the path in the reason to a declaration.
//! 3. Report any remaining reasons against the whole subject.

use std::sync::Arc;

use super::protobuf::violation_at_path;
use super::subjects;
use super::subjects::KnownSubjects;
use crate::lang::{AnyViolation, ComparisonResult, Engines};
use crate::model::OldNew;
use crate::registry::confluent::{LiveReason, LiveRejection};
use crate::registry::request::CheckRequest;

/// Converts a live rejection into violations, as described in the module docs.
pub(super) fn rejections(
    engines: &Engines,
    request: &CheckRequest,
    rejection: &LiveRejection,
) -> Vec<ComparisonResult> {
    let proposed = request.proposed;
    let latest = request.existing.clone().next_back();
    let indices = latest.map(|old| OldNew { old, new: proposed });
    let reasons = place_reasons(engines, indices, &rejection.reasons);

    let mut results = confirmed_rejections(engines, request, &reasons);
    let (at_paths, unplaced) = split_unconfirmed(reasons, &results);
    results.push(ComparisonResult {
        existing: latest,
        proposed,
        violations: at_paths,
        ..ComparisonResult::default()
    });

    // Fall back to a subject-level violation so that a rejection never goes unreported. If there
    // already is a violation, rejection reasons without an error type probably describe the same
    // edit, so they do not need another.
    let is_explained = results.iter().any(|result| !result.violations.is_empty());
    if !is_explained || unplaced.iter().any(|reason| reason.name.is_some()) {
        let violation = rejection.violation_about_subject(&unplaced);
        results.push(ComparisonResult::of_version(proposed, violation));
    }
    results
}

/// Returns the violations from our copy of the registry's rules that the live registry also
/// reported.
fn confirmed_rejections(
    engines: &Engines,
    request: &CheckRequest,
    reasons: &[PlacedReason<'_>],
) -> Vec<ComparisonResult> {
    let mut results = subjects::rejections(engines, request, &KnownSubjects::default());
    for result in &mut results {
        result
            .violations
            .retain(|violation| reasons.iter().any(|reason| reason.confirms(violation)));
    }
    results
}

/// Handles the registry's rejection reasons that match no violation in `confirmed`. Returns a
/// violation for each reason whose path resolves to a declaration, followed by the remaining
/// reasons.
fn split_unconfirmed<'r>(
    reasons: Vec<PlacedReason<'r>>,
    confirmed: &[ComparisonResult],
) -> (Vec<AnyViolation>, Vec<&'r LiveReason>) {
    let mut at_paths = Vec::new();
    let mut unplaced = Vec::new();
    for placed in reasons {
        let mut violations = confirmed.iter().flat_map(|result| &result.violations);
        if violations.any(|violation| placed.confirms(violation)) {
            continue;
        }
        match placed.at_path {
            Some(violation) => at_paths.push(violation),
            None => unplaced.push(placed.reason),
        }
    }
    (at_paths, unplaced)
}

/// Resolves the path in each rejection reason to a Protobuf declaration, where possible.
fn place_reasons<'r>(
    engines: &Engines,
    indices: Option<OldNew<usize>>,
    reasons: &'r [LiveReason],
) -> Vec<PlacedReason<'r>> {
    let engine = &engines.protobuf;
    let files = indices.and_then(|indices| engine.matching_files(indices).first().copied());
    let at_path = |reason| {
        let pools = engine.pools(indices?)?;
        let violation = violation_at_path(reason, pools.as_ref().map(Arc::as_ref), files?)?;
        Some(engine.attach(indices?, violation))
    };
    reasons
        .iter()
        .map(|reason| PlacedReason {
            reason,
            at_path: at_path(reason),
        })
        .collect()
}

/// A live registry's rejection reason and the declaration it refers to.
struct PlacedReason<'r> {
    reason: &'r LiveReason,
    /// The violation at the reason's path, if the path resolves.
    at_path: Option<AnyViolation>,
}

impl PlacedReason<'_> {
    /// Whether this reason describes the same problem as `violation`.
    fn confirms(&self, violation: &AnyViolation) -> bool {
        let name = violation
            .confluent_rejection
            .as_ref()
            .and_then(|rejection| rejection.name.as_ref());
        let at_path = self.at_path.as_ref();
        name.is_some()
            && name == self.reason.name.as_ref()
            && at_path.is_none_or(|named| named.element == violation.element)
    }
}
