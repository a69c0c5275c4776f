//! The request or response of a method became a stream, or stopped being one. `METHOD_STREAMING_CHANGED.md` explains it to users.

use super::prelude::*;
use crate::protobuf::schema::Method;

/// The rule.
pub static RULE: ReadRule = ReadRule {
    rule: rule!(
        METHOD_STREAMING_CHANGED,
        Break,
        "a method started or stopped streaming"
    ),
    describe,
    ..ReadRule::DEFAULT
};

/// Only one of the methods has a stream of requests, or of responses.
pub fn check(existing: &Method, proposed: &Method) -> Option<Facts> {
    let kind = |method: &Method| match [method.client_streaming, method.server_streaming] {
        [false, false] => "unary",
        [true, false] => "client streaming",
        [false, true] => "server streaming",
        [true, true] => "bidirectional streaming",
    };
    (kind(existing) != kind(proposed)).then(|| Facts::change(kind(existing), kind(proposed)))
}

fn describe(change: &Change<'_>, values: OldNew<&str>, _: &mut Context<'_, '_>) -> Description {
    let message = format!(
        "method {} changed from {} to {}",
        change.subject(),
        values.old,
        values.new
    );
    let help = format!(
        "keep `{}`, and add a new method for {} calls",
        change.name(),
        values.new
    );
    let consequence = "calls fail if one side streams zero or several messages, and the other expects exactly one";
    Description::new(message, help)
        .label_values(values)
        .consequence(consequence)
}
