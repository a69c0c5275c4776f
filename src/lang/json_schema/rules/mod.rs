//! The rules for JSON Schema. Each has one source file and one documentation page.

pub mod json_schema_value_rejected;
pub mod json_schema_values_affected;

use crate::model::Rule;

pub static RULES: &[&Rule] = &[
    &json_schema_value_rejected::RULE,
    &json_schema_values_affected::RULE,
];
