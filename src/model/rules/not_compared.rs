//! The rule for changes that cannot be compared, such as an updated submodule.

use crate::model::finding::described::Description;
use crate::model::finding::file_level::FileViolation;
use crate::model::options::rule::{Rule, rule};
use crate::model::{Cause, Incomplete, IncompleteCause};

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

/// Describes a type whose new members may reuse the numbers or names of a past that is `missing`. `rule` would
/// report that.
pub fn describe_hidden_past(element: &str, missing: &Incomplete, rule: &Rule) -> Description {
    let problem = format!("has new members, but {}", missing.message());
    let setting = format!(
        "`{} = \"warning\"` under `[rules]` in protoward.toml",
        rule.id
    );
    let mut help = missing.help();
    if missing.why == IncompleteCause::SearchLimit {
        help = format!("{help}, and then accept `{element}` by name");
    }
    Description::new(format!("`{element}` {problem}"), help)
        .in_changelog(problem)
        .or(format!("if old data does not matter, set {setting}"))
}

/// Returns the cause for [`describe_hidden_past`], which tells a script whether fetching would help.
pub fn cause_of_hidden_past(missing: &Incomplete) -> Cause {
    match missing.why {
        IncompleteCause::SearchLimit => Cause::Limit,
        _ => Cause::MissingHistory,
    }
}
