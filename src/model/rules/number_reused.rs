//! The rule for a new field or enum value whose number was used before or is in use on a different
//! branch.

use crate::model::options::rule::{Rule, rule};

pub static RULE: Rule = rule!(
    NUMBER_REUSED,
    Risk | Loss,
    "a new field or enum value reuses a removed number"
);
