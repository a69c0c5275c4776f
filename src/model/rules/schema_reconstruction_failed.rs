//! Stored data is not a valid schema. `SCHEMA_RECONSTRUCTION_FAILED.md` explains it to users.

use crate::model::{Description, Rule, Version, rule};

/// The rule.
pub static RULE: Rule = rule!(
    SCHEMA_RECONSTRUCTION_FAILED,
    Undecided,
    "stored data is not a valid schema"
);

/// Says that a version cannot be read, and why.
pub fn describe(version: &Version, why: &str) -> Description {
    let message = format!("`{}` is not a valid schema: {why}", version.name());
    Description::new(message, "correct the schema, or generate it again")
}
