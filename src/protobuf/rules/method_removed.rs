//! A method was removed from a service, or renamed. `METHOD_REMOVED.md` explains it to users.

use super::prelude::*;

/// The rule.
pub static RULE: ReadRule = ReadRule {
    rule: rule!(
        METHOD_REMOVED,
        Break,
        "a method was removed from a service, or renamed"
    ),
    describe: |change, _, _| {
        let help = "keep it, marked as deprecated, until no client calls it any more; a renamed method is a new one";
        Description::new(format!("method {} was removed", change.subject()), help)
            .labels("", format!("without `{}` now", change.name()))
            .consequence("old clients get the error UNIMPLEMENTED")
    },
    ..ReadRule::DEFAULT
};
