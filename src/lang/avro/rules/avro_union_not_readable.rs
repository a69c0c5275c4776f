//! Readers do not accept all members of an Avro union.
//!
//! See `AVRO_UNION_NOT_READABLE.md` for the user documentation.

use super::avro_type_not_readable::RESTORE_FIELD;
use crate::lang::avro::readability::Problem;
use crate::model::{Description, OldNew, Rule, rule};

pub static RULE: Rule = rule!(
    AVRO_UNION_NOT_READABLE,
    Break,
    "readers do not accept all members of an Avro union"
);

/// Describes a writer union with a member that the reader cannot read.
pub(in crate::lang::avro) fn describe(problem: &Problem) -> Description {
    let element = &problem.element;
    let OldNew { old, new } = problem.change.texts();

    let message = match &problem.change.union_summary {
        Some(members) if problem.is_top_level() => format!("the schema's union {members}"),
        None if problem.is_top_level() => format!("the schema changed from {old} to {new}"),
        Some(members) => format!("the union `{element}` {members}"),
        None => format!("`{element}` changed from {old} to {new}"),
    };
    Description::new(message, RESTORE_FIELD).label_values(problem.change.texts())
}
