//! An enum was removed or renamed.
//!
//! See `ENUM_REMOVED.md` for the user documentation.

use super::message_removed::IDENTITY;
use super::prelude::*;

pub static RULE: Rule = rule!(ENUM_REMOVED, Api, "an enum was removed");

/// Reports enums that were removed or whose simple name changed.
pub(super) fn check(diff: &Diff<'_>, violations: &mut Collector<'_>) {
    for (edit, _) in diff.changes_of(Property::Name) {
        if let Some(old @ ElementId::Enum(_)) = edit.node.declarations.old {
            let changes = edit.changes_among(&IDENTITY);
            let violation = Violation::about(&RULE, diff.pools, edit.node, changes, describe);
            violations.add(violation.named(diff.pools.old.full_name(old)));
        }
    }
}

fn describe(context: &mut Context<'_, '_>) -> Description {
    let name = context.element;
    let declarations = context.node.declarations;
    let new_name = match declarations.new {
        Some(successor) => Some(context.pools.new.full_name(successor)),
        None => declarations.old.and_then(|id| context.new_name_of_enum(id)),
    };
    let Some(new_name) = new_name else {
        return super::field_removed::describe(context);
    };

    Description::new(
        format!("enum `{name}` was removed or renamed to `{new_name}`"),
        "keep the old name while other programs use it",
    )
    .naming_successor()
}
