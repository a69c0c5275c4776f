//! A field was removed.
//!
//! `FIELD_REMOVED.md` explains it to users.

use super::prelude::*;

/// The rule.
pub static RULE: Rule = rule!(FIELD_REMOVED, Api, "a field was removed");

/// For how long a declaration has to stay.
pub(super) const WHILE_USED: &str = "as long as other programs use it";

/// Claims each field that only the old version has.
pub(super) fn check(diff: &Diff<'_>, claims: &mut Claims<'_>) {
    for (edit, change) in diff.changes_of(Property::Number) {
        if let Some(ElementId::Field(..)) = edit.removed() {
            claims.add(diff.claim(&RULE, edit, change, describe));
        }
    }
}

/// Says that a field, an enum value or an enum was removed.
pub(super) fn describe(context: &mut Context<'_, '_>) -> Description {
    let message = format!("{} `{}` was removed", context.site.noun(), context.element);
    Description::new(message, context.keep_removed(WHILE_USED))
}

/// Says that a field or a symbol of Avro was removed. Avro cannot mark them as deprecated.
pub fn describe_in_avro(noun: &str, name: &str) -> Description {
    Description::new(
        format!("{noun} `{name}` was removed"),
        format!("keep it {WHILE_USED}"),
    )
}
