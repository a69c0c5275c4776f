//! An enum value was removed.
//!
//! This rule is shared by all languages. See `model/rules/ENUM_VALUE_REMOVED.md`.

use super::field_removed;
use super::prelude::*;
pub use crate::model::rules::enum_value_removed::RULE;

pub(super) fn check(diff: &Diff<'_>, is_json: IsJson<'_>, violations: &mut Collector<'_>) {
    for (edit, change) in diff.changes_of(Property::Number) {
        if let Some(ElementId::EnumValue(..)) = edit.removed() {
            field_removed::report(&RULE, diff, edit, change, is_json, violations);
        }
    }
}
