//! The rules for Avro, with one file and one page each.
//!
//! `claim/problems.rs` says which problem belongs to which of them.

pub mod avro_default_missing;
pub mod avro_type_not_readable;
pub mod avro_union_not_readable;
pub mod avro_value_not_readable;
pub mod avro_values_affected;

use crate::model::Rule;

/// All rules for Avro.
pub static RULES: &[&Rule] = &[
    &avro_type_not_readable::RULE,
    &avro_union_not_readable::RULE,
    &avro_default_missing::RULE,
    &avro_value_not_readable::RULE,
    &avro_values_affected::RULE,
];
