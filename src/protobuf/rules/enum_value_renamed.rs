//! An enum value has a new name, and perhaps a new meaning. `ENUM_VALUE_RENAMED.md` explains it to users.

use super::rule::{Change, Context, Diff, DiffRule, Edited, Hit};
use crate::model::{Description, Edit, rule};

/// The rule.
pub static RULE: DiffRule = DiffRule {
    rule: rule!(ENUM_VALUE_RENAMED, Risk, "an enum value has a new name, and perhaps a new meaning"),
    find,
};

fn find(diff: &Diff<'_>) -> Vec<Hit> {
    let renamed = diff.edited.iter().filter(|it| it.new.is_enum()).flat_map(Edited::renamed);
    let hits = renamed
        .map(|values| Hit::new(diff, values.map(|it| it.id), describe).values(values.map(|it| it.name)));
    hits.map(|hit| hit.edit(Edit::Identity)).collect()
}

fn describe(change: &Change<'_>, _: &mut Context<'_, '_>) -> Description {
    let old = change.at.old.map_or("", |value| change.pools.old.simple_name(value));
    let help = "if the meaning changed, too, use a new number: readers cannot tell the two apart";
    Description::new(format!("value `{old}` was renamed to {}", change.subject()), help)
}
