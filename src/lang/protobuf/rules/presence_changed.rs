//! A field gained or lost presence.
//!
//! See `PRESENCE_CHANGED.md` for the user documentation.

use super::prelude::*;
use super::violation::Feature;

pub static RULE: Rule = rule!(PRESENCE_CHANGED, Risk, "a field gained or lost presence");

/// Reports fields that distinguish zero from unset in only one version.
pub(super) fn check(diff: &Diff<'_>, violations: &mut Collector<'_>) {
    for edit in diff.all_type_diffs().flat_map(|types| &types.edits) {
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
    let old_value = if has_presence.old {
        "EXPLICIT"
    } else {
        "IMPLICIT"
    };
    // No option takes presence from a member of a oneof.
    let is_in_oneof = context
        .fields()
        .new
        .is_some_and(|field| field.oneof.is_some());
    let help = if !is_in_oneof
        && let Some(help) = context.restore_feature(Feature::FieldPresence, old_value)
    {
        help
    } else {
        let old_name = context.fields().old.map_or(name, |field| &field.name);
        context
            .with_types_of_declaration(format!("keep `{old_name}` unchanged and add a new field"))
    };
    let alternative = format!("accept the change if readers treat a missing `{name}` as zero");

    let description = if has_presence.new {
        Description::new(format!("{subject} gained presence"), help)
            .or(alternative)
            .labels("without presence", "with presence now")
            .consequence(format!(
                "a zero or empty value written {old} is not set {new}"
            ))
    } else {
        Description::new(format!("{subject} lost presence"), help)
            .or(alternative)
            .labels("with presence", "without presence now")
            .consequence(format!(
                "a zero or empty value written {new} is not set {old}"
            ))
    };
    context.or_if_meaning_changed(description)
}
