#![doc = include_str!("method_streaming_changed.md")]

use super::{Facts, Rule};
use crate::schema::Method;

/// The rule.
pub static RULE: Rule = Rule {
    id: "METHOD_STREAMING_CHANGED",
    summary: "the request or response of a method became a stream, or stopped being one",
    page: include_str!("method_streaming_changed.md"),
    consequence: Some(|_, _| {
        "calls fail if one side streams zero or several messages, and the other expects exactly one"
            .to_owned()
    }),
    labels: |change| super::labels(&change.existing, &change.proposed),
    message: |change| {
        format!("method `{}` changed from {} to {}", change.element, change.existing, change.proposed)
    },
    help: |change| {
        if change.was_removed {
            return format!("use a new name: `{}` belonged to a method that was removed", change.name());
        }
        format!("keep `{}`, and add a new method for {} calls", change.name(), change.proposed)
    },
    ..Rule::DEFAULT
};

/// Only one of the methods has a stream of requests, or of responses.
pub fn check(existing: &Method, proposed: &Method) -> Option<Facts> {
    let kind = |method: &Method| match method.streams {
        [false, false] => "unary",
        [true, false] => "client streaming",
        [false, true] => "server streaming",
        [true, true] => "bidirectional streaming",
    };
    (existing.streams != proposed.streams).then(|| Facts::change(kind(existing), kind(proposed)))
}
