//! Messages are in a package with a different name. `PACKAGE_RENAMED.md` explains it to users.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::prelude::*;

/// The rule.
pub static RULE: DiffRule = DiffRule {
    rule: rule!(
        PACKAGE_RENAMED,
        Risk,
        "messages are in a package with a different name"
    ),
    find,
};

/// One hit for each pair of packages, at its first message or enum.
fn find(diff: &Diff<'_>) -> Vec<Hit> {
    let mut renamed = BTreeMap::new();
    let enums = diff
        .altered
        .iter()
        .copied()
        .filter(|it| matches!(it.new, ElementId::Enum(_)));
    for at in diff
        .messages
        .iter()
        .map(|it| it.map(ElementId::Message))
        .chain(enums)
    {
        let files = diff.pools.files(at);
        if files.old.package != files.new.package && !files.old.is_broken && !files.new.is_broken {
            renamed
                .entry([&files.old.package, &files.new.package])
                .or_insert(at);
        }
    }
    let hit = |([old, new], at): ([&Arc<str>; 2], _)| {
        Hit::new(diff, at, describe)
            .named(new.to_string())
            .values([old, new].into())
    };
    renamed.into_iter().map(hit).collect()
}

fn describe(change: &Change<'_>, _: &mut Context<'_, '_>) -> Description {
    let packages = change
        .at
        .both()
        .map(|at| change.pools.files(at).map(|it| &*it.package))
        .unwrap_or_default();
    let help = "keep the package if these messages are in a schema registry, or are sent in a `google.protobuf.Any`";
    Description {
        help: help.to_owned(),
        ..describe_names("messages", "package", packages)
    }
}

/// Says that types were moved to another package or namespace.
pub fn describe_names(types: &str, scope: &str, names: OldNew<&str>) -> Description {
    let OldNew { old, new } = names.map(|name| {
        if name.is_empty() {
            format!("no {scope}")
        } else {
            format!("{scope} `{name}`")
        }
    });
    let help =
        format!("keep the {scope} if generated classes or the names of subjects depend on it");
    Description::new(format!("{types} were moved from {old} to {new}"), help)
}
