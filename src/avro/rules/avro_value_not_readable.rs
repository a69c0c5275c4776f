//! An Avro value is not read as it was written. `AVRO_VALUE_NOT_READABLE.md` explains it to users.

use crate::avro::resolve::{Kind, Problem};
use crate::model::{Description, Direction, OldNew, Rule, rule};

/// The rule.
pub static RULE: Rule = rule!(
    AVRO_VALUE_NOT_READABLE,
    Loss,
    "an Avro value is not read as it was written"
);

pub(super) fn describe(
    Problem {
        kind,
        element,
        values,
        direction,
        ..
    }: &Problem,
) -> Description {
    let OldNew { old, new } = values;
    match (kind, direction) {
        (Kind::UnknownSymbol, Direction::Backward) => Description::new(
            format!("symbol `{element}` was removed, so new readers fail on old data"),
            "keep the symbol as long as old data contains it",
        ),
        (Kind::UnknownSymbol, Direction::Forward) => Description::new(
            format!("symbol `{element}` was added, and old readers fail on it"),
            "give the enum a `default` in an earlier version",
        ),
        (Kind::ConfusedMember, Direction::Backward) => Description::new(
            format!("`{old}` was removed from a union, so it is read as `{new}`"),
            "keep it as long as old data contains it; a renamed record needs `aliases`",
        ),
        (Kind::ConfusedMember, Direction::Forward) => Description::new(
            format!("`{new}` was added to a union, and old readers read it as `{old}`"),
            "keep the union, and add a new field with a default",
        ),
        (Kind::RenamedRecord, _) => Description::new(
            format!("record `{old}` was renamed to `{new}`"),
            "keep the name: only new readers follow `aliases`, which need the old namespace",
        ),
        (Kind::UnusableDefault, Direction::Backward) => Description::new(
            format!(
                "the default of the new field `{element}` does not fit its type, or the first member of its union"
            ),
            "correct the `default`, or put its type first: `[\"null\", …]`",
        ),
        (Kind::UnusableDefault, Direction::Forward) => Description::new(
            format!(
                "field `{element}` was removed, but common libraries cannot use its old default"
            ),
            "keep the field until all readers have a default that fits the first member of its union",
        ),
        _ => Description::new(
            format!("`{element}` changed from {old} to {new}"),
            "keep the type, and add a new field with a default: readers apply their own scale or unit",
        ),
    }
}
