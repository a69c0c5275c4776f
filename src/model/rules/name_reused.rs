//! A field or enum value has the name of a removed one, or of one on another branch, but a
//! different number.

use crate::model::options::rule::{Rule, rule};

/// The rule.
pub static RULE: Rule = rule!(
    NAME_REUSED,
    Risk,
    "a removed name is back, with another number"
);
