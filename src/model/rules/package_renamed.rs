//! Messages are in a package with a different name.

use crate::model::finding::described::Description;
use crate::model::old_new::OldNew;
use crate::model::options::rule::{Rule, rule};

/// The rule.
pub static RULE: Rule = rule!(
    PACKAGE_RENAMED,
    Risk,
    "messages are in a package with a different name"
);

/// Says that `types` were moved to another `scope`: a package or a namespace.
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
        format!("keep the {scope} if generated classes or the names of subjects depend on it"),
    )
}
