//! A method was removed from a service, or renamed.
//!
//! `METHOD_REMOVED.md` explains it to users.

use super::prelude::*;

/// The rule.
pub static RULE: Rule = rule!(
    METHOD_REMOVED,
    Break,
    "a method was removed from a service, or renamed"
);

/// Reports an edit if it removes a method. Old clients fail in both directions: they send requests,
/// and read responses.
pub fn check(reading: &Reading<'_>, edit: &Edit) -> Option<ProtobufViolation> {
    let ElementId::Method(..) = edit.removed()? else {
        return None;
    };
    let changes = edit.changes.clone();
    Some(reading.violation(&RULE, edit.node, changes, Some(Impact::Refused), describe))
}

fn describe(context: &mut Context<'_, '_>) -> Description {
    let keep = context.keep_removed("until no client calls it any more");
    Description::new(
        format!("method {} was removed", context.subject()),
        format!("{keep}; a renamed method is a new one"),
    )
    .labels("", context.without() + " now")
    .consequence("old clients get the error UNIMPLEMENTED")
}
