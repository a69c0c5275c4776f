//! The rule for changed files that were not compared.

use super::not_compared;
use crate::model::{Cause, Description, FileViolation, InputError, Origin, Rule, rule};
use crate::shell::CommandLine;

pub static RULE: Rule = rule!(
    FILE_SKIPPED,
    Warning,
    "a changed file was skipped because of errors, or is not in any subject"
);

/// Reports a test file, or a file of a version before the latest, that was skipped because of its old errors.
pub fn had_errors(name: &str, error: &InputError) -> FileViolation {
    let message = format!(
        "`{name}` was not compared because its old version has errors: {}",
        error.message
    );
    let description = Description::new(message, "review its changes by hand");
    FileViolation::file_level(&RULE, name, description).located(error.location.clone())
}

/// Like [`had_errors`], for the latest existing version, without which the change is not compared at all.
///
/// That version need not have been invalid. If today's `-I` directory no longer has `lib.Money`, the baseline's
/// `lib.Money total` does not link, although it was deployed.
pub fn baseline_had_errors(name: &str, errors: &[InputError]) -> FileViolation {
    let (error, problem) = match errors.iter().find(|error| error.may_be_from_dependency) {
        Some(error) => (error, "may need older dependencies"),
        None if errors[0].is_lfs_pointer => (&errors[0], "was not downloaded"),
        None => (&errors[0], "has errors"),
    };
    // `accept` takes a file by its path, and not by its name in an import.
    let name = error
        .location
        .as_ref()
        .map_or(name, |location| location.file.path());
    let message = format!(
        "`{name}` was not compared because its old version {problem}: {}",
        error.message
    );
    let help = match &error.help {
        Some(download) if error.is_lfs_pointer => download,
        _ => "review its changes by hand, and accept this",
    };
    not_compared::change(Cause::InvalidBaseline, name, message, help)
        .located(error.location.clone())
}

/// Reports a test or third-party file that was skipped because its new contents are invalid.
pub fn has_errors(name: &str, error: &InputError) -> FileViolation {
    let message = format!(
        "`{name}` was not compared because it has errors: {}",
        error.message
    );
    let description = Description::new(message, "fix the errors")
        .or("`exclude` the file if it is meant to be invalid");
    FileViolation::file_level(&RULE, name, description).located(error.location.clone())
}

/// Reports a changed file outside all subjects that is not checked, because an `[[allow]]` entry accepts this.
pub fn is_allowed(file: &Origin) -> FileViolation {
    let message = format!("`{file}` changed, but belongs to no subject");
    let description = Description::new(message, "remove its `[[allow]]` entry to check the file");
    FileViolation::file_level(&RULE, file.path(), description).in_file(file)
}

pub fn is_json_schema(file: &Origin) -> FileViolation {
    let message = format!("`{file}` contains a JSON Schema, but was not compared");
    let description = Description::new(
        message,
        "to check it, add it to `json-schemas` in protoward.toml",
    )
    .or("to check no JSON Schema, set `json-schemas = []`");
    FileViolation::file_level(&RULE, file.path(), description).in_file(file)
}

/// Reports a changed file that uploads a schema to a registry. `command` checks it, and `pattern` excludes it.
pub fn changed_upload(file: &Origin, command: &CommandLine, pattern: &str) -> FileViolation {
    let message = format!("`{file}` contains a schema for a registry, but was not compared");
    let exclude = CommandLine::option("--exclude", pattern);
    let help = format!("check it with `{command}`, and leave it out here with `{exclude}`");
    not_compared::change(Cause::PulsarUpload, file.path(), message, help).in_file(file)
}

/// Reports a changed request to Confluent's API whose types are partly in other subjects. `pattern` excludes it.
pub fn request_with_references(file: &Origin, pattern: &str) -> FileViolation {
    let message =
        format!("`{file}` was not compared, because only the registry has its references");
    let exclude = CommandLine::option("--exclude", pattern);
    let help =
        format!("commit its schema as a source file, and leave the request out with `{exclude}`");
    not_compared::change(Cause::Registry, file.path(), message, help).in_file(file)
}

pub fn deleted_upload(file: &Origin) -> FileViolation {
    let message = format!("`{file}` contained a schema for a registry, and was deleted");
    let description = Description::new(message, "restore it if the schema is still in use");
    FileViolation::file_level(&RULE, file.path(), description)
}

/// Reports an updated submodule that cannot be read, but that nothing points at.
pub fn updated_submodule(path: &str) -> FileViolation {
    let message = format!("submodule `{path}` changed, but was not compared");
    let help = format!("if it has no schemas, add `\"{path}/\"` to `exclude` in protoward.toml");
    let description = Description::new(message, help).or("check it out with its history");
    FileViolation::file_level(&RULE, path, description)
}

/// Like [`updated_submodule`], for one that is gone.
pub fn removed_submodule(path: &str) -> FileViolation {
    let message = format!("submodule `{path}` was removed, and its files were not compared");
    let description = Description::new(message, "if it had schemas, confirm that they are unused");
    FileViolation::file_level(&RULE, path, description)
}
