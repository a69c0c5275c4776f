//! A comparison takes too much work.

use crate::model::finding::described::Description;
use crate::model::options::rule::{Rule, rule};

/// The rule.
pub static RULE: Rule = rule!(
    COMPARISON_LIMIT_EXCEEDED,
    Undecided,
    "a comparison takes too much work"
);

/// Says where the work ran out.
pub fn describe(element: &str) -> Description {
    Description::new(
        format!("the comparison exceeds the work limit at `{element}`"),
        "use a root that reaches fewer types and fields, or check one directory at a time",
    )
}
