//! Messages are in a package with a different name. `PACKAGE_RENAMED.md` explains it to users.

use std::collections::BTreeMap;

use super::rule::{Change, Context, Diff, DiffRule, Hit};
use crate::model::{Description, rule};
use crate::protobuf::schema::ElementId;

/// The rule.
pub static RULE: DiffRule =
    DiffRule { rule: rule!(PACKAGE_RENAMED, Risk, "messages are in a package with a different name"), find };

/// One hit for each pair of packages, at its first message.
fn find(diff: &Diff<'_>) -> Vec<Hit> {
    let mut renamed = BTreeMap::new();
    for messages in &diff.messages {
        let files = diff.pools.zip(*messages).map(|(pool, id)| &pool[pool[id].file]);
        if files.old.package != files.new.package && !files.old.is_broken && !files.new.is_broken {
            renamed
                .entry([&files.old.package, &files.new.package])
                .or_insert(messages.map(ElementId::Message));
        }
    }
    let hits = renamed
        .into_iter()
        .map(|([_, new], at)| Hit { element: new.to_string(), ..Hit::new(diff, at, describe) });
    hits.collect()
}

fn describe(change: &Change<'_>, _: &mut Context<'_, '_>) -> Description {
    let packages =
        change.pools.zip(change.at).map(|(pool, at)| match at.map(|it| &*pool[pool.file(it)].package) {
            None | Some("") => "no package".to_owned(),
            Some(name) => format!("package `{name}`"),
        });
    Description::new(
        format!("messages were moved from {} to {}", packages.old, packages.new),
        "keep the package if these messages are in a schema registry, or are sent in a `google.protobuf.Any`",
    )
}
