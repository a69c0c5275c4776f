//! The request or response of a method became a stream, or stopped being one.
//!
//! `METHOD_STREAMING_CHANGED.md` explains it to users.

use super::prelude::*;

/// The rule.
pub static RULE: Rule = rule!(
    METHOD_STREAMING_CHANGED,
    Break,
    "a method started or stopped streaming"
);

/// Reports an edit if it changes whether a method streams its requests or its responses.
pub fn check(reading: &Reading<'_>, edit: &Edit) -> Option<ProtobufViolation> {
    let changes = vec![edit.change(&Property::Streaming)?.clone()];
    Some(reading.violation(&RULE, edit.node, changes, Some(Impact::Refused), describe))
}

fn describe(context: &mut Context<'_, '_>) -> Description {
    let OldNew { old, new } = context.values();
    let name = context.name();
    Description::new(
        format!("method {} changed from {old} to {new}", context.subject()),
        format!("keep `{name}`, and add a new method for {new} calls"),
    )
    .label_values(context.values())
    .consequence(
        "calls fail if one side streams zero or several messages, \
         and the other expects exactly one",
    )
}
