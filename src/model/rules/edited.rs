//! The rule for changes that are known to be harmless.

use crate::model::finding::change::{Change, Property};
use crate::model::finding::described::Description;
use crate::model::options::rule::{Rule, rule};

pub static RULE: Rule = rule!(EDITED, Info, "a declaration changed in a harmless way");

pub fn describe(element: &str, change: &Change) -> Description {
    if let (Property::Name, Some(names)) = (&change.property, change.values.clone().both()) {
        return Description::new(format!("`{}` was renamed to `{element}`", names.old), "")
            .in_changelog(format!("renamed from `{}`", names.old));
    }
    Description::of_change(element, change, "")
}
