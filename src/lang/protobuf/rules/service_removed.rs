//! A service was removed, or its full name changed.
//!
//! See `SERVICE_REMOVED.md` for the user documentation.

use super::prelude::*;

pub static RULE: Rule = rule!(
    SERVICE_REMOVED,
    Break,
    "a service was removed, or its full name changed"
);

/// Reports a non-empty service that was removed or renamed. This applies in both directions,
/// because old clients both send requests and read responses.
pub fn check(reading: &Reading<'_>, edit: &Edit) -> Option<ProtobufViolation> {
    let ElementId::Service(id) = edit.node.declarations.old? else {
        return None;
    };
    let old = reading.matching.pools.old;
    if !edit.has(&Property::Name) || old[id].methods.is_empty() {
        return None;
    }

    let changes = edit.changes_among(&[Property::Name, Property::File]);
    Some(reading.violation(&RULE, edit.node, changes, Some(Impact::Refused), describe))
}

fn describe(context: &mut Context<'_, '_>) -> Description {
    let subject = context.subject();
    let description = if context.node.declarations.new.is_some() {
        let names = context.values();
        let new_name = names.new;
        Description::new(
            format!("service {subject} was renamed to `{new_name}`"),
            context.with_types_of_declaration(format!(
                "keep {subject} alongside `{new_name}` until no client calls it"
            )),
        )
        .label_values(names.map(|name| format!("`{name}`")))
    } else {
        Description::new(
            format!("service {subject} was removed"),
            context.restore_removed("until no client calls it"),
        )
        .labels("", context.without() + " now")
    };
    description.consequence("old clients get an UNIMPLEMENTED error")
}
