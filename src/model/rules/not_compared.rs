//! The rule for changes that cannot be compared, such as an updated submodule.

use crate::model::Cause;
use crate::model::finding::described::Description;
use crate::model::finding::file_level::FileViolation;
use crate::model::options::rule::{Rule, rule};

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
