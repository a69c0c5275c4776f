//! A declaration was marked as deprecated. `DEPRECATED.md` explains it to users.

use super::prelude::*;

/// The rule.
pub static RULE: DiffRule = DiffRule {
    rule: rule!(DEPRECATED, Info, "a declaration was marked as deprecated"),
    find,
};

fn find(diff: &Diff<'_>) -> Vec<Hit> {
    let members = diff
        .edited
        .iter()
        .flat_map(|it| &it.changed)
        .map(|members| members.map(|it| it.id));
    let OldNew { old, new } = diff.pools;
    let is_deprecated =
        |at: &OldNew<ElementId>| new.is_deprecated(at.new) && !old.is_deprecated(at.old);
    let hits = diff
        .kept
        .iter()
        .copied()
        .chain(members)
        .filter(is_deprecated)
        .map(|at| {
            Hit::new(diff, at, move |change, _| {
                Description::new(
                    format!("{} `{}` is deprecated now", at.new.noun(), change.element()),
                    "",
                )
            })
        });
    hits.collect()
}
