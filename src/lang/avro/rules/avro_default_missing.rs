//! An Avro field is missing from the data and has no default.
//!
//! See `AVRO_DEFAULT_MISSING.md` for the user documentation.

use crate::lang::avro::compare::diff::AvroFieldRename;
use crate::lang::avro::readability::{Problem, ProblemKind};
use crate::model::{Description, Direction, OldNew, Rule, rule};

pub static RULE: Rule = rule!(
    AVRO_DEFAULT_MISSING,
    Break,
    "an Avro field is missing from the data and has no default"
);

/// Describes a reader-only field with no valid default.
///
/// The field was added if the reader is the new version, and removed otherwise.
pub(in crate::lang::avro) fn describe(problem: &Problem) -> Description {
    let element = &problem.element;
    match (problem.direction, problem.kind) {
        (Direction::Backward, ProblemKind::InvalidDefault) => Description::new(
            format!("the default of the new field `{element}` does not match its type"),
            format!("use a `default` of type {}", problem.change.texts().new),
        )
        .or("make the type a union that starts with `null`, and default it to an unquoted `null`")
        .labels("", "new field"),
        (Direction::Backward, _) => Description::new(
            format!("new field `{element}` has no default"),
            "make the type a union that starts with `null`, and default it to `null`",
        )
        .labels("", "new field without a default"),
        (Direction::Forward, _) => Description::new(
            format!("field `{element}` was removed, but old readers have no valid default for it"),
            "keep the field until all readers have a `default` for it",
        )
        .labels("no valid default", ""),
    }
}

/// Describes a field without a default that has, or seems to have, another name in the data.
pub(in crate::lang::avro) fn describe_renamed(
    problem: &Problem,
    rename: &AvroFieldRename,
) -> Description {
    let (element, OldNew { old, new }) = (&problem.element, &rename.names);
    let verb = if rename.has_alias() {
        "renamed"
    } else {
        "removed or renamed"
    };
    let (message, text) = match problem.direction {
        Direction::Backward => (
            format!("new field `{element}` has no default, and may replace `{old}`"),
            format!("new field that has no default, and may replace `{old}`"),
        ),
        Direction::Forward => {
            let text = format!("{verb} to `{new}`, but old readers have no valid default for it");
            (format!("field `{element}` was {text}"), text)
        }
    };
    Description {
        message,
        ..describe(problem).in_changelog(text)
    }
}
