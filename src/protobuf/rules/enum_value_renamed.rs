//! An enum value has a new name, and perhaps a new meaning. `ENUM_VALUE_RENAMED.md` explains it to users.

use super::prelude::*;

/// The rule.
pub static RULE: DiffRule = DiffRule {
    rule: rule!(
        ENUM_VALUE_RENAMED,
        Risk,
        "an enum value has a new name, and perhaps a new meaning"
    ),
    find: |diff| super::field_renamed::renamed_members(diff, true),
};
