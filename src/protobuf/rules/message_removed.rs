//! A message was removed. `MESSAGE_REMOVED.md` explains it to users.

use super::rule::{Change, Context, Diff, DiffRule, Hit};
use crate::model::{Description, Edit, OldNew, rule};
use crate::protobuf::schema::ElementId;

/// The rule.
pub static RULE: DiffRule = DiffRule { rule: rule!(MESSAGE_REMOVED, Risk, "a message was removed"), find };

fn find(diff: &Diff<'_>) -> Vec<Hit> {
    let hits = diff.removed.iter().map(|(removed, instead)| Hit {
        element: diff.pools.old[*removed].name.to_string(),
        edit: diff.has_root.then_some(Edit::Root),
        at: OldNew { old: Some(ElementId::Message(*removed)), new: *instead },
        describe: Box::new(describe),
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
        _ => Description::new(
            format!("message `{name}` was removed"),
            "keep it as long as stored data or other programs use it",
        )
        .labels("", format!("without `{name}` now")),
    }
}
