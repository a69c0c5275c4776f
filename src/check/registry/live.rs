//! Turns the reasons of a live registry into claims, each as close to the edit as possible.
//!
//! 1. If our copy of the rules refuses the same, its claim is taken. It knows most about the edit.
//! 2. Otherwise, the path in the reason leads to a declaration.
//! 3. What is left is about the whole subject.

use super::super::pair::{AnyClaim, AnySite, Pair};
use super::super::select::Question;
use super::super::timeline::Timeline;
use super::rules::{self, KnownSubjects, ProtobufSubjects};
use crate::confluent::{self, LiveReason, LiveRefusal};
use crate::model::{Level, OldNew};

/// Returns the claims for a live registry's refusal, by the three steps above. `compared` are the
/// results of our own comparisons.
pub(super) fn refusals(
    timeline: &Timeline<'_>,
    question: &Question,
    refusal: &LiveRefusal,
    compared: &[Pair],
) -> Vec<Pair> {
    let proposed = question.proposed;
    let latest = question.existing.clone().next_back();
    let subjects =
        latest.and_then(|old| ProtobufSubjects::new(timeline, OldNew { old, new: proposed }));
    let place = |reason| PlacedReason::new(reason, subjects.as_ref());
    let reasons: Vec<PlacedReason<'_>> = refusal.reasons.iter().map(place).collect();

    let mut pairs = confirmed_refusals(timeline, question, &reasons);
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
        has_error(timeline, compared) || pairs.iter().any(|pair| !pair.claims.is_empty());
    if !is_explained || unplaced.iter().any(|reason| reason.name.is_some()) {
        let claim = refusal.claim_about_subject(&unplaced);
        pairs.push(Pair::stated(None, proposed, claim));
    }
    pairs
}

/// Returns what both our copy of the rules and the registry refuse.
fn confirmed_refusals(
    timeline: &Timeline<'_>,
    question: &Question,
    reasons: &[PlacedReason<'_>],
) -> Vec<Pair> {
    let mut pairs = rules::refusals(timeline, question, &KnownSubjects::default());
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

/// A reason, and the declaration that it names.
struct PlacedReason<'r> {
    reason: &'r LiveReason,
    /// The claim about that declaration, if there is one.
    at_path: Option<AnyClaim>,
}

impl<'r> PlacedReason<'r> {
    fn new(reason: &'r LiveReason, subjects: Option<&ProtobufSubjects>) -> Self {
        let at_path = subjects.and_then(|subjects| {
            confluent::protobuf::claim_at_path(reason, subjects.pools(), *subjects.files.first()?)
        });
        Self {
            reason,
            at_path: at_path.map(|claim| claim.map_site(AnySite::Protobuf)),
        }
    }

    /// Whether it says the same as a claim of our rules.
    fn confirms(&self, claim: &AnyClaim) -> bool {
        let name = claim
            .confluent_refusal
            .as_ref()
            .and_then(|refusal| refusal.name.as_ref());
        let at_path = self.at_path.as_ref();
        name.is_some()
            && name == self.reason.name.as_ref()
            && at_path.is_none_or(|named| named.element == claim.element)
    }
}

fn has_error(timeline: &Timeline<'_>, pairs: &[Pair]) -> bool {
    pairs.iter().any(|pair| {
        let mut decided = pair.claims.iter().filter(|claim| !claim.is_undecided);
        decided.any(|claim| pair.level(timeline, claim) == Level::Error)
    })
}
