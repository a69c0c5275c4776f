//! The rule for removed or renamed messages.

use crate::model::finding::described::Description;
use crate::model::options::rule::{Rule, rule};

pub static RULE: Rule = rule!(MESSAGE_REMOVED, Risk, "a message was removed");

/// Describes a removed message or Avro schema.
pub fn describe_removed(noun: &str, name: &str) -> Description {
    Description::new(
        format!("{noun} `{name}` was removed"),
        "keep it as long as stored data or other programs use it",
    )
}
