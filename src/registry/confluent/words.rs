//! The words that all rejections have in common.

use crate::model::Description;

/// The name that we give to the registry's error 42201, "Invalid schema".
pub(super) const INVALID_SCHEMA: &str = "INVALID_SCHEMA";

/// Describes an `edit` that the registry rejects.
pub(super) fn describe_edit(edit: &str, help: &str) -> Description {
    Description::new(format!("{edit}, which the registry refuses"), help)
}

/// Describes a schema that the registry does not take, whatever versions it has.
pub(super) fn describe_invalid(why: &str, help: &str) -> Description {
    Description::new(
        format!("the registry refuses the schema as invalid: {why}"),
        help,
    )
}

/// Says that a live registry rejects `what`, and `why` in its own words.
pub(super) fn describe_live(what: &str, why: &str) -> Description {
    Description::new(
        format!("the registry refuses {what}: {why}"),
        "undo what the registry objects to, change the subject's compatibility level, or use a \
         new subject",
    )
}
