//! Rules for schemas rejected without a comparison. Each rule has one source file and one
//! documentation page.

pub mod registry_rejects;

use crate::model::Rule;
use crate::model::rules::{always_incompatible, schema_reconstruction_failed, unknown_strategy};

pub static RULES: &[&Rule] = &[
    &registry_rejects::RULE,
    &always_incompatible::RULE,
    &unknown_strategy::RULE,
    &schema_reconstruction_failed::RULE,
];
