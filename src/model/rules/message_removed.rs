//! A message was removed or renamed.

use crate::model::finding::described::Description;
use crate::model::options::rule::{Rule, rule};

/// The rule.
pub static RULE: Rule = rule!(MESSAGE_REMOVED, Risk, "a message was removed");

/// Says that a message or an Avro schema was removed.
pub fn describe_removed(noun: &str, name: &str) -> Description {
    Description::new(
        format!("{noun} `{name}` was removed"),
        "keep it as long as stored data or other programs use it",
    )
}
