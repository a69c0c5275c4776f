//! An enum was removed. `ENUM_REMOVED.md` explains it to users.

use super::field_removed::describe;
use super::prelude::*;

/// The rule.
pub static RULE: DiffRule = DiffRule {
    rule: rule!(ENUM_REMOVED, Api, "an enum was removed"),
    find,
};

fn find(diff: &Diff<'_>) -> Vec<Hit> {
    let enums = diff
        .removed
        .iter()
        .filter(|(removed, _)| matches!(removed, ElementId::Enum(_)));
    let hits = enums.map(|&(removed, file)| {
        let name = diff.pools.old.full_name(removed);
        let (at, element) = (
            OldNew {
                old: Some(removed),
                new: file,
            },
            name.clone(),
        );
        Hit::new(diff, at, move |_, _| describe("enum", &name)).named(element)
    });
    hits.collect()
}
