//! An Avro value is not read as it was written.
//!
//! See `AVRO_VALUE_NOT_READABLE.md` for the user documentation.

use super::avro_type_not_readable::RESTORE_FIELD;
use crate::lang::avro::readability::{Problem, ProblemKind};
use crate::model::{Description, Direction, OldNew, Rule, rule};

pub static RULE: Rule = rule!(
    AVRO_VALUE_NOT_READABLE,
    Loss,
    "an Avro value is not read as it was written"
);

/// Describes a change that passes Avro's own check but causes readers to reject or misread values.
///
/// An element missing from the reader was removed if the reader is the new version, and added
/// otherwise.
pub(in crate::lang::avro) fn describe(problem: &Problem) -> Description {
    let element = &problem.element;
    let OldNew { old, new } = problem.change.texts();
    let read_as = problem.read_as.as_deref().unwrap_or_default();
    match (problem.kind, problem.direction) {
        (ProblemKind::UnknownSymbol, Direction::Backward) => Description::new(
            format!("symbol `{element}` was removed, so new readers fail on old data"),
            "keep the symbol as long as old data contains it",
        ),
        (ProblemKind::UnknownSymbol, Direction::Forward) => Description::new(
            format!("symbol `{element}` was added, and old readers fail on it"),
            "do not add the symbol until all readers have a neutral `default` for the enum, \
             such as `UNKNOWN`",
        ),
        (ProblemKind::ConfusedMember, Direction::Backward) => Description::new(
            format!("`{old}` was removed from a union, so it is read as `{read_as}`"),
            format!("restore `{old}`, and keep it in the union as long as old data contains it"),
        ),
        (ProblemKind::ConfusedMember, Direction::Forward) => Description::new(
            format!("`{new}` was added to a union, and old readers read it as `{read_as}`"),
            "keep the union and add a new field with a default",
        )
        .mentioning(vec![read_as.to_owned()]),
        (ProblemKind::AliasedField, _) => Description::new(
            format!("field `{old}` was renamed to `{element}`, so its values are lost"),
            "",
        )
        .in_changelog(format!(
            "renamed from `{old}`, so readers that do not apply the alias lose its values"
        )),
        (ProblemKind::RenamedRecord, _) => Description::new(
            format!("record `{old}` was renamed to `{new}`"),
            format!("restore the name `{old}`"),
        )
        .or(format!(
            "if the meaning changed, keep `{old}`, and use `{new}` in a new schema, \
             or in a new field with a default"
        )),
        (ProblemKind::UnusableDefault, Direction::Backward) => Description::new(
            format!(
                "the default of the new field `{element}` does not match its type \
                 (in a union, the first member)"
            ),
            "use a `default` of that type (`null` must be unquoted)",
        ),
        (ProblemKind::UnusableDefault, Direction::Forward) => Description::new(
            format!(
                "field `{element}` was removed, but common libraries cannot use its old default"
            ),
            "keep the field until all readers have a default that matches its type \
             (in a union, the first member)",
        ),
        // The only remaining case is a changed scale or unit.
        _ => Description::new(
            format!("`{element}` changed from {old} to {new}"),
            RESTORE_FIELD,
        ),
    }
}
