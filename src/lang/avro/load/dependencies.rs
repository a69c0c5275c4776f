//! Lists the imports of Avro files, including the types that `.avsc` files refer to by name.

use std::path::{Path, PathBuf};

use foldhash::HashSet;

use super::index::{AvroIndex, is_outside};
use crate::lang::resolution::{Choice, Import, Resolution};
use crate::lang::schemas::Dependency;
use crate::model::{is_test_or_third_party, with_slashes};

/// An import statement, or a reference to a type in another file.
struct FileReference<'a> {
    /// See [`Dependency::path`].
    path: Option<&'a str>,
    /// The indexed file that the reference resolves to.
    target: Option<&'a Path>,
}

/// Returns the direct and indirect dependencies of the files at or below `checked`.
pub(super) fn dependencies<'a>(index: &'a AvroIndex, checked: &Path) -> Vec<Dependency<'a>> {
    let is_test = |file: &&Path| {
        let relative = file.strip_prefix(checked).unwrap_or(file);
        is_test_or_third_party(&with_slashes(relative), index.outline(file).namespace())
    };
    let files = index.files.keys().map(PathBuf::as_path);
    let (tests, production): (Vec<_>, Vec<_>) = files
        .filter(|file| file.starts_with(checked) && !is_outside(file))
        .partition(is_test);

    // Visit production files first, so that vendored files they use count as production.
    let mut seen = HashSet::default();
    let mut dependencies = Vec::new();
    for (mut pending, is_from_tests) in [(production, false), (tests, true)] {
        while let Some(file) = pending.pop() {
            if !seen.insert(file) {
                continue;
            }
            for FileReference { path, target } in references(index, file) {
                pending.extend(target);
                dependencies.push(Dependency {
                    path,
                    is_missing: target.is_none(),
                    is_common_library: false,
                    is_from_tests,
                });
            }
        }
    }
    dependencies
}

/// Returns how the imports and type names of `files` were resolved, and those of their dependencies.
pub(super) fn resolutions<'a>(
    index: &'a AvroIndex,
    files: impl Iterator<Item = &'a Path>,
) -> Vec<Resolution> {
    let mut pending = files.collect::<Vec<_>>();
    let mut seen = HashSet::default();
    let mut resolutions = Vec::new();
    while let Some(file) = pending.pop() {
        if !seen.insert(file) {
            continue;
        }
        pending.extend(
            references(index, file)
                .iter()
                .filter_map(|used| used.target),
        );
        if index.is_collection(file) {
            resolutions.extend(index.resolutions.get(file).into_iter().flatten().cloned());
        } else {
            let names = index.outline(file).names.missing.iter();
            resolutions.extend(names.map(|name| resolve_type(index, name, file)));
        }
    }
    resolutions
}

pub(super) fn resolve_type(index: &AvroIndex, name: &str, user: &Path) -> Resolution {
    let file = index.nearest(name, user);
    let import_paths = &index.import_directories;
    let is_certain = file.is_none_or(|file| {
        index.is_in_import_root(file, user)
            || import_paths
                .iter()
                .any(|path| index.top.join(file).starts_with(path))
    });
    let matches = index.defining(name).iter().map(|file| index.top.join(file));
    Resolution {
        import: Import::Type(name.into()),
        importer: index.top.join(user),
        file: file.map(|file| index.top.join(file)),
        choice: if is_certain {
            Choice::Certain
        } else {
            Choice::Guessed(matches.collect())
        },
    }
}

fn references<'a>(index: &'a AvroIndex, file: &Path) -> Vec<FileReference<'a>> {
    let outline = index.outline(file);
    let mut references = Vec::new();
    if index.is_collection(file) {
        for (import, target) in index.imports_of(file) {
            let path = import
                .path
                .trim_start_matches("./")
                .trim_start_matches("../");
            references.push(FileReference {
                path: Some(path),
                target: target.file(),
            });
        }
    } else {
        for name in &outline.names.missing {
            let target = index.nearest(name, file);
            references.push(FileReference {
                path: target.and_then(Path::to_str),
                target,
            });
        }
    }
    references
}
