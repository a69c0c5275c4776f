//! An Avro value is not read as it was written.
//!
//! `AVRO_VALUE_NOT_READABLE.md` explains it to users.

use crate::lang::avro::resolve::{Problem, ProblemKind};
use crate::model::{Description, Direction, OldNew, Rule, rule};

/// The rule.
pub static RULE: Rule = rule!(
    AVRO_VALUE_NOT_READABLE,
    Loss,
    "an Avro value is not read as it was written"
);

/// Describes a change that Avro's own check accepts, although readers fail on values or misread
/// them.
///
/// What the reader lacks was removed if the new version reads, and added if the old one does.
pub(in crate::lang::avro) fn describe(problem: &Problem) -> Description {
    let element = &problem.element;
    let OldNew { old, new } = problem.change.texts();
    match (problem.kind, problem.direction) {
        (ProblemKind::UnknownSymbol, Direction::Backward) => Description::new(
            format!("symbol `{element}` was removed, so new readers fail on old data"),
            "keep the symbol as long as old data contains it",
        ),
        (ProblemKind::UnknownSymbol, Direction::Forward) => Description::new(
            format!("symbol `{element}` was added, and old readers fail on it"),
            "leave the symbol out until all readers have a `default` for the enum",
        ),
        (ProblemKind::ConfusedMember, Direction::Backward) => Description::new(
            format!("`{old}` was removed from a union, so it is read as `{new}`"),
            "keep it as long as old data contains it; \
             only new readers follow the `aliases` of a renamed record",
        ),
        (ProblemKind::ConfusedMember, Direction::Forward) => Description::new(
            format!("`{new}` was added to a union, and old readers read it as `{old}`"),
            "keep the union, and add a new field with a default",
        ),
        (ProblemKind::AliasedField, _) => Description::new(
            format!("field `{old}` was renamed to `{element}`, so its values are lost"),
            "",
        ),
        (ProblemKind::RenamedRecord, _) => Description::new(
            format!("record `{old}` was renamed to `{new}`"),
            "keep the name: only new readers follow `aliases`, which need the old namespace",
        ),
        (ProblemKind::UnusableDefault, Direction::Backward) => Description::new(
            format!(
                "the default of the new field `{element}` does not fit its type, \
                 or the first member of its union"
            ),
            "correct the `default` (`null` has no quotes), or put its type first: `[\"null\", …]`",
        ),
        (ProblemKind::UnusableDefault, Direction::Forward) => Description::new(
            format!(
                "field `{element}` was removed, but common libraries cannot use its old default"
            ),
            "keep the field until all readers have a default that fits the first member \
             of its union",
        ),
        // What remains is another scale or unit.
        _ => Description::new(
            format!("`{element}` changed from {old} to {new}"),
            "keep the type, and add a new field with a default: \
             readers apply their own scale or unit",
        ),
    }
}
