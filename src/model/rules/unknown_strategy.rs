//! The rule for a strategy that the broker's checker does not recognize.

use crate::model::{Description, Rule, rule};

pub static RULE: Rule = rule!(
    UNKNOWN_STRATEGY,
    Break,
    "the broker's checker does not recognize the strategy"
);

pub fn describe() -> Description {
    let help = "use the strategy that the topic inherits from its namespace or the broker";
    Description::new("UNDEFINED is not a strategy", help)
}
