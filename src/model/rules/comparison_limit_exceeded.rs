//! The rule for comparisons that exceed the work limit.

use crate::model::finding::described::Description;
use crate::model::options::rule::{Rule, rule};

pub static RULE: Rule = rule!(
    COMPARISON_LIMIT_EXCEEDED,
    Undecided,
    "a comparison exceeds the work limit"
);

/// Describes a comparison that reached the work limit at `element`.
pub fn describe(element: &str) -> Description {
    Description::new(
        format!("the comparison exceeds the work limit at `{element}`"),
        "compare fewer types at a time, for example one directory",
    )
}
