//! A field was removed.
//!
//! This rule is shared by all languages. See `model/rules/FIELD_REMOVED.md`.

use super::name_reused;
use super::prelude::*;
use crate::model::RuleClass;
use crate::model::rules::enum_value_removed;
pub use crate::model::rules::field_removed::RULE;
use crate::model::rules::field_removed::WHILE_USED;

pub(super) fn check(diff: &Diff<'_>, is_json: IsJson<'_>, violations: &mut Collector<'_>) {
    let is_wanted = violations.wants(&RULE);
    for (edit, change) in diff.changes_of(Property::Number) {
        let Some(ElementId::Field(..)) = edit.removed() else {
            continue;
        };
        if is_wanted {
            report(&RULE, diff, edit, change, is_json, violations);
        } else {
            violations.silence(edit.node, change);
        }
    }
}

/// Reports a removed field or enum value. In JSON, removal is risky even with a reservation.
pub(super) fn report(
    rule: &'static Rule,
    diff: &Diff<'_>,
    edit: &Edit,
    change: &Change,
    is_json: IsJson<'_>,
    violations: &mut Collector<'_>,
) {
    let owner = edit.removed().map(|id| diff.pools.old.owner(id));
    let violation = if owner.is_some_and(is_json) {
        Violation {
            class: RuleClass::Risk,
            ..diff.violation(rule, edit, change, describe_in_json)
        }
    } else {
        diff.violation(rule, edit, change, describe)
    };
    let name = if violations.wants(&name_reused::RULE) {
        name_to_reserve(diff, edit)
    } else {
        None
    };
    violations.add(violation.with_fix(&[], name.as_slice()));
}

/// Returns the name of a removed member if only its number is reserved. `--fix` adds the name even
/// where `NOT_RESERVED` does not require it, unless `NAME_REUSED` is off.
fn name_to_reserve<'a>(diff: &Diff<'a>, edit: &Edit) -> Option<&'a str> {
    let removed = diff.members_of(edit).old?;
    let owner = diff.pools.new.owner(edit.node.containers.new?);
    let members = Members::of(diff.pools.new, owner)?;
    let lacks_name =
        members.reserved.has_number(removed.number) && members.is_free_name(removed.name);
    (lacks_name && !removed.is_extension()).then_some(removed.name)
}

fn describe_in_json(context: &mut Context<'_, '_>) -> Description {
    describe(context).consequence("by default, JSON parsers reject old documents that contain it")
}

/// Describes the removal of a field, enum value or enum.
pub(super) fn describe(context: &mut Context<'_, '_>) -> Description {
    let message = format!("{} `{}` was removed", context.node.noun(), context.element);

    // The reservation may come from `--fix`, so the help must not ask to undo it.
    if !context.is_reserved_now() {
        Description::new(message, context.restore_removed(WHILE_USED))
    } else if passes(context) {
        Description::new(
            message,
            "check that no other program or stored data still uses it",
        )
    } else {
        Description::new(message, "accept the change once no other program uses it")
    }
}

/// Whether the removal of a field or enum value passes the check once it is reserved.
pub(super) fn passes(context: &Context<'_, '_>) -> bool {
    match context.fields().old {
        Some(_) => context.passes(&RULE),
        None => context.passes(&enum_value_removed::RULE),
    }
}
