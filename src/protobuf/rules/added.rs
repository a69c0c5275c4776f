//! A declaration was added. `ADDED.md` explains it to users.

use super::prelude::*;

/// The rule.
pub static RULE: DiffRule = DiffRule {
    rule: rule!(ADDED, Info, "a declaration was added"),
    find,
};

fn find(diff: &Diff<'_>) -> Vec<Hit> {
    let hits = diff.additions().map(|id| {
        let at = OldNew {
            old: None,
            new: Some(id),
        };
        Hit::new(diff, at, move |change, _| {
            describe(id.noun(), &change.element())
        })
        .edit(Concern::Identity)
    });
    hits.collect()
}

/// Says that a declaration was added.
pub fn describe(noun: &str, name: &str) -> Description {
    Description::new(format!("{noun} `{name}` was added"), "")
}
