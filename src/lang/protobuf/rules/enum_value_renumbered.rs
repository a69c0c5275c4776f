//! An enum value was renumbered and its prefix or case changed.
//!
//! See `ENUM_VALUE_RENUMBERED.md` for the user documentation.

use super::prelude::*;
use crate::lang::protobuf::compare::diff::TypeDiff;

pub static RULE: Rule = rule!(
    ENUM_VALUE_RENUMBERED,
    Loss,
    "an enum value was renumbered and its prefix or case changed"
);

/// Reports enum values whose name and number both changed. These are only matched if the names are
/// equivalent, like `SENT` and `STATUS_SENT`. `ENUM_VALUE_NOT_READABLE` handles values that keep
/// their name.
pub(super) fn check(diff: &Diff<'_>, violations: &mut Collector<'_>) {
    let all_types = diff.all_type_diffs();
    for types in all_types.filter(|types| types.members.new.is_enum()) {
        for edit in &types.edits {
            if let Some(OldNew { old, new }) = diff.members_of(edit).both()
                && old.number != new.number
                && old.name != new.name
            {
                violations.add(violation(diff, edit, old, types));
            }
        }
    }
}

fn violation(
    diff: &Diff<'_>,
    edit: &Edit,
    old_value: Member<'_>,
    types: &TypeDiff<'_>,
) -> ProtobufViolation {
    let old_name = old_value.name.to_owned();
    let read_as = match types.members.new.numbered(old_value.number) {
        Some(value) => format!("`{}`", value.name),
        None => "an unknown value".to_owned(),
    };

    let changes = edit.changes_among(&[Property::Number, Property::Name]);
    let replaced = (!diff.matching.are_versions(types.ids)).then_some(types.ids);
    Violation::about(&RULE, diff.pools, edit.node, changes, move |context| {
        let description = describe(context, &old_name, &read_as);
        match replaced {
            Some(enums) => description.with_only_help(switch_back(context, enums)),
            None => description,
        }
    })
}

/// Returns the help for a field that switched to another enum. That enum may have other users, so
/// its numbers have to stay.
fn switch_back(context: &Context<'_, '_>, enums: OldNew<Target>) -> String {
    let OldNew { old, new } = context.pools.type_names(enums).unwrap_or_default();
    let advice =
        format!("keep `{old}` in the fields that had it, and add new ones of type `{new}`");
    context.with_deleted_types(vec![enums.old], advice)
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
