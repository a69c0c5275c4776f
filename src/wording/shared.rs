//! The sentences that several layers print, so that one problem always gets the same advice.

use std::collections::BTreeSet;
use std::fmt::Display;

use super::lists::list;

/// The help for [`wrong_case`]. Where file names ignore case, git does not notice a plain rename.
pub const FIX_THE_CASE: &str = "fix the import, or rename the file with `git mv`";

/// The help for a descriptor set that lacks an import.
pub const INCLUDE_IMPORTS: &str = "rebuild the descriptor set with `protoc --include_imports`";

/// The help for an input that git ignores, or that is outside the repository.
pub const NAME_A_BASELINE: &str = "pass a saved version (`--against OLD`), or for built files, add the directory \
    of their sources to the revision, as in `--against git:origin/main...:SOURCES` for a pull request, \
    or `--against 'git:v*:SOURCES'` for a release";

/// The note for a changed Avro schema in the `json` profile.
pub const NO_JSON_RULES_FOR_AVRO: &str = "the JSON rules only exist for Protobuf, so the `json` profile fails the same Avro changes as `standard`";

/// Says that an import misses `file` only because of its case.
pub fn wrong_case(import: &str, file: &str) -> String {
    format!("the import `{import}` differs only in case from `{file}`")
}

/// Says that `imports` were not found, with the remedy, because `--format short` prints no help.
pub fn ask_for_imports(imports: impl IntoIterator<Item = impl AsRef<str>>) -> String {
    let names = list(imports);
    format!("an import is missing: pass the import root of {names} with `-I DIR`")
}

/// The help for missing `imports`. It shows their paths, because users tend to pass a file's own directory.
///
/// It names them all, because nothing tells which of them declares a missing type.
pub fn add_import_roots(imports: &BTreeSet<impl Display>) -> String {
    let paths = list(imports.iter().map(|import| format!("DIR/{import}")));
    match imports.len() {
        1 => format!("add `-I DIR`, where {paths} is the imported file"),
        _ => format!("add `-I DIR` for each import root, where {paths} are the imported files"),
    }
}
