//! A field was removed.
//!
//! The rule is shared by all languages, and documented in `model/rules/FIELD_REMOVED.md`.

use super::prelude::*;
pub use crate::model::rules::field_removed::RULE;
use crate::model::rules::field_removed::WHILE_USED;

/// Reports each field that only the old version has.
pub(super) fn check(diff: &Diff<'_>, violations: &mut Collector<'_>) {
    for (edit, change) in diff.changes_of(Property::Number) {
        if let Some(ElementId::Field(..)) = edit.removed() {
            violations.add(diff.violation(&RULE, edit, change, describe));
        }
    }
}

/// Says that a field, an enum value or an enum was removed.
pub(super) fn describe(context: &mut Context<'_, '_>) -> Description {
    let message = format!("{} `{}` was removed", context.node.noun(), context.element);
    Description::new(message, context.keep_removed(WHILE_USED))
}
