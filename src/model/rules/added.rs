//! A declaration was added.

use crate::model::finding::described::Description;
use crate::model::options::rule::{Rule, rule};

/// The rule.
pub static RULE: Rule = rule!(ADDED, Info, "a declaration was added");

/// Says that a declaration was added.
pub fn describe(noun: &str, name: &str) -> Description {
    Description::new(format!("{noun} `{name}` was added"), "")
}
