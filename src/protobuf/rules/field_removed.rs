//! A field was removed.
//!
//! `FIELD_REMOVED.md` explains it to users.

use super::prelude::*;

/// The rule.
pub static RULE: Rule = rule!(FIELD_REMOVED, Api, "a field was removed");

pub(super) fn check(diff: &Diff<'_>, claims: &mut Claims<'_>) {
    for (edit, change) in diff.changes_of(Property::Number) {
        if let Some(ElementId::Field(..)) = edit.removed() {
            claims.add(diff.claim(&RULE, edit, change, describe_member));
        }
    }
}

pub(super) fn describe_member(context: &mut Context<'_, '_>) -> Description {
    describe(context.site.noun(), context.element)
}

/// Says that a declaration was removed.
pub fn describe(noun: &str, name: &str) -> Description {
    Description::new(
        format!("{noun} `{name}` was removed"),
        "keep it, marked as deprecated, as long as other programs use it",
    )
}
