//! The rule for a strategy that rejects every schema.

use crate::model::{Description, Rule, rule};

pub static RULE: Rule = rule!(
    ALWAYS_INCOMPATIBLE,
    Break,
    "the strategy rejects every schema"
);

pub fn describe() -> Description {
    let message = "strategy ALWAYS_INCOMPATIBLE rejects the schema without comparing it";
    Description::new(message, "choose a different strategy")
}
