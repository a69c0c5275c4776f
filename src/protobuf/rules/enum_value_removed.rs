//! An enum value was removed.
//!
//! `ENUM_VALUE_REMOVED.md` explains it to users.

use super::field_removed::describe;
use super::prelude::*;

/// The rule.
pub static RULE: Rule = rule!(ENUM_VALUE_REMOVED, Api, "an enum value was removed");

/// Claims each enum value that only the old version has.
pub(super) fn check(diff: &Diff<'_>, claims: &mut Claims<'_>) {
    for (edit, change) in diff.changes_of(Property::Number) {
        if let Some(ElementId::EnumValue(..)) = edit.removed() {
            claims.add(diff.claim(&RULE, edit, change, describe));
        }
    }
}
