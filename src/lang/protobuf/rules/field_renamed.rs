//! A field has a new name, and perhaps a new meaning.
//!
//! `FIELD_RENAMED.md` explains it to users.

use super::prelude::*;

/// The rule.
pub static RULE: Rule = rule!(
    FIELD_RENAMED,
    Risk,
    "a field has a new name, and perhaps a new meaning"
);

/// Reports each field that has another name.
pub(super) fn check(diff: &Diff<'_>, violations: &mut Collector<'_>) {
    for (edit, change) in diff.changes_of(Property::Name) {
        if let Some(ElementId::Field(..)) = edit.node.declarations.old {
            violations.add(diff.violation(&RULE, edit, change, describe));
        }
    }
}

/// Says that a field or an enum value was renamed.
pub(super) fn describe(context: &mut Context<'_, '_>) -> Description {
    let noun = context.node.noun();
    let old_name = context.values().old;
    let message = format!("{noun} `{old_name}` was renamed to `{}`", context.element);
    if context.has_other_type() {
        return Description::new(message, context.add_field_instead());
    }

    let help = format!(
        "keep `{old_name}`; if the meaning changed, too, add `{}` with a new number: \
         readers cannot tell the two apart",
        context.name()
    );
    Description::new(message, help)
}
