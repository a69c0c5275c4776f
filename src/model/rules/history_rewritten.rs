//! The rule for changes to the past of a history directory.

use std::path::Path;

use crate::model::{Description, FileViolation, Origin, Rule, rule, with_slashes};

pub static RULE: Rule = rule!(
    HISTORY_REWRITTEN,
    Warning,
    "a superseded version in a history directory was deleted or changed"
);

/// Reports a deleted version. `path` is relative to the repository or the compared directory.
pub fn deleted(path: &Path, version: &Origin) -> FileViolation {
    let description = Description::new(
        format!("superseded version `{version}` was deleted"),
        "restore it if data written with it still exists",
    );
    FileViolation::file_level(&RULE, with_slashes(path), description)
}

/// Like [`deleted`], for an edited version.
pub fn edited(path: &Path, version: &Origin) -> FileViolation {
    let description = Description::new(
        format!("superseded version `{version}` was changed"),
        "restore it, and make the change in a new version",
    );
    FileViolation::file_level(&RULE, with_slashes(path), description).in_file(version)
}
