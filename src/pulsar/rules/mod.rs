//! The rules for schemas that are rejected without a comparison: one file and one page each.

use crate::model::{Rule, rules};

rules! {
    /// All rules.
    RULES: Rule = registry_rejects, always_incompatible, unknown_strategy, schema_reconstruction_failed,
}
