//! An option changed, and nothing says what that means.

use crate::model::finding::change::Change;
use crate::model::finding::described::Description;
use crate::model::options::rule::{Rule, rule};

/// The rule.
pub static RULE: Rule = rule!(
    OPTION_CHANGED,
    Warning,
    "an option changed, and its effect is not known"
);

pub const HELP: &str = "find out what it means for the programs that use the schema; \
                    if it hurts none of them, accept the change";

/// Shows both values of an attribute of Avro.
pub fn describe(element: &str, change: &Change) -> Description {
    Description::of_change(element, change, HELP)
}
