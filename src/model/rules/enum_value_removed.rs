//! The rule for removed enum values.

use crate::model::options::rule::{Rule, rule};

pub static RULE: Rule = rule!(ENUM_VALUE_REMOVED, Removal, "an enum value was removed");
