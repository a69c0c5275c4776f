//! Readers do not accept all members of an Avro union. `AVRO_UNION_NOT_READABLE.md` explains it to users.

use crate::avro::resolve::Problem;
use crate::model::{Description, Direction, Rule, rule};

/// The rule.
pub static RULE: Rule = rule!(
    AVRO_UNION_NOT_READABLE,
    Break,
    "readers do not accept all members of an Avro union"
);

pub(super) fn describe(
    Problem {
        element,
        values,
        direction,
        ..
    }: &Problem,
) -> Description {
    let help = match direction {
        Direction::Backward => "keep all members of the union; a renamed type needs `aliases`",
        Direction::Forward => "keep the type, and add a new field with a default",
    };
    Description::new(
        format!("`{element}` changed from {} to {}", values.old, values.new),
        help,
    )
    .label_values(values.as_ref())
}
