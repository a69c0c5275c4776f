//! Readers do not accept all members of an Avro union.
//!
//! `AVRO_UNION_NOT_READABLE.md` explains it to users.

use crate::lang::avro::resolve::Problem;
use crate::model::{Description, Direction, OldNew, Rule, rule};

/// The rule.
pub static RULE: Rule = rule!(
    AVRO_UNION_NOT_READABLE,
    Break,
    "readers do not accept all members of an Avro union"
);

/// Describes a union of the writer with a member that the reader cannot read.
pub(in crate::lang::avro) fn describe(problem: &Problem) -> Description {
    let element = &problem.element;
    let OldNew { old, new } = problem.change.texts();

    let message = format!("`{element}` changed from {old} to {new}");
    let help = match problem.direction {
        Direction::Backward => {
            "keep the type, and add a new field with a default; \
             only new readers follow the `aliases` of a renamed type"
        }
        Direction::Forward => "keep the type, and add a new field with a default",
    };
    Description::new(message, help).label_values(problem.change.texts())
}
