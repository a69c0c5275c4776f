//! A method was removed or renamed.
//!
//! See `METHOD_REMOVED.md` for the user documentation.

use super::prelude::*;

pub static RULE: Rule = rule!(METHOD_REMOVED, Break, "a method was removed or renamed");

/// Reports a removed method. This applies in both directions, because old clients both send
/// requests and read responses.
pub fn check(reading: &Reading<'_>, edit: &Edit) -> Option<ProtobufViolation> {
    let ElementId::Method(..) = edit.removed()? else {
        return None;
    };
    let changes = edit.changes.clone();
    Some(reading.violation(&RULE, edit.node, changes, Some(Impact::Refused), describe))
}

fn describe(context: &mut Context<'_, '_>) -> Description {
    let keep = context.restore_removed("until no client calls it");
    Description::new(format!("method {} was removed", context.subject()), keep)
        .labels("", context.without() + " now")
        .consequence("old clients get an UNIMPLEMENTED error")
}
