//! The rule for added declarations.

use crate::model::finding::described::Description;
use crate::model::options::rule::{Rule, rule};

pub static RULE: Rule = rule!(ADDED, Info, "a declaration was added");

/// Describes an added declaration.
pub fn describe(noun: &str, name: &str) -> Description {
    Description::new(format!("{noun} `{name}` was added"), "")
}

/// Describes another declaration of a name that the old version already has.
pub fn describe_copy(noun: &str, name: &str, file: &str) -> Description {
    Description::new(
        format!("{noun} `{name}` is now also declared in `{file}`"),
        "",
    )
}
