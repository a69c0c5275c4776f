//! Describes the consumers and new versions that Pulsar's broker rejects. Shared by all formats.

use crate::model::{AuditResult, Rejection, Verdict};
use crate::output::parts::verdict::VerdictSentence;
use crate::output::parts::words;

const MAX_LISTED_CONSUMERS: usize = 8;

/// Describes the consumers and new versions that the broker rejects, or states that it accepts them
/// all. Empty unless a topic was audited.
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

    // Consecutive versions rejected for the same reason share a sentence.
    let groups = rejected_clients.rejected_consumers.chunk_by(|one, next| {
        one.needs_pip_246 == next.needs_pip_246 && describe_cause(one) == describe_cause(next)
    });
    for group in groups {
        let consumers = format!("consumers with {}", list_consumers(group));
        sentences.push(describe_rejection("rejected", &consumers, &group[0]));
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

    // Reserve one item for the trailing `9 other versions`.
    let first_names = names.take(MAX_LISTED_CONSUMERS - 1);
    words::abridged_list(first_names, rejected.len(), "version")
}

/// Returns a rejected version's number, or its name if unnumbered, plus its [`not_new_marker`].
fn consumer_name(rejection: &Rejection) -> String {
    let name = match rejection.version.number {
        Some(number) => format!("v{number}"),
        None => rejection.version.name(),
    };
    name + not_new_marker(rejection)
}

/// Returns ` (not new)` if the pre-PIP-246 checker also rejects the version, and an empty string
/// otherwise.
pub fn not_new_marker(rejection: &Rejection) -> &'static str {
    if rejection.needs_pip_246 {
        ""
    } else {
        " (not new)"
    }
}

/// Returns the reason for a rejection, such as `TYPE_CHANGED at shop.Order.id`. Appends
/// `(accepted)` or `(allowed)` if the break passes.
pub fn describe_cause(rejection: &Rejection) -> String {
    let cause = rejection.cause();
    match rejection.verdict {
        Verdict::Compatible if rejection.is_accepted => cause + " (accepted)",
        Verdict::Compatible => cause + " (allowed)",
        _ => cause,
    }
}
