//! A comparison takes too much work.
//!
//! `COMPARISON_LIMIT_EXCEEDED.md` explains it to users.

use super::prelude::*;

/// The rule.
pub static RULE: Rule = rule!(
    COMPARISON_LIMIT_EXCEEDED,
    Undecided,
    "a comparison takes too much work"
);

/// Claims that the work ran out at an element.
pub fn claim(reading: &Reading<'_>, element: String) -> ProtobufClaim {
    let claim = reading.claim(&RULE, Site::default(), Vec::new(), None, |context| {
        describe(context.element)
    });
    claim.named(element)
}

/// Says where the work ran out.
pub fn describe(element: &str) -> Description {
    Description::new(
        format!("the comparison exceeds the work limit at `{element}`"),
        "use a root that reaches fewer types and fields, or check one directory at a time",
    )
}
