//! A message was removed. `MESSAGE_REMOVED.md` explains it to users.

use super::prelude::*;

/// The rule.
pub static RULE: DiffRule = DiffRule {
    rule: rule!(MESSAGE_REMOVED, Risk, "a message was removed"),
    find,
};

fn find(diff: &Diff<'_>) -> Vec<Hit> {
    let messages = diff
        .removed
        .iter()
        .filter(|(removed, _)| matches!(removed, ElementId::Message(_)));
    let hits = messages.map(|&(removed, instead)| {
        Hit::new(
            diff,
            OldNew {
                old: Some(removed),
                new: instead,
            },
            describe,
        )
        .named(diff.pools.old.full_name(removed))
    });
    hits.map(|hit| Hit {
        edit: diff.has_root.then_some(Concern::Root),
        ..hit
    })
    .collect()
}

fn describe(change: &Change<'_>, _: &mut Context<'_, '_>) -> Description {
    let name = change
        .at
        .old
        .map_or_else(String::new, |message| change.pools.old.full_name(message));
    let Some(ElementId::Message(successor)) = change.at.new else {
        return describe_removed("message", &name).labels("", format!("without `{name}` now"));
    };
    let message = format!(
        "message `{name}` was removed, or renamed to `{}`",
        change.pools.new[successor].name
    );
    let help = "keep the name if the message is the type of a topic, or is sent in a `google.protobuf.Any`";
    Description::new(message, help)
}

/// Says that a message or an Avro schema was removed.
pub fn describe_removed(noun: &str, name: &str) -> Description {
    let help = "keep it as long as stored data or other programs use it";
    Description::new(format!("{noun} `{name}` was removed"), help)
}
