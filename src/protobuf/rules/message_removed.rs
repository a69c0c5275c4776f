//! A message was removed. `MESSAGE_REMOVED.md` explains it to users.

use super::rule::{Change, Context, Diff, DiffRule, Hit};
use crate::model::{Description, Edit, OldNew, rule};
use crate::protobuf::schema::ElementId;

/// The rule.
pub static RULE: DiffRule = DiffRule { rule: rule!(MESSAGE_REMOVED, Risk, "a message was removed"), find };

fn find(diff: &Diff<'_>) -> Vec<Hit> {
    let messages = diff.removed.iter().filter(|(removed, _)| matches!(removed, ElementId::Message(_)));
    let hits = messages.map(|&(removed, instead)| Hit {
        element: diff.pools.old.full_name(removed),
        edit: diff.has_root.then_some(Edit::Root),
        ..Hit::at(diff, OldNew { old: Some(removed), new: instead }, describe)
    });
    hits.collect()
}

fn describe(change: &Change<'_>, _: &mut Context<'_, '_>) -> Description {
    let name = change.at.old.map_or_else(String::new, |message| change.pools.old.full_name(message));
    match change.at.new {
        Some(successor @ ElementId::Message(_)) => Description::new(
            format!(
                "message `{name}` was removed, or renamed to `{}`",
                change.pools.new.full_name(successor)
            ),
            "keep the name if the message is the type of a topic, or is sent in a `google.protobuf.Any`",
        ),
        _ => describe_removed("message", &name).labels("", format!("without `{name}` now")),
    }
}

/// Says that a message or an Avro schema was removed.
pub fn describe_removed(noun: &str, name: &str) -> Description {
    Description::new(
        format!("{noun} `{name}` was removed"),
        "keep it as long as stored data or other programs use it",
    )
}
