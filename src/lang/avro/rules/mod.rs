//! The Avro rules. Each has one source file and one documentation page.
//!
//! `violation/problems.rs` maps problems to rules.

pub mod avro_default_missing;
pub mod avro_type_not_readable;
pub mod avro_union_not_readable;
pub mod avro_value_not_readable;
pub mod avro_values_affected;
pub(super) mod violation;

use crate::model::Rule;

pub static RULES: &[&Rule] = &[
    &avro_type_not_readable::RULE,
    &avro_union_not_readable::RULE,
    &avro_default_missing::RULE,
    &avro_value_not_readable::RULE,
    &avro_values_affected::RULE,
];
