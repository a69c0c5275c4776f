//! The rule for stored data that is not a valid schema.

use crate::model::{Description, Rule, Version, rule};

pub static RULE: Rule = rule!(
    SCHEMA_RECONSTRUCTION_FAILED,
    Undecided,
    "stored data is not a valid schema"
);

/// Describes why a version cannot be read.
pub fn describe(version: &Version, why: &str) -> Description {
    let message = format!("`{}` is not a valid schema: {why}", version.name());
    Description::new(message, "fix or regenerate the schema")
}
