//! The rules about whole files: one file and one page each. Submodules, links and references are `NOT_COMPARED`, as types can be.

pub mod file_skipped;
pub mod settings_changed;

use crate::model::Rule;

/// All rules.
pub static RULES: &[&Rule] = &[&file_skipped::RULE, &settings_changed::RULE];
