//! A field or enum value was removed, but its number is not reserved, or its name where names matter.
//!
//! See `NOT_RESERVED.md` for the user documentation.

use super::field_removed;
use super::name_reused;
use super::prelude::*;
use crate::model::rules::field_removed::WHILE_USED;

pub static RULE: Rule = rule!(NOT_RESERVED, Risk, "a removed number is not reserved");

/// Reports removed fields and enum values whose number or name could be reused, as well as removed
/// reservations.
pub(super) fn check(diff: &Diff<'_>, is_json: IsJson<'_>, violations: &mut Collector<'_>) {
    if !violations.wants(&RULE) {
        return;
    }
    let options = violations.options();
    // Binary data has no names, so it is usually enough to reserve the number.
    let checks_reuse = violations.wants(&name_reused::RULE);
    let forbids_reuse = (options.is_enforced)(&name_reused::RULE);
    // Like buf's `RESERVED_MESSAGE_NO_DELETE`, an enforced rule protects every existing reservation.
    let keeps_reservations = (options.is_enforced)(&RULE);

    for types in &diff.types {
        let new_members = &types.members.new;
        let names_matter = || forbids_reuse || (checks_reuse && is_json(types.ids.old));
        // Without a reserved number, a name is all that remains of a removed member.
        let has_only_names = new_members.reserved.numbers().is_empty();
        for edit in &types.edits {
            if let Some(removed) = edit.removed().and_then(|id| Member::of(diff.pools.old, id))
                && (new_members.is_free_number(removed.number) || names_matter())
                && let Some(violation) = check_removed(diff, edit, removed, new_members)
            {
                violations.add(violation);
            }
            if let Some(change) = edit.change(&Property::Reserved)
                && let Some(violation) = check_reservations(diff, edit, change, &types.members)
                && (frees_numbers(&violation)
                    || has_only_names
                    || keeps_reservations
                    || names_matter())
            {
                violations.add(violation);
            }
        }
    }
}

/// Reports a `removed` member whose number or name could be reserved but is not.
fn check_removed(
    diff: &Diff<'_>,
    edit: &Edit,
    removed: Member<'_>,
    new_members: &Members<'_>,
) -> Option<ProtobufViolation> {
    // Extension numbers and numbers still in use cannot be reserved.
    let Member { number, name, .. } = removed;
    if new_members.numbered(number).is_some()
        || removed.is_extension()
        || new_members.is_extension_number(number)
    {
        return None;
    }

    let is_number_free = new_members.is_free_number(number);
    let is_name_free = new_members.is_free_name(name);
    let state = match (is_number_free, is_name_free) {
        (false, false) => return None,
        (false, true) => "reserved only by number",
        (true, false) => "reserved only by name",
        (true, true) => "not reserved",
    };

    let free_ranges: &[(i32, i32)] = if is_number_free {
        &[(number, number)]
    } else {
        &[]
    };
    let free_names: &[&str] = if is_name_free { &[name] } else { &[] };
    let statements = new_members.reserving(free_ranges, free_names).join(" ");

    let changes = edit.changes.clone();
    let violation = Violation::about(&RULE, diff.pools, edit.node, changes, move |context| {
        describe_removed(context, state, &statements)
    });
    Some(violation.with_fix(free_ranges, free_names))
}

/// Reports a reservation `change` that frees numbers or names. If a member now uses a freed number
/// or name, other rules report it instead.
fn check_reservations(
    diff: &Diff<'_>,
    edit: &Edit,
    change: &Change,
    members: &OldNew<Members<'_>>,
) -> Option<ProtobufViolation> {
    let OldNew { old, new } = members;

    let taken = new.taken_numbers();
    let old_ranges = old.reserved.numbers().iter();
    let free_ranges: Vec<(i32, i32)> = old_ranges.flat_map(|range| taken.gaps(*range)).collect();

    let old_names = old.reserved.names().iter().map(|name| &**name);
    let free_names: Vec<&str> = old_names.filter(|name| new.is_free_name(name)).collect();

    if free_ranges.is_empty() && free_names.is_empty() {
        return None;
    }
    let statements = new.reserving(&free_ranges, &free_names).join(" ");
    let violation = diff.violation(&RULE, edit, change, move |context| {
        let message = format!("`{statements}` was removed from {}", context.subject());
        Description::new(message, format!("add `{statements}`"))
    });
    Some(violation.with_fix(&free_ranges, &free_names))
}

fn frees_numbers(violation: &ProtobufViolation) -> bool {
    !violation.node.fix.numbers().is_empty()
}

/// Describes a removed member that is not fully reserved. `state` describes the current
/// reservation, and `statements` holds the missing `reserved` statements.
fn describe_removed(context: &Context<'_, '_>, state: &str, statements: &str) -> Description {
    let noun = context.node.noun();
    let message = format!("{noun} {} was removed but {state}", context.subject());

    // Adding a `reserved` statement only makes the check pass if removing the member is not itself
    // an error.
    let add_and_accept = format!("add `{statements}` and accept the change");
    let description = if field_removed::passes(context) {
        Description::new(message, format!("add `{statements}`"))
    } else if context.is_reserved_now() {
        Description::new(message, add_and_accept)
    } else {
        Description::new(message, context.restore_removed(WHILE_USED)).or(add_and_accept)
    };
    description.labels("", context.without() + " now")
}
