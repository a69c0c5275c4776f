//! A change is known to hurt nobody.

use crate::model::finding::change::Change;
use crate::model::finding::described::Description;
use crate::model::options::rule::{Rule, rule};

/// The rule.
pub static RULE: Rule = rule!(EDITED, Info, "something changed that hurts nobody");

/// Says what changed about an element.
pub fn describe(element: &str, change: &Change) -> Description {
    Description::of_change(element, change, "")
}
