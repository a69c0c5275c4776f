//! A field has a new name, and perhaps a new meaning. `FIELD_RENAMED.md` explains it to users.

use super::prelude::*;

/// The rule.
pub static RULE: DiffRule = DiffRule {
    rule: rule!(
        FIELD_RENAMED,
        Risk,
        "a field has a new name, and perhaps a new meaning"
    ),
    find: |diff| renamed_members(diff, false),
};

/// The renamed values of enums, or else the renamed fields of messages.
pub(super) fn renamed_members(diff: &Diff<'_>, of_enums: bool) -> Vec<Hit> {
    let renamed = diff
        .edited
        .iter()
        .filter(|it| it.new.is_enum() == of_enums)
        .flat_map(Edited::renamed);
    let hits = renamed
        .map(|both| Hit::new(diff, both.map(|it| it.id), describe).values(both.map(|it| it.name)));
    hits.map(|hit| hit.edit(Concern::Identity)).collect()
}

fn describe(change: &Change<'_>, _: &mut Context<'_, '_>) -> Description {
    let (noun, old) = change
        .at
        .old
        .map(|it| (it.noun(), change.pools.old.simple_name(it)))
        .unwrap_or_default();
    let help = "if the meaning changed, too, use a new number: readers cannot tell the two apart";
    Description::new(
        format!("{noun} `{old}` was renamed to `{}`", change.element()),
        help,
    )
}
