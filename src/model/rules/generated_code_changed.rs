//! The rule for changes that affect generated code but not serialized data.

use crate::model::finding::described::Description;
use crate::model::options::rule::{Rule, rule};

pub static RULE: Rule = rule!(
    GENERATED_CODE_CHANGED,
    Api,
    "generated code changes, but data does not"
);

/// Adds the rule's help to a message.
pub fn with_help(message: String) -> Description {
    Description::new(message, "revert the change")
        .or("notify users of the generated code, then accept the change")
}
