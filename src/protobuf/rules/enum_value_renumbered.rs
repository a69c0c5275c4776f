//! An enum value has a new number, and a new prefix or case.
//!
//! `ENUM_VALUE_RENUMBERED.md` explains it to users.

use super::prelude::*;

/// The rule.
pub static RULE: Rule = rule!(
    ENUM_VALUE_RENUMBERED,
    Loss,
    "an enum value has a new number, and a new prefix or case"
);

pub(super) fn check(diff: &Diff<'_>, claims: &mut Claims<'_>) {
    for types in diff
        .types_and_substitutes()
        .filter(|types| types.members.new.is_enum())
    {
        for edit in &types.edits {
            let Some(OldNew { old, new }) = diff.members_of(edit).both() else {
                continue;
            };
            if old.number == new.number || old.name == new.name {
                continue;
            }

            let old_name = old.name.to_owned();
            let read_as = match types.members.new.numbered(old.number) {
                Some(value) => format!("`{}`", value.name),
                None => "an unknown value".to_owned(),
            };
            let changes = edit.changes_among(&[Property::Number, Property::Name]);
            claims.add(Claim::about(
                &RULE,
                diff.pools,
                edit.site,
                changes,
                move |context| describe(context, &old_name, &read_as),
            ));
        }
    }
}

/// `read_as` is what the new version makes of the old number.
fn describe(context: &Context<'_, '_>, old_name: &str, read_as: &str) -> Description {
    let numbers = context.values();
    let OldNew { old, new } = numbers;
    let subject = context.subject();
    let restore = context.restore_number();
    let places = context.places;

    Description::new(
        format!("the number of {subject} (was `{old_name}`) changed from {old} to {new}"),
        format!("{restore}, and give new values unused numbers"),
    )
    .label_values(numbers.map(|number| format!("number {number}")))
    .consequence(format!(
        "`{old_name}` written {} reads as {read_as} {}",
        places.old, places.new
    ))
}
