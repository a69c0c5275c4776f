//! The strategy rejects every schema. `ALWAYS_INCOMPATIBLE.md` explains it to users.

use crate::model::{Description, Rule, rule};

/// The rule.
pub static RULE: Rule = rule!(
    ALWAYS_INCOMPATIBLE,
    Break,
    "the strategy rejects every schema"
);

/// Puts the rejection into words.
pub fn describe() -> Description {
    let message = "strategy ALWAYS_INCOMPATIBLE rejects the schema without comparing it";
    Description::new(message, "choose another strategy")
}
