//! The broker's checker does not know the strategy. `UNKNOWN_STRATEGY.md` explains it to users.

use crate::model::{Description, Rule, rule};

/// The rule.
pub static RULE: Rule = rule!(
    UNKNOWN_STRATEGY,
    Break,
    "the broker's checker does not know the strategy"
);

/// Puts the rejection into words.
pub fn describe() -> Description {
    let help = "use the strategy that the topic inherits from its namespace or the broker";
    Description::new("UNDEFINED is not a strategy", help)
}
