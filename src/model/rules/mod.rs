//! Rules that are not specific to one language or registry. Each has a source file and a
//! documentation page.

pub mod not_compared;
pub mod added;
pub mod always_incompatible;
pub mod comparison_limit_exceeded;
pub mod copy_conflict;
pub mod edited;
pub mod enum_value_removed;
pub mod field_removed;
pub mod file_skipped;
pub mod generated_code_changed;
pub mod history_rewritten;
pub mod message_removed;
pub mod name_reused;
pub mod number_reused;
pub mod option_changed;
pub mod package_renamed;
pub mod schema_reconstruction_failed;
pub mod settings_changed;
pub mod unknown_strategy;

use super::options::rule::Rule;

/// The file-level rules. The other rules in this module are listed by the languages and registries
/// that use them.
pub static FILE_RULES: &[&Rule] = &[
    &copy_conflict::RULE,
    &history_rewritten::RULE,
    &file_skipped::RULE,
    &settings_changed::RULE,
];
