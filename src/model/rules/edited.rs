//! The rule for changes that are known to be harmless.

use crate::model::finding::change::Change;
use crate::model::finding::described::Description;
use crate::model::options::rule::{Rule, rule};

pub static RULE: Rule = rule!(EDITED, Info, "a declaration changed in a harmless way");

pub fn describe(element: &str, change: &Change) -> Description {
    Description::of_change(element, change, "")
}
