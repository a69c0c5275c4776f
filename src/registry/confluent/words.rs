//! Wording shared by all rejections.

use crate::model::Description;

/// Our name for the registry's error 42201, "Invalid schema".
pub(super) const INVALID_SCHEMA: &str = "INVALID_SCHEMA";

/// Describes an `edit` that the registry rejects.
pub(super) fn describe_edit(edit: &str, help: &str) -> Description {
    Description::new(format!("{edit}, which the registry rejects"), help)
}

/// Describes a schema that the registry rejects regardless of existing versions.
pub(super) fn describe_invalid(why: &str, help: &str) -> Description {
    Description::new(
        format!("the registry rejects the schema as invalid: {why}"),
        help,
    )
}

/// Describes a live registry's rejection of `what`. `why` is the registry's own explanation.
pub(super) fn describe_live(what: &str, why: &str) -> Description {
    Description::new(
        format!("the registry rejects {what}: {why}"),
        "revert the rejected change",
    )
    .or("change the subject's compatibility level")
    .or("use a new subject")
}
