//! Turns the reasons of a live registry into claims, each as close to the edit as possible.
//!
//! 1. If our copy of the rules refuses the same, its claim is taken. It knows most about the edit.
//! 2. Otherwise, the path in the reason leads to a declaration.
//! 3. What is left is about the whole subject.

use std::sync::Arc;

use super::protobuf::claim_at_path;
use super::subjects;
use super::subjects::KnownSubjects;
use crate::lang::{AnyClaim, Engines, Pair};
use crate::model::{Level, OldNew};
use crate::registry::confluent::{LiveReason, LiveRefusal};
use crate::registry::question::Question;

/// Returns the claims for a live registry's refusal, by the three steps above. `compared` are the
/// results of our own comparisons.
pub(super) fn refusals(
    engines: &Engines,
    question: &Question,
    refusal: &LiveRefusal,
    compared: &[Pair],
) -> Vec<Pair> {
    let proposed = question.proposed;
    let latest = question.existing.clone().next_back();
    let indices = latest.map(|old| OldNew { old, new: proposed });
    let reasons = place_reasons(engines, indices, &refusal.reasons);

    let mut pairs = confirmed_refusals(engines, question, &reasons);
    let (at_paths, unplaced) = split_unconfirmed(reasons, &pairs);
    pairs.push(Pair {
        existing: latest,
        proposed,
        claims: at_paths,
        ..Pair::default()
    });

    // A refusal must never go unreported. But if there is an error anyway, a reason without a name
    // is probably about the same edit, and is left out.
    let is_explained =
        has_error(engines, compared) || pairs.iter().any(|pair| !pair.claims.is_empty());
    if !is_explained || unplaced.iter().any(|reason| reason.name.is_some()) {
        let claim = refusal.claim_about_subject(&unplaced);
        pairs.push(Pair::stated(None, proposed, claim));
    }
    pairs
}

/// Returns what both our copy of the rules and the registry refuse.
fn confirmed_refusals(
    engines: &Engines,
    question: &Question,
    reasons: &[PlacedReason<'_>],
) -> Vec<Pair> {
    let mut pairs = subjects::refusals(engines, question, &KnownSubjects::default());
    for pair in &mut pairs {
        pair.claims
            .retain(|claim| reasons.iter().any(|reason| reason.confirms(claim)));
    }
    pairs
}

/// Takes the reasons that are not among the `confirmed` refusals. Returns the claims of those that
/// name a declaration, and the others.
fn split_unconfirmed<'r>(
    reasons: Vec<PlacedReason<'r>>,
    confirmed: &[Pair],
) -> (Vec<AnyClaim>, Vec<&'r LiveReason>) {
    let mut at_paths = Vec::new();
    let mut unplaced = Vec::new();
    for placed in reasons {
        let mut claims = confirmed.iter().flat_map(|pair| &pair.claims);
        if claims.any(|claim| placed.confirms(claim)) {
            continue;
        }
        match placed.at_path {
            Some(claim) => at_paths.push(claim),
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
        let claim = claim_at_path(reason, pools.as_ref().map(Arc::as_ref), files?)?;
        Some(engine.attach(indices?, claim))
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
    /// The claim about that declaration, if there is one.
    at_path: Option<AnyClaim>,
}

impl PlacedReason<'_> {
    /// Whether it says the same as a claim of our rules.
    fn confirms(&self, claim: &AnyClaim) -> bool {
        let name = claim
            .registry_refusal
            .as_ref()
            .and_then(|refusal| refusal.name.as_ref());
        let at_path = self.at_path.as_ref();
        name.is_some()
            && name == self.reason.name.as_ref()
            && at_path.is_none_or(|named| named.element == claim.element)
    }
}

fn has_error(engines: &Engines, pairs: &[Pair]) -> bool {
    pairs.iter().any(|pair| {
        let mut decided = pair.claims.iter().filter(|claim| !claim.is_undecided);
        decided.any(|claim| pair.level(&engines.options.levels, claim) == Level::Error)
    })
}
