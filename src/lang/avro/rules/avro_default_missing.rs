//! An Avro field is missing from the data, and has no default.
//!
//! `AVRO_DEFAULT_MISSING.md` explains it to users.

use crate::lang::avro::resolve::{Problem, ProblemKind};
use crate::model::{Description, Direction, Rule, rule};

/// The rule.
pub static RULE: Rule = rule!(
    AVRO_DEFAULT_MISSING,
    Break,
    "an Avro field is missing from the data, and has no default"
);

/// Describes a field that only the reader has, and for which it has no valid default.
///
/// If the new version reads, the field was added. If the old one reads, it was removed.
pub(in crate::lang::avro) fn describe(problem: &Problem) -> Description {
    let element = &problem.element;
    match (problem.direction, problem.kind) {
        (Direction::Backward, ProblemKind::InvalidDefault) => Description::new(
            format!("the default of the new field `{element}` does not fit its type"),
            "correct the `default`; `null` has no quotes, and needs a union with `\"null\"`",
        )
        .labels("", "new field"),
        (Direction::Backward, _) => describe_new_field(
            element,
            "make the type a union that starts with `null`, and add the default `null`",
        ),
        (Direction::Forward, _) => Description::new(
            format!("field `{element}` was removed, but old readers have no valid default for it"),
            "keep the field as long as readers without a `default` exist",
        )
        .labels("no valid default", ""),
    }
}

/// Describes a new field without a default. The best `help` depends on its type.
pub(in crate::lang::avro) fn describe_new_field(element: &str, help: &str) -> Description {
    Description::new(format!("new field `{element}` has no default"), help)
        .labels("", "new field without a default")
}
