//! An enum value was removed. `ENUM_VALUE_REMOVED.md` explains it to users.

use super::field_removed::removed_members;
use super::prelude::*;

/// The rule.
pub static RULE: DiffRule = DiffRule {
    rule: rule!(ENUM_VALUE_REMOVED, Api, "an enum value was removed"),
    find: |diff| removed_members(diff, true),
};
