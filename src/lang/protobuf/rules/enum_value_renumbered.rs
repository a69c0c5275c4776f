//! An enum value was renumbered and its prefix or case changed.
//!
//! See `ENUM_VALUE_RENUMBERED.md` for the user documentation.

use super::prelude::*;

pub static RULE: Rule = rule!(
    ENUM_VALUE_RENUMBERED,
    Loss,
    "an enum value was renumbered and its prefix or case changed"
);

/// Reports enum values whose name and number both changed. These are only matched if the names are
/// equivalent, like `SENT` and `STATUS_SENT`. `ENUM_VALUE_NOT_READABLE` handles values that keep
/// their name.
pub(super) fn check(diff: &Diff<'_>, violations: &mut Collector<'_>) {
    let all_types = diff.types_and_substitutes();
    for types in all_types.filter(|types| types.members.new.is_enum()) {
        for edit in &types.edits {
            if let Some(OldNew { old, new }) = diff.members_of(edit).both()
                && old.number != new.number
                && old.name != new.name
            {
                violations.add(violation(diff.pools, edit, old, &types.members.new));
            }
        }
    }
}

fn violation(
    pools: OldNew<&Pool>,
    edit: &Edit,
    old_value: Member<'_>,
    new_values: &Members<'_>,
) -> ProtobufViolation {
    let old_name = old_value.name.to_owned();
    let read_as = match new_values.numbered(old_value.number) {
        Some(value) => format!("`{}`", value.name),
        None => "an unknown value".to_owned(),
    };

    let changes = edit.changes_among(&[Property::Number, Property::Name]);
    Violation::about(&RULE, pools, edit.node, changes, move |context| {
        describe(context, &old_name, &read_as)
    })
}

/// Describes a renumbered enum value. `read_as` explains how the new version interprets the old
/// number.
fn describe(context: &Context<'_, '_>, old_name: &str, read_as: &str) -> Description {
    let numbers = context.values();
    let OldNew { old, new } = numbers;
    let subject = context.subject();
    let places = context.places;

    Description::new(
        format!("the number of {subject} (was `{old_name}`) changed from {old} to {new}"),
        context.restore_number(),
    )
    .label_values(numbers.map(|number| format!("number {number}")))
    .consequence(format!(
        "`{old_name}` written {} reads as {read_as} {}",
        places.old, places.new
    ))
}
