//! The rule for breaks that depend on which copy of a declaration is in use.

use super::comparison_limit_exceeded;
use crate::model::{Description, FileViolation, Location, OldNew, Rule, SourceFile, rule};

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
    violation(sites, description, first_break)
}

/// Reports a service that only remains in another file, which may be an archive.
pub fn deleted_service(sites: OldNew<CopySite>) -> FileViolation {
    let OldNew { old, new } = sites.as_ref().map(|site| &site.file.path);
    let message = format!(
        "`{}` was deleted with `{old}`, and only remains in `{new}`",
        sites.new.name
    );
    let description = Description::new(
        message,
        "restore the file, unless servers are built from the remaining copy",
    );
    violation(sites, description, "deleted")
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

/// `problem` identifies the conflict, so that accepting it accepts no other.
fn violation(
    OldNew { old, new }: OldNew<CopySite>,
    description: Description,
    problem: &str,
) -> FileViolation {
    FileViolation::file_level(&RULE, new.name, description)
        .located(new.location)
        .formerly_at(old.location)
        .with_content(OldNew {
            old: old.file.path.clone(),
            new: problem.to_owned(),
        })
        .affecting([new.file, old.file])
}
