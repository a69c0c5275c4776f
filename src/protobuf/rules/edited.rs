//! A change is known to hurt nobody. `EDITED.md` explains it to users.

use crate::model::{Change, Description, Rule, rule};

/// The rule.
pub static RULE: Rule = rule!(EDITED, Info, "something changed that hurts nobody");

/// Says what changed about an element.
pub fn describe(element: &str, change: &Change) -> Description {
    Description::of_change(element, change, "")
}
