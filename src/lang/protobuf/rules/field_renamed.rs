//! A field was renamed and may have changed meaning.
//!
//! See `FIELD_RENAMED.md` for the user documentation.

use super::prelude::*;

pub static RULE: Rule = rule!(
    FIELD_RENAMED,
    Risk,
    "a field was renamed and may have changed meaning"
);

pub(super) fn check(diff: &Diff<'_>, violations: &mut Collector<'_>) {
    for (edit, change) in diff.changes_of(Property::Name) {
        if let Some(ElementId::Field(..)) = edit.node.declarations.old {
            violations.add(diff.violation(&RULE, edit, change, describe));
        }
    }
}

/// Describes a renamed field or enum value.
pub(super) fn describe(context: &mut Context<'_, '_>) -> Description {
    let noun = context.node.noun();
    let old_name = context.values().old;
    let message = format!("{noun} `{old_name}` was renamed to `{}`", context.element);
    if let Some(help) = context.undo_retirement() {
        return Description::new(message, help);
    }
    if context.has_other_type() {
        return Description::new(message, context.add_field_instead());
    }

    // Without names, the help is printed only once for many renames.
    let help = match context.fields().both() {
        Some(OldNew { old, new }) if old.json_name() != new.json_name() => {
            "keep the old name, because JSON uses it"
        }
        _ => "keep the old name",
    };
    context.or_if_meaning_changed(Description::new(message, help))
}
