//! The rule for removed fields.

use crate::model::finding::described::Description;
use crate::model::options::rule::{Rule, rule};

pub static RULE: Rule = rule!(FIELD_REMOVED, Removal, "a field was removed");

/// Help text fragment stating how long to keep a declaration.
pub const WHILE_USED: &str = "as long as other programs use it";

/// Describes a removed Avro field or symbol. Avro has no way to deprecate them instead.
pub fn describe(noun: &str, name: &str) -> Description {
    Description::new(
        format!("{noun} `{name}` was removed"),
        format!("keep it {WHILE_USED}"),
    )
}
