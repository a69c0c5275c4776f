//! The root message's full name changed.
//!
//! See `ROOT_MESSAGE_CHANGED.md` for the user documentation.

use super::prelude::*;

pub static RULE: Rule = rule!(
    ROOT_MESSAGE_CHANGED,
    Break,
    "the root message's full name changed"
);

/// Reports a change to the full name of the root message, if there is one.
pub fn check(reading: &mut Reading<'_>) -> Option<ProtobufViolation> {
    let roots = reading.matching.roots?;
    let names = reading.matching.pools.get(roots).map(|root| &root.name);
    if names.old == names.new {
        return None;
    }

    // A message's name is not encoded on the wire, so the impact depends only on how the fields of
    // the two root messages differ.
    let impact = reading.impacts.of_message(reading.roles(roots));
    let node = NodePair::of(roots.map(ElementId::Message));
    let changes = vec![Change::new(Property::Name, names)];
    let violation = reading.violation(&RULE, node, changes, Some(impact), describe);
    Some(violation.with_dedup_key(DedupKey::Root))
}

fn describe(context: &mut Context<'_, '_>) -> Description {
    let OldNew { old, new } = context.values();
    Description::new(
        format!("the root message changed from `{old}` to `{new}`"),
        "keep the full name of the root message",
    )
    .or("use a new topic for the new message")
    .labels("root message", "root message now")
}
