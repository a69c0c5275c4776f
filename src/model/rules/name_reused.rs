//! A field or enum value has the name of a removed one, or of one on another branch, but a
//! different number. In Avro, a field cannot read the values of a removed one with its name.

use crate::model::options::rule::{Rule, rule};

/// The rule.
pub static RULE: Rule = rule!(
    NAME_REUSED,
    Risk,
    "a removed name is back, with another number or type"
);
