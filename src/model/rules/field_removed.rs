//! A field was removed.

use crate::model::finding::described::Description;
use crate::model::options::rule::{Rule, rule};

/// The rule.
pub static RULE: Rule = rule!(FIELD_REMOVED, Removal, "a field was removed");

/// For how long a declaration has to stay.
pub const WHILE_USED: &str = "as long as other programs use it";

/// Says that a field or a symbol of Avro was removed. Avro cannot mark them as deprecated.
pub fn describe(noun: &str, name: &str) -> Description {
    Description::new(
        format!("{noun} `{name}` was removed"),
        format!("keep it {WHILE_USED}"),
    )
}
