//! The rules for schemas that are rejected without a comparison: one file and one page each.

pub mod registry_rejects;

use crate::model::Rule;
use crate::model::rules::{always_incompatible, schema_reconstruction_failed, unknown_strategy};

/// All rules.
pub static RULES: &[&Rule] = &[
    &registry_rejects::RULE,
    &always_incompatible::RULE,
    &unknown_strategy::RULE,
    &schema_reconstruction_failed::RULE,
];
