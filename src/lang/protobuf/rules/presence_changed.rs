//! A field gained or lost presence.
//!
//! `PRESENCE_CHANGED.md` explains it to users.

use super::prelude::*;

/// The rule.
pub static RULE: Rule = rule!(PRESENCE_CHANGED, Risk, "a field gained or lost presence");

/// Reports each field for which only one version can tell zero from a missing value.
pub(super) fn check(diff: &Diff<'_>, violations: &mut Collector<'_>) {
    for edit in diff.types_and_substitutes().flat_map(|types| &types.edits) {
        if let Some(change) = edit.change(&Property::Presence) {
            violations.add(diff.violation(&RULE, edit, change, describe));
        }
    }
}

fn describe(context: &mut Context<'_, '_>) -> Description {
    let has_presence = context
        .fields()
        .map(|field| field.is_some_and(|field| field.has_presence));
    let OldNew { old, new } = context.places;
    let subject = context.subject();
    let name = context.name();
    let help = format!(
        "keep `{name}` as it was, and add a new field; \
         or make sure that readers treat a missing `{name}` like zero, and accept the change"
    );

    if has_presence.new {
        Description::new(format!("{subject} gained presence"), help)
            .labels("without presence", "with presence now")
            .consequence(format!(
                "a zero or empty value written {old} is not set {new}"
            ))
    } else {
        Description::new(format!("{subject} lost presence"), help)
            .labels("with presence", "without presence now")
            .consequence(format!(
                "a zero or empty value written {new} is not set {old}"
            ))
    }
}
