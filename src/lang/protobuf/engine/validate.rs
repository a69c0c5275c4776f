//! Finds invalid files and unresolved types.

use std::borrow::Cow;
use std::cell::LazyCell;
use std::collections::HashMap;
use std::ops::Range;
use std::sync::Arc;

use foldhash::HashSet;
use itertools::Itertools;

use super::{ProtobufEngine, dependencies, missing_types, unread_imports};
use crate::compiler::FileHeader;
use crate::compiler::schema::File;
use crate::lang::engine::{InvalidFile, Validation};
use crate::lang::protobuf::load::files::{BrokenFile, FileSet};
use crate::lang::result::ComparisonResult;
use crate::model::{Diagnostic, OldNew, is_test_or_third_party, with_lf};
use crate::wording::{self, FIX_THE_CASE};

/// Implements [`Engine::validate`](crate::lang::engine::Engine::validate). An invalid source file is
/// not reported if an existing version has the same text, either at the same path or before a move,
/// unless a test file moved into production.
pub(super) fn validate(
    engine: &ProtobufEngine,
    existing: Range<usize>,
    proposed: usize,
) -> Validation {
    let mut validation = validate_imports(engine, existing.clone(), proposed);
    // A version with a root message needs no per-file validation, because any invalid source has
    // already made it fail to load.
    let Some(new) = engine.files(proposed) else {
        return validation;
    };

    // The violation for an unresolved type already names its import.
    if validation.results.is_empty() {
        validation.diagnostics.extend(note_on_wrong_case(new));
    }

    let test_only = test_only_broken_files(new);
    // An error that an existing version already had, even at another path, is not the change's fault.
    let mut unchanged = HashSet::default();
    for index in existing {
        let Some(old) = engine.files(index) else {
            continue;
        };
        if !old.has_sources() {
            validation.diagnostics.extend(old.errors());
            for violation in missing_types::services_of_libraries(OldNew { old, new }) {
                let result = ComparisonResult::file_level(Some(index), proposed, violation);
                validation.results.push(result);
            }
            continue;
        }
        let added_by_text = LazyCell::new(|| added_files_by_text(OldNew { old, new }));
        let was_test_only = LazyCell::new(|| test_only_broken_files(old));
        for file in old.broken() {
            if old.has_same_text(new, &file.name) {
                unchanged.insert(&file.name);
            } else if !new.texts.contains_key(&file.name)
                && let Some(moved) = added_by_text.get(&old.text(&file.name).map(with_lf))
            {
                // The errors of a test file start to matter when it moves into production.
                for &name in moved {
                    if !was_test_only.contains(&*file.name) || test_only.contains(&**name) {
                        unchanged.insert(name);
                    }
                }
            } else if !new.is_broken(&file.name) {
                validation.invalid_files.push(InvalidFile {
                    is_test_only: was_test_only.contains(&*file.name),
                    ..invalid_file(index, file)
                });
            }
        }
    }

    for file in new
        .broken()
        .iter()
        .filter(|file| !unchanged.contains(&file.name))
    {
        validation.invalid_files.push(InvalidFile {
            is_test_only: test_only.contains(&*file.name),
            ..invalid_file(proposed, file)
        });
    }
    validation
}

/// Reports what could not be compared because a version lacks an import.
fn validate_imports(
    engine: &ProtobufEngine,
    existing: Range<usize>,
    proposed: usize,
) -> Validation {
    let mut validation = Validation {
        results: unresolved_types(engine, existing.clone(), proposed),
        ..Validation::default()
    };
    for old in existing.clone() {
        let indices = OldNew { old, new: proposed };
        let mut violations = unread_imports::find(engine, indices);
        violations.extend(dependencies::uncompared_updates(engine, indices));
        let results = violations
            .into_iter()
            .map(|violation| ComparisonResult::file_level(Some(old), proposed, violation));
        validation.results.extend(results);
    }
    if let Some(new) = engine.sources(proposed) {
        let latest = proposed.checked_sub(1).and_then(|old| engine.sources(old));
        let damaged = dependencies::damaged_locks(latest, new);
        validation.diagnostics.extend(damaged);
    }
    let both_ways = |old| [(old, proposed), (proposed, old)];
    for (lacking, complete) in existing.clone().flat_map(both_ways) {
        let note = note_on_one_sided_imports(engine, lacking, complete);
        validation.one_sided_imports.extend(note);
    }

    validation
}

/// Returns a note on the first import whose path only differs from a file in case, such as
/// `Money.proto` for `money.proto`. Even if no comparison needs the import, the schema does not compile
/// on Linux.
fn note_on_wrong_case(files: &FileSet) -> Option<Diagnostic> {
    let mut files = files.pool().files.iter();
    let cause = files.find_map(File::describe_wrong_case)?;
    Some(Diagnostic::note(format!("{cause}: {FIX_THE_CASE}")))
}

/// Returns a note on the imports that only the `complete` version resolves. They are compared by name, like the
/// dependencies of a buf image. Two commits are searched alike, so they need no note.
fn note_on_one_sided_imports(
    engine: &ProtobufEngine,
    lacking: usize,
    complete: usize,
) -> Option<Diagnostic> {
    let versions = &engine.options.versions;
    let files = engine
        .sources(lacking)
        .filter(|files| files.has_sources())?;
    let other = engine.sources(complete)?;
    let origin = &versions[lacking.min(complete)].origin;
    let is_reported = lacking < complete && unread_imports::must_find_imports(origin, files, other);
    if is_reported || (other.has_sources() && origin.is_in_git()) {
        return None;
    }

    let imports = missing_types::one_sided_imports(files, other.pool());
    let help = match files
        .locks
        .workspaces()
        .iter()
        .find(|each| each.lacks_any())
    {
        Some(dependencies) => format!(
            "to fill buf's cache, run `{}` at the top of the repository",
            dependencies.download
        ),
        None => "add their directory with `-I DIR`".to_owned(),
    };
    let note = format!(
        "imports that `{}` cannot resolve were not compared: {}; {help}",
        versions[lacking].origin,
        wording::list(&imports)
    );
    (!imports.is_empty()).then_some(Diagnostic::note(note))
}

fn invalid_file(version: usize, file: &BrokenFile) -> InvalidFile {
    InvalidFile {
        version,
        name: file.name.to_string(),
        errors: file.errors.clone(),
        is_test_only: false,
    }
}

/// Reports types that are used by the proposed files but only declared in an existing version.
fn unresolved_types(
    engine: &ProtobufEngine,
    existing: Range<usize>,
    proposed: usize,
) -> Vec<ComparisonResult> {
    let Some(new) = engine.sources(proposed) else {
        return Vec::new();
    };
    if new.pool().unknown_types().next().is_none() {
        return Vec::new();
    }

    let mut results = Vec::new();
    for index in existing {
        // A schema from a registry has no source files, so use its compiled declarations.
        let stored = engine
            .root_message(index)
            .map(|root| FileSet::new(Arc::clone(root.pool()), &[]));
        let Some(old) = engine.sources(index).or(stored.as_ref()) else {
            continue;
        };
        for (user, violation) in
            missing_types::find(&engine.options.versions[index], OldNew { old, new })
        {
            let files = engine.affected_files(proposed, user).unwrap_or_default();
            results.push(ComparisonResult::file_level(
                Some(index),
                proposed,
                violation.affecting(files),
            ));
        }
    }
    results
}

/// Returns the names of broken sources that are in a test or third-party directory and are not
/// imported by production code, even transitively.
fn test_only_broken_files(files: &FileSet) -> HashSet<&str> {
    let mut candidates = HashSet::default();
    for file in files.broken() {
        if let Some(text) = files.text(&file.name)
            && is_test_or_third_party(&file.name, &FileHeader::scan(&text).package)
        {
            candidates.insert(&*file.name);
        }
    }
    if candidates.is_empty() {
        return candidates;
    }

    &candidates - &files.imported_by_production()
}

/// The names of files by their contents, which are `None` if unreadable.
type FilesByText<'s> = HashMap<Option<Cow<'s, [u8]>>, Vec<&'s Arc<str>>>;

/// Groups the files that only `new` has by their contents, which shows where a file has moved.
fn added_files_by_text(OldNew { old, new }: OldNew<&FileSet>) -> FilesByText<'_> {
    let added = new
        .texts
        .keys()
        .filter(|name| !old.texts.contains_key(*name));
    added.into_group_map_by(|name| new.text(name).map(with_lf))
}
