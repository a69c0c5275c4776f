//! An Avro type changed, and readers cannot convert the writer's values.
//!
//! See `AVRO_TYPE_NOT_READABLE.md` for the user documentation.

use crate::lang::avro::readability::{Problem, ProblemKind, ResolutionFailure};
use crate::model::{Description, OldNew, Rule, rule};

pub static RULE: Rule = rule!(
    AVRO_TYPE_NOT_READABLE,
    Break,
    "readers cannot convert a changed Avro type"
);

/// The help for a field whose type changed. Restoring only the type could leave `"default": null` on a
/// `string`.
pub(super) const RESTORE_FIELD: &str =
    "restore the field as it was, and add a new field with a default";

/// Describes an unresolvable type, or a change to the root type or a field type.
pub(in crate::lang::avro) fn describe(problem: &Problem) -> Description {
    let element = &problem.element;
    let OldNew { old, new } = problem.change.texts();
    match problem.kind {
        ProblemKind::Unresolvable(reason) => {
            let message = format!("`{element}` cannot be read ({reason})");
            let description = Description::new(message, "fix its definition or aliases");
            if reason != ResolutionFailure::InvalidDefault {
                return description;
            }
            description
                .or("if its default has a field that was renamed, restore the name of that field")
        }
        ProblemKind::Root => Description::new(
            format!("the schema changed from {old} to {new}"),
            "restore the type",
        )
        .or("put the new type in a separate schema")
        .label_values(problem.change.texts()),
        _ => Description::new(
            format!("`{element}` changed from {old} to {new}"),
            RESTORE_FIELD,
        )
        .label_values(problem.change.texts()),
    }
}
