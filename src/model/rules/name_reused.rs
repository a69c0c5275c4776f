//! The rule for a field or enum value that reuses a name with a different number. The name was
//! either removed earlier or is in use on a different branch.
//!
//! In Avro, the rule reports a field that reuses the name of a removed field whose values it cannot
//! read.

use crate::model::options::rule::{Rule, rule};

pub static RULE: Rule = rule!(
    NAME_REUSED,
    Risk | Loss,
    "a removed name is reused with a different number or type"
);
