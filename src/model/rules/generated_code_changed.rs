//! The rule for changes that affect generated code but not serialized data.

use crate::model::options::rule::{Rule, rule};

pub static RULE: Rule = rule!(
    GENERATED_CODE_CHANGED,
    Api,
    "generated code changes, but data does not"
);
