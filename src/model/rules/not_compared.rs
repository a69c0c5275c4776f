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

/// Reports a new file that may be a later version of another one, with the three ways to settle that.
pub fn unclear_layout(element: impl Into<String>, message: String) -> FileViolation {
    let description = Description::new(
        message,
        "if it is no later version, or the break is intended, accept this",
    )
    .or("if you keep versions in files, declare them in protoward.toml, as in `histories = [\"topics/*/{version}.avsc\"]`")
    .or("if no other file is ever a later version, set `guess-histories = false` there");
    FileViolation::file_level(&RULE, element, description).caused_by(Cause::AmbiguousLayout)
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
