//! The rule for changes that cannot be compared, such as an updated submodule.

use crate::model::finding::described::Description;
use crate::model::finding::file_level::FileViolation;
use crate::model::options::rule::{Rule, rule};
use crate::model::{Cause, Incomplete};

pub static RULE: Rule = rule!(
    NOT_COMPARED,
    Undecided,
    "something changed, but cannot be compared"
);

/// Reports a change outside any declaration, such as an updated submodule.
pub fn change(
    cause: Cause,
    element: impl Into<String>,
    message: String,
    help: impl Into<String>,
) -> FileViolation {
    FileViolation::file_level(&RULE, element, Description::new(message, help)).caused_by(cause)
}

/// Describes a type whose new members may reuse the numbers or names of a past that the clone lacks. `rule` would
/// report that.
pub fn describe_hidden_past(element: &str, missing: &Incomplete, rule: &Rule) -> Description {
    let problem = format!("has new members, but {}", missing.message());
    let setting = format!(
        "`{} = \"warning\"` under `[rules]` in protoward.toml",
        rule.id
    );
    Description::new(format!("`{element}` {problem}"), missing.help())
        .in_changelog(problem)
        .or(format!("if old data does not matter, set {setting}"))
}
