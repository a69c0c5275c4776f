//! A new field or enum value has the number of a removed one, or of one on another branch.

use crate::model::options::rule::{Rule, rule};

/// The rule.
pub static RULE: Rule = rule!(
    NUMBER_REUSED,
    Risk,
    "a new field or enum value has the number of a removed one"
);
