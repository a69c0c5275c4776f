//! A changed file was not compared. `FILE_SKIPPED.md` explains it to users.

use crate::model::{Description, FileViolation, InputError, Origin, Rule, rule};

/// The rule.
pub static RULE: Rule = rule!(
    FILE_SKIPPED,
    Warning,
    "a changed file was skipped because of errors, or belongs to no subject"
);

/// Reports that a file, or all files of a version, were skipped because the old text has an error.
pub fn had_errors(name: &str, error: &InputError) -> FileViolation {
    let message = format!(
        "`{name}` was not compared, because its old version has errors: {}",
        error.message
    );
    let description = Description::new(message, "review its changes by hand");
    FileViolation::file_level(&RULE, name, description).located(error.location.clone())
}

/// Reports that a file in a directory for tests or third-party code was skipped, because its new
/// text has an error.
pub fn has_errors(name: &str, error: &InputError) -> FileViolation {
    let message = format!(
        "`{name}` was not compared, because it has errors: {}",
        error.message
    );
    let help = "correct it; if it is invalid on purpose, `exclude` it";
    FileViolation::file_level(&RULE, name, Description::new(message, help))
        .located(error.location.clone())
}

/// Reports that a file changed, but that no subject checks it.
pub fn has_no_subject(file: &Origin) -> FileViolation {
    let message = format!("`{file}` changed, but belongs to no subject");
    let help = "add a `[[subject]]` for it or one without `proposed`, or `exclude` it";
    FileViolation::file_level(&RULE, file.path(), Description::new(message, help)).in_file(file)
}

/// Reports a changed `.json` file that contains a schema, such as "an Avro schema".
pub fn is_json(file: &Origin, contents: &str, help: &str) -> FileViolation {
    let message = format!("`{file}` contains {contents}, and was not compared");
    FileViolation::file_level(&RULE, file.path(), Description::new(message, help)).in_file(file)
}
