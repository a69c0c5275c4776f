//! The rule for breaks that depend on which copy of a declaration is in use.

use super::{comparison_limit_exceeded, not_compared};
use crate::model::{Cause, Description, FileViolation, Location, OldNew, Rule, SourceFile, rule};

pub static RULE: Rule = rule!(
    COPY_CONFLICT,
    Warning,
    "a declaration is incompatible with a copy that it may replace"
);

/// Where one copy of a declaration is.
pub struct CopySite {
    /// The full name.
    pub name: String,
    pub file: SourceFile,
    pub location: Option<Location>,
}

/// Reports that replacing the old copy with the new one causes `first_break`.
pub fn conflict(sites: OldNew<CopySite>, first_break: &str) -> FileViolation {
    let OldNew { old, new } = sites.as_ref().map(|site| &site.file.path);
    let message = format!(
        "`{}` in `{new}` conflicts with its copy in `{old}`: {first_break}",
        sites.new.name
    );
    let description = Description::new(
        message,
        "if one copy replaces the other, make them compatible",
    )
    .or("if they are unrelated, give them different packages, or `exclude` one");
    let OldNew { old, new } = sites;
    FileViolation::file_level(&RULE, new.name, description)
        .located(new.location)
        .formerly_at(old.location)
        // Accepting this conflict must accept no other.
        .with_content(OldNew {
            old: old.file.path.clone(),
            new: first_break.to_owned(),
        })
        .affecting([new.file, old.file])
}

/// Reports a declaration whose removal would fail, and that only remains in a copy that was already there.
pub fn only_in_copy(OldNew { old, new }: OldNew<CopySite>) -> FileViolation {
    let message = format!(
        "`{}` was deleted with `{}`, and only remains in `{}`",
        old.name, old.file.path, new.file.path
    );
    let description = Description::new(
        message,
        "if programs are built from the deleted file, restore it",
    )
    .or("if they are built from the remaining copy, or the removal is intended, accept this");
    FileViolation::file_level(&not_compared::RULE, old.name, description)
        .caused_by(Cause::AmbiguousLayout)
        .with_content([old.file.path.clone(), "deleted".to_owned()].into())
        .located(new.location)
        .formerly_at(old.location)
        .affecting([new.file, old.file])
}

/// Reports that the copies of a declaration were not all compared.
pub fn too_many(CopySite { name, location, .. }: CopySite) -> FileViolation {
    let description = Description::new(
        format!("`{name}` has too many differing copies to compare"),
        "move the files in one change, and edit them in another",
    )
    .or("`exclude` the copies that are not in use");
    FileViolation::file_level(&comparison_limit_exceeded::RULE, name, description).located(location)
}
