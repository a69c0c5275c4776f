//! What all formats say about the consumers and new versions of a topic that Pulsar's broker
//! rejects.

use crate::model::{AuditResult, Rejection, Verdict};
use crate::output::parts::verdict::VerdictSentence;
use crate::output::parts::words;

/// The most items in a list of rejected consumers.
const MAX_LISTED_CONSUMERS: usize = 8;

/// Says which consumers and new versions of a topic the broker rejects, or that it accepts all of
/// them. Returns no sentence unless the result is the audit of a topic.
///
/// ```text
/// rejected by the broker with PIP-246: consumers with v0, v1: TYPE_CHANGED at shop.Key.id
/// blocked by the broker: new versions that resemble the latest (not new): ALWAYS_INCOMPATIBLE
/// ```
pub fn describe(result: &AuditResult) -> Vec<VerdictSentence> {
    let Some(rejected_clients) = &result.rejected_clients else {
        return Vec::new();
    };
    if rejected_clients.rejected_consumers.is_empty() && rejected_clients.blocked.is_none() {
        return vec![VerdictSentence::with_first_word(
            Verdict::Compatible,
            "accepted",
            "by the broker: consumers with any version, and new versions",
        )];
    }

    let mut sentences = Vec::new();

    // Consecutive versions that are rejected for the same cause share a sentence.
    let groups = rejected_clients.rejected_consumers.chunk_by(|one, next| {
        one.is_new == next.is_new && describe_cause(one) == describe_cause(next)
    });
    for group in groups {
        let consumers = format!("consumers with {}", list_consumers(group));
        sentences.push(describe_rejection("refused", &consumers, &group[0]));
    }

    if let Some(rejection) = &rejected_clients.blocked {
        let not_new = not_new_marker(rejection);
        let versions = format!("new versions that resemble the latest{not_new}");
        sentences.push(describe_rejection("blocked", &versions, rejection));
    }

    sentences
}

/// Returns the sentence `VERB by the broker: WHOM: CAUSE`.
fn describe_rejection(verb: &str, whom: &str, rejection: &Rejection) -> VerdictSentence {
    let broker = rejection.broker_name();
    let cause = describe_cause(rejection);
    let rest = format!("by {broker}: {whom}: {cause}");
    VerdictSentence::with_first_word(Verdict::Incompatible, verb, &rest)
}

/// Lists the versions of rejected consumers: `v0 (not new), v1`, or
/// `v0, v1, … and 9 other versions`.
pub fn list_consumers(rejected: &[Rejection]) -> String {
    let names = rejected.iter().map(consumer_name);
    if rejected.len() <= MAX_LISTED_CONSUMERS {
        return words::commas(names);
    }

    // `9 other versions` counts as an item of the list, too.
    let first_names = names.take(MAX_LISTED_CONSUMERS - 1);
    words::abridged_list(first_names, rejected.len(), "version")
}

/// Returns the number or else the name of a rejected version, with its [`not_new_marker`].
fn consumer_name(rejection: &Rejection) -> String {
    let name = match rejection.version.number {
        Some(number) => format!("v{number}"),
        None => rejection.version.name(),
    };
    name + not_new_marker(rejection)
}

/// Returns ` (not new)` if a broker rejects the version even with the old checker, which brokers
/// use before PIP-246. Otherwise, it returns an empty string.
pub fn not_new_marker(rejection: &Rejection) -> &'static str {
    if rejection.is_new { "" } else { " (not new)" }
}

/// Says why the broker rejects a version: `TYPE_CHANGED at shop.Order.id`. If the settings let the
/// break pass, ` (accepted)` follows.
pub fn describe_cause(rejection: &Rejection) -> String {
    let mut cause = rejection.cause();
    if rejection.verdict == Verdict::Compatible {
        cause += " (accepted)";
    }
    cause
}
