//! The rules about whole files: one file and one page each. Submodules, links and references are `NOT_COMPARED`, as types can be.

use crate::model::{Rule, rules};

rules! {
    /// All rules.
    RULES: Rule = file_skipped, settings_changed,
}
