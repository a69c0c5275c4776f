//! Readers accept a change to an Avro schema, but get other values.
//!
//! `AVRO_VALUES_AFFECTED.md` explains it to users.

use crate::lang::avro::resolve::{Problem, ProblemKind};
use crate::model::{Description, OldNew, Rule, rule};

/// The rule.
pub static RULE: Rule = rule!(
    AVRO_VALUES_AFFECTED,
    Risk,
    "readers accept a change to an Avro schema, but get other values"
);

/// Describes a change after which readers get a default or a rounded value.
pub(in crate::lang::avro) fn describe(problem: &Problem) -> Description {
    let element = &problem.element;
    let OldNew { old, new } = problem.change.texts();
    match problem.kind {
        ProblemKind::ReplacedSymbol => Description::new(
            format!("symbol `{element}` was removed, so it is read as `{new}`"),
            "keep it if readers have to tell the two apart",
        ),
        ProblemKind::RenamedField => Description::new(
            format!("field `{old}` was replaced by `{element}`, so its values are lost"),
            "",
        ),
        // What remains is a promotion that is not exact.
        _ => Description::new(
            format!(
                "`{element}` changed from {old} to {new}, \
                 so readers cannot hold every value exactly"
            ),
            "keep the type unless you know that all values fit",
        ),
    }
}

/// Describes a default that common libraries cannot use, and that a reader may need later.
pub(in crate::lang::avro) fn describe_unneeded_default(element: &str) -> Description {
    Description::new(
        format!(
            "the default of `{element}` does not fit its type, or the first member of its union"
        ),
        "correct it before a reader needs it: a registry may also refuse the schema",
    )
}

/// Describes a field whose values go to the field `taker`, which has an alias for it.
pub(in crate::lang::avro) fn describe_displaced(element: &str, taker: &str) -> Description {
    Description::new(
        format!("`{element}` no longer gets old values, because `{taker}` has an alias for it"),
        "remove the alias while the record has both fields",
    )
}
