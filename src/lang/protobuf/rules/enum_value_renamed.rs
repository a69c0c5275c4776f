//! An enum value has a new name, and perhaps a new meaning.
//!
//! `ENUM_VALUE_RENAMED.md` explains it to users.

use super::field_renamed::describe;
use super::prelude::*;

/// The rule.
pub static RULE: Rule = rule!(
    ENUM_VALUE_RENAMED,
    Risk,
    "an enum value has a new name, and perhaps a new meaning"
);

/// Reports each enum value that has another name, but the same number.
pub(super) fn check(diff: &Diff<'_>, violations: &mut Collector<'_>) {
    for (edit, change) in diff.changes_of(Property::Name) {
        let is_value = matches!(edit.node.declarations.old, Some(ElementId::EnumValue(..)));
        if is_value && !edit.has(&Property::Number) {
            violations.add(diff.violation(&RULE, edit, change, describe));
        }
    }
}
