//! Documents stay valid, but readers no longer find a value.
//!
//! See `JSON_SCHEMA_VALUES_AFFECTED.md` for the user documentation.

use crate::model::{Description, Rule, rule};

pub static RULE: Rule = rule!(
    JSON_SCHEMA_VALUES_AFFECTED,
    Risk | Loss,
    "a property of a JSON Schema seems renamed, so readers lose its value"
);

/// Describes the property `element`, which seems to have had the name `old`.
pub(in crate::lang::json_schema) fn describe(element: &str, old: &str) -> Description {
    let consequence = "if it was renamed, its values are lost";
    Description::new(
        format!("property `{old}` was replaced by `{element}`: {consequence}"),
        format!("keep `{old}`, and have writers set both until all readers use the new name"),
    )
    .or("if the two properties are unrelated, accept the change")
    .in_changelog(format!("replaces `{old}`: {consequence}"))
}
