//! Stored data is not a valid schema. `SCHEMA_RECONSTRUCTION_FAILED.md` explains it to users.

use crate::model::{Description, Rule, Version, rule};

/// The rule.
pub static RULE: Rule = rule!(SCHEMA_RECONSTRUCTION_FAILED, Undecided, "stored data is not a valid schema");

/// Says why a version cannot be read.
pub fn describe(version: &Version, why: &str) -> Description {
    let help = "correct the schema, or generate it again; if it is an older version, use a strategy without `_TRANSITIVE`";
    Description::new(format!("`{}` is not a valid schema: {why}", version.name()), help)
}
