//! A changed file was not compared. `FILE_SKIPPED.md` explains it to users.

use crate::model::{Description, FileChange, InputError, Origin, Rule, rule};

/// The rule.
pub static RULE: Rule = rule!(
    FILE_SKIPPED,
    Warning,
    "a changed file had errors in its old version, or belongs to no subject"
);

/// A file, or all files of a version, whose old text has this error.
pub fn had_errors(name: &str, error: &InputError) -> FileChange {
    let message = format!(
        "`{name}` was not compared, because its old version has errors: {}",
        error.message
    );
    let description = Description::new(message, "review its changes by hand");
    FileChange {
        location: error.location.clone(),
        ..FileChange::new(&RULE, name, description)
    }
}

/// A file that no subject checks.
pub fn has_no_subject(file: &Origin) -> FileChange {
    let help = "add a `[[subject]]` for it or one without `proposed`, or `exclude` it";
    let description =
        Description::new(format!("`{file}` changed, but belongs to no subject"), help);
    FileChange::new(&RULE, file.path(), description).in_file(file)
}
