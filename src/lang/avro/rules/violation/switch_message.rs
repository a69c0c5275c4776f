//! Describes the violations between a type and another one that is used instead of it.
//!
//! If a field switches from `Gas` to `Wood`, readers resolve one against the other, and the usual rules apply.
//! But their messages are about edits, such as "new field `Wood.logs`", although neither record was edited.

use crate::model::{Change, ChangeKind, Description, OldNew, Property};
use crate::wording::{MAX_LISTED, cut, list, simple_name};

/// Describes a violation with these `changes`, if it compares two different types. The result has no help.
pub(super) fn describe(element: &str, changes: &[Change]) -> Option<Description> {
    let types = changes
        .iter()
        .find(|change| change.property == Property::UsedType)?;
    let OldNew { old, new } = types.texts();
    let switch = format!("`{new}` is used instead of `{old}`");
    let mut mentioned = vec![old.to_owned()];

    let first = changes.first()?;
    let (member, property) = (simple_name(element), &first.property);
    let OldNew { old, new } = first.texts().map(cut);
    let fields = changes.iter().filter_map(|other| other.property.element());
    let message = match (first.kind(), property) {
        (ChangeKind::Addition, _) => format!("{switch}, which has no `{member}`"),
        (ChangeKind::Removal, _) => format!("{switch}, but has no `{member}`"),
        (_, Property::Name) => format!("{switch}, and has `{new}` in place of `{old}`"),
        (_, Property::UsedType) => match list(fields.clone()) {
            names if names.is_empty() => switch,
            names => {
                mentioned.extend(fields.take(MAX_LISTED).map(str::to_owned));
                format!("{switch} in {names}")
            }
        },
        _ => format!("{switch}, and `{member}` differs in `{property}`: {new} instead of {old}"),
    };
    Some(Description::new(message, "").mentioning(mentioned))
}
