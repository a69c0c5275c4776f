//! A field or enum value reuses a name, either removed or taken on another branch, with a different
//! number. In Avro, a field reuses the name of a removed field whose values it cannot read.

use crate::model::options::rule::{Rule, rule};

pub static RULE: Rule = rule!(
    NAME_REUSED,
    Risk,
    "a removed name is reused with a different number or type"
);
