//! The rules for schemas that are rejected without a comparison: one file and one page each.

pub mod always_incompatible;
pub mod registry_rejects;
pub mod schema_reconstruction_failed;
pub mod unknown_strategy;

use crate::model::Rule;

/// All rules.
pub static RULES: &[&Rule] = &[
    &registry_rejects::RULE,
    &always_incompatible::RULE,
    &unknown_strategy::RULE,
    &schema_reconstruction_failed::RULE,
];
