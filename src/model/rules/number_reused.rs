//! A new field or enum value reuses a number that was removed or is taken on another branch.

use crate::model::options::rule::{Rule, rule};

pub static RULE: Rule = rule!(
    NUMBER_REUSED,
    Risk,
    "a new field or enum value reuses a removed number"
);
