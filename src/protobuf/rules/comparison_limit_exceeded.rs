//! A comparison takes too much work. `COMPARISON_LIMIT_EXCEEDED.md` explains it to users.

use super::prelude::*;

/// The rule.
pub static RULE: ReadRule = ReadRule {
    rule: rule!(
        COMPARISON_LIMIT_EXCEEDED,
        Undecided,
        "a comparison takes too much work"
    ),

    ..ReadRule::DEFAULT
};

/// Says where the work ran out.
pub fn describe(element: &str) -> Description {
    let help = "use a root that reaches fewer types and fields, or check one directory at a time";
    Description::new(
        format!("the comparison exceeds the work limit at `{element}`"),
        help,
    )
}
