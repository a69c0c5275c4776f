//! What all formats say about the consumers and new versions of a topic that Pulsar's broker
//! refuses.

use super::history::VerdictSentence;
use super::words;
use crate::model::{Outcome, Rejection, Verdict};

/// The most items in a list of refused consumers.
const MAX_LISTED_CONSUMERS: usize = 8;

/// Says which consumers and new versions of a topic the broker refuses, or that it accepts all of
/// them. Returns no sentence unless the outcome is the audit of a topic.
///
/// ```text
/// refused by the broker: consumers with version 0, 1: TYPE_CHANGED at shop.Key.id
/// blocked by the broker: new versions that resemble the latest: TYPE_CHANGED at shop.Key.id
/// ```
pub(super) fn describe(outcome: &Outcome) -> Vec<VerdictSentence> {
    let Some(admission) = &outcome.admission else {
        return Vec::new();
    };
    if admission.refused_consumers.is_empty() && admission.blocked.is_none() {
        let everyone = "consumers with any version, and new versions";
        return vec![by_the_broker(Verdict::Compatible, "accepted", everyone)];
    }

    let mut sentences = Vec::new();

    // Consecutive versions that are refused for the same cause share a sentence.
    let groups = admission
        .refused_consumers
        .chunk_by(|one, next| describe_cause(one) == describe_cause(next));
    for group in groups {
        let versions = list_consumers(group);
        let cause = describe_cause(&group[0]);
        let rest = format!("consumers with version {versions}: {cause}");
        sentences.push(by_the_broker(Verdict::Incompatible, "refused", &rest));
    }

    if let Some(rejection) = &admission.blocked {
        let not_new = not_new_marker(rejection);
        let cause = describe_cause(rejection);
        let rest = format!("new versions that resemble the latest{not_new}: {cause}");
        sentences.push(by_the_broker(Verdict::Incompatible, "blocked", &rest));
    }

    sentences
}

/// Returns the sentence `VERB by the broker: REST`.
fn by_the_broker(verdict: Verdict, verb: &str, rest: &str) -> VerdictSentence {
    VerdictSentence::with_first_word(verdict, verb, &format!("by the broker: {rest}"))
}

/// Lists the versions of refused consumers: `0 (not new), 1`, or `0, 1, … and 9 other versions`.
pub(super) fn list_consumers(refused: &[Rejection]) -> String {
    let names = refused.iter().map(consumer_name);
    if refused.len() <= MAX_LISTED_CONSUMERS {
        return words::commas(names);
    }

    // `9 other versions` counts as an item of the list, too.
    let first_names = names.take(MAX_LISTED_CONSUMERS - 1);
    words::abridged_list(first_names, refused.len(), "version")
}

/// Returns the number or else the name of a refused version, with its [`not_new_marker`].
fn consumer_name(rejection: &Rejection) -> String {
    let name = match rejection.version.number {
        Some(number) => number.to_string(),
        None => rejection.version.name(),
    };
    name + not_new_marker(rejection)
}

/// Returns ` (not new)` if a broker refuses the version even with the old checker, which brokers
/// use before PIP-246. Otherwise, it returns an empty string.
pub(super) fn not_new_marker(rejection: &Rejection) -> &'static str {
    if rejection.is_new { "" } else { " (not new)" }
}

/// Says why the broker refuses a version: `TYPE_CHANGED at shop.Order.id`. If the settings let the
/// break pass, ` (accepted)` follows.
pub(super) fn describe_cause(rejection: &Rejection) -> String {
    let rule = rejection.rule.id;
    let mut cause = if rejection.element == rule {
        rule.to_owned()
    } else {
        format!("{rule} at {}", rejection.element)
    };

    if rejection.verdict == Verdict::Compatible {
        cause += " (accepted)";
    }
    cause
}
