//! The rule for changed options whose effect is unknown.

use crate::model::finding::change::Change;
use crate::model::finding::described::Description;
use crate::model::options::rule::{Rule, rule};

pub static RULE: Rule = rule!(
    OPTION_CHANGED,
    Warning,
    "an option changed, and its effect is unknown"
);

pub const HELP: &str = "check the effect on programs that use the schema, \
                        and accept the change if it is safe";

/// Describes a changed Avro attribute, including both values.
pub fn describe(element: &str, change: &Change) -> Description {
    Description::of_change(element, change, HELP)
}
