//! The rules about whole files. Each has one source file and one page for users.
//!
//! Submodules, links and references that cannot be followed have no rule here. They are
//! `NOT_COMPARED`, as types can be.

pub mod file_skipped;
pub mod settings_changed;

use crate::model::Rule;

/// All rules about whole files.
pub static RULES: &[&Rule] = &[&file_skipped::RULE, &settings_changed::RULE];
