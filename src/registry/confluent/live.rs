//! Turns the reasons of a live registry into violations, each as close to the edit as possible.
//!
//! 1. If our copy of the rules rejects the same, its violation is taken. It knows most about the
//!    edit.
//! 2. Otherwise, the path in the reason leads to a declaration.
//! 3. What is left is about the whole subject.

use std::sync::Arc;

use super::protobuf::violation_at_path;
use super::subjects;
use super::subjects::KnownSubjects;
use crate::lang::{AnyViolation, Engines, Pair};
use crate::model::OldNew;
use crate::registry::confluent::{LiveReason, LiveRejection};
use crate::registry::request::CheckRequest;

/// Returns the violations for a live registry's rejection, by the three steps above.
pub(super) fn rejections(
    engines: &Engines,
    request: &CheckRequest,
    rejection: &LiveRejection,
) -> Vec<Pair> {
    let proposed = request.proposed;
    let latest = request.existing.clone().next_back();
    let indices = latest.map(|old| OldNew { old, new: proposed });
    let reasons = place_reasons(engines, indices, &rejection.reasons);

    let mut pairs = confirmed_rejections(engines, request, &reasons);
    let (at_paths, unplaced) = split_unconfirmed(reasons, &pairs);
    pairs.push(Pair {
        existing: latest,
        proposed,
        violations: at_paths,
        ..Pair::default()
    });

    // A rejection must never go unreported. But next to another one, a reason without a name is
    // probably about the same edit.
    let is_explained = pairs.iter().any(|pair| !pair.violations.is_empty());
    if !is_explained || unplaced.iter().any(|reason| reason.name.is_some()) {
        let violation = rejection.violation_about_subject(&unplaced);
        pairs.push(Pair::file_level(None, proposed, violation));
    }
    pairs
}

/// Returns what both our copy of the rules and the registry reject.
fn confirmed_rejections(
    engines: &Engines,
    request: &CheckRequest,
    reasons: &[PlacedReason<'_>],
) -> Vec<Pair> {
    let mut pairs = subjects::rejections(engines, request, &KnownSubjects::default());
    for pair in &mut pairs {
        pair.violations
            .retain(|violation| reasons.iter().any(|reason| reason.confirms(violation)));
    }
    pairs
}

/// Takes the reasons that are not among the `confirmed` rejections. Returns the violations of those
/// that name a declaration, and the others.
fn split_unconfirmed<'r>(
    reasons: Vec<PlacedReason<'r>>,
    confirmed: &[Pair],
) -> (Vec<AnyViolation>, Vec<&'r LiveReason>) {
    let mut at_paths = Vec::new();
    let mut unplaced = Vec::new();
    for placed in reasons {
        let mut violations = confirmed.iter().flat_map(|pair| &pair.violations);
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

/// Finds the Protobuf declaration that each reason names.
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

/// A reason, and the declaration that it names.
struct PlacedReason<'r> {
    reason: &'r LiveReason,
    /// The violation about that declaration, if there is one.
    at_path: Option<AnyViolation>,
}

impl PlacedReason<'_> {
    /// Whether it says the same as a violation of our rules.
    fn confirms(&self, violation: &AnyViolation) -> bool {
        let name = violation
            .registry_rejection
            .as_ref()
            .and_then(|rejection| rejection.name.as_ref());
        let at_path = self.at_path.as_ref();
        name.is_some()
            && name == self.reason.name.as_ref()
            && at_path.is_none_or(|named| named.element == violation.element)
    }
}
