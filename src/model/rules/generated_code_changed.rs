//! The rule for changes that affect generated code.

use crate::model::finding::described::Description;
use crate::model::options::rule::{Rule, rule};

pub static RULE: Rule = rule!(GENERATED_CODE_CHANGED, Api, "generated code may change");

/// Returns a description with this message and the rule's help.
pub fn description(message: String) -> Description {
    Description::new(message, "revert the change")
        .or("notify users of the generated code, then accept the change")
}
