//! The request or response of a method became a stream, or stopped being one.
//!
//! See `METHOD_STREAMING_CHANGED.md` for the user documentation.

use super::prelude::*;

pub static RULE: Rule = rule!(
    METHOD_STREAMING_CHANGED,
    Break,
    "a method started or stopped streaming"
);

/// Reports a change in request or response streaming.
pub fn check(reading: &Reading<'_>, edit: &Edit) -> Option<ProtobufViolation> {
    let changes = vec![edit.change(&Property::Streaming)?.clone()];
    Some(reading.violation(&RULE, edit.node, changes, Some(Impact::Refused), describe))
}

fn describe(context: &mut Context<'_, '_>) -> Description {
    let OldNew { old, new } = context.values();
    let name = context.name();
    Description::new(
        format!("method {} changed from {old} to {new}", context.subject()),
        context.with_types_of_declaration(format!(
            "keep `{name}` and add a new method for {new} calls"
        )),
    )
    .label_values(context.values())
    .consequence(
        "calls fail if one side streams zero or several messages, \
         and the other expects exactly one",
    )
}
