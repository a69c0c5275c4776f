//! The rule for messages that moved to a different package.

use crate::model::finding::described::Description;
use crate::model::old_new::OldNew;
use crate::model::options::rule::{Rule, rule};

pub static RULE: Rule = rule!(
    PACKAGE_RENAMED,
    Risk,
    "messages were moved to a different package"
);

/// Describes a move of `types` to a different `scope` (a package or namespace).
pub fn describe_names(types: &str, scope: &str, names: OldNew<&str>) -> Description {
    let OldNew { old, new } = names.map(|name| {
        if name.is_empty() {
            format!("no {scope}")
        } else {
            format!("{scope} `{name}`")
        }
    });
    Description::new(
        format!("{types} were moved from {old} to {new}"),
        format!("keep the {scope} if generated classes or subject names depend on it"),
    )
}
