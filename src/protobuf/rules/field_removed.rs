//! A field was removed. `FIELD_REMOVED.md` explains it to users.

use super::prelude::*;

/// The rule.
pub static RULE: DiffRule = DiffRule {
    rule: rule!(FIELD_REMOVED, Api, "a field was removed"),
    find: |diff| removed_members(diff, false),
};

/// The removed values of enums, or else the removed fields of messages.
pub(super) fn removed_members(diff: &Diff<'_>, of_enums: bool) -> Vec<Hit> {
    let edited = diff.edited.iter().filter(|it| it.new.is_enum() == of_enums);
    let removed = edited.flat_map(|it| {
        it.removed.iter().map(|member| OldNew {
            old: member.id,
            new: it.new.id,
        })
    });
    let hits = removed.map(|at| {
        Hit::new(diff, at, move |change, _| {
            describe(at.old.noun(), &change.element())
        })
    });
    hits.map(|hit| hit.edit(Concern::Identity)).collect()
}

/// Says that a declaration was removed.
pub fn describe(noun: &str, name: &str) -> Description {
    let help = "keep it, marked as deprecated, as long as other programs use it";
    Description::new(format!("{noun} `{name}` was removed"), help)
}
