//! An option changed, and nothing says what that means. `OPTION_CHANGED.md` explains it to users.

use crate::model::{Change, Description, Rule, rule};

/// The rule.
pub static RULE: Rule = rule!(
    OPTION_CHANGED,
    Warning,
    "an option changed, and its effect is not known"
);

/// Shows both values of an option of Protobuf, or of an attribute of Avro.
pub fn describe(element: &str, change: &Change) -> Description {
    let help = "find out what it means for the programs that use the schema; \
                if it hurts none of them, accept the change";
    Description::of_change(element, change, help)
}
