//! The root message's full name changed.
//!
//! See `ROOT_MESSAGE_CHANGED.md` for the user documentation.

use super::prelude::*;
use super::{message_removed, package_renamed};
use crate::model::RuleClass;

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

/// Reports a message that may be a root, and was removed or has another full name.
pub fn lost_possible_root(pools: OldNew<&Pool>, node: NodePair) -> ProtobufViolation {
    let names = pools
        .zip(node.declarations)
        .map(|(pool, id)| Some(pool.full_name(id?)));
    let name = names.old.clone().unwrap_or_default();
    let what = names.new.as_ref().map_or_else(
        || "removed or renamed".to_owned(),
        |new| format!("renamed to `{new}`"),
    );
    let description = Description::new(
        format!("`{name}` may be the root message of a topic, and was {what}"),
        "keep its full name, because PIP-246 rejects a renamed root",
    )
    .or("name the roots of your topics with `--root MESSAGE`");

    // This raises the finding that the edit has in any profile.
    let packages = node
        .declarations
        .both()
        .map(|ids| pools.files(ids).map(|file| &file.package));
    let (rule, element, change) = match packages {
        Some(packages) if packages.old != packages.new => (
            &package_renamed::RULE,
            packages.new.to_string(),
            Change::new(Property::Package, packages),
        ),
        _ => (
            &message_removed::RULE,
            name,
            Change::optional(Property::Name, names),
        ),
    };
    let mut violation = Violation::about(rule, pools, node, vec![change], move |_| {
        description.clone()
    });
    violation.class = RuleClass::Break;
    violation.named(element)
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
