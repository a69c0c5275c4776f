//! The root message's full name changed.
//!
//! `ROOT_MESSAGE_CHANGED.md` explains it to users.

use super::prelude::*;

/// The rule.
pub static RULE: Rule = rule!(
    ROOT_MESSAGE_CHANGED,
    Break,
    "the root message's full name changed"
);

/// Reports the root messages, if there are any and their full names differ.
pub fn check(reading: &mut Reading<'_>) -> Option<ProtobufViolation> {
    let roots = reading.matching.roots?;
    let names = reading.matching.pools.get(roots).map(|root| &root.name);
    if names.old == names.new {
        return None;
    }

    // The name is not part of a value, but the fields may differ, too.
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
        "keep the full name of the root message, or use a new topic for the new message",
    )
    .labels("root message", "root message now")
}
