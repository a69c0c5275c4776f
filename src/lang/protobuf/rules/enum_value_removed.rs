//! An enum value was removed.
//!
//! The rule is shared by all languages, and documented in `model/rules/ENUM_VALUE_REMOVED.md`.

use super::field_removed::describe;
use super::prelude::*;
pub use crate::model::rules::enum_value_removed::RULE;

/// Claims each enum value that only the old version has.
pub(super) fn check(diff: &Diff<'_>, claims: &mut Claims<'_>) {
    for (edit, change) in diff.changes_of(Property::Number) {
        if let Some(ElementId::EnumValue(..)) = edit.removed() {
            claims.add(diff.claim(&RULE, edit, change, describe));
        }
    }
}
