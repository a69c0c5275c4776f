//! Finds the files that a change in a repository cannot affect. Their old versions need not be read.

use std::sync::Arc;

use foldhash::{HashMap, HashSet};

use super::file_set::FileSet;
use super::import_resolver::{ImportResolver, Place};
use crate::proto;
use crate::schema::link::import_root;
use crate::schema::{File, FileId, Import};

/// The names of the proposed files that are not needed to compare them with `old_files`, which `resolver` belongs to. `is_unchanged`
/// says whether an old file has the same text as the proposed one with its name.
///
/// A file is affected if it changed, has errors, or imports an affected file, or if an import now means a different file.
pub(super) fn find(
    proposed: &FileSet,
    old_files: &[(String, Place)],
    resolver: &ImportResolver<'_>,
    is_unchanged: impl Fn(&str, &Place) -> bool,
) -> HashSet<Arc<str>> {
    let files = &proposed.pool().files;
    let unchanged = old_files.iter().filter(|(name, place)| is_unchanged(name, place));
    let unchanged: HashMap<&str, &Place> = unchanged.map(|(name, place)| (&**name, place)).collect();
    // Built-in files have no place. Imports come before the files that import them.
    let mut unaffected: HashMap<&str, Option<&Place>> = HashMap::default();
    for (id, file) in (0..).map(FileId).zip(files).filter(|(_, file)| !file.is_broken) {
        let place = unchanged.get(&*file.name).copied().filter(|_| proposed.is_own(id));
        let is_built_in =
            || proposed.path(id).is_none() && !old_files.iter().any(|(name, _)| **name == *file.name);
        let root = place.and_then(|place| import_root(&place.path, &file.package));
        let is_same = |import: &Import| match resolver.find(&import.written, place, root) {
            Some(old) => !import.is_missing && unaffected.get(&*import.path) == Some(&Some(&old)),
            None if proto::bundled(&import.written).is_some() => {
                import.path == import.written && unaffected.contains_key(&*import.path)
            }
            None => import.is_missing,
        };
        if (place.is_some() || is_built_in()) && file.imports.iter().all(is_same) {
            unaffected.insert(&file.name, place);
        }
    }
    // Extensions are part of messages in other files. Imports show that a type is not new.
    for File { name, imports, has_extensions, .. } in files.iter().rev() {
        let is_copy_of_built_in = proto::bundled(name).is_some();
        if *has_extensions || is_copy_of_built_in || !unaffected.contains_key(&**name) {
            for needed in imports.iter().map(|import| &*import.path).chain([&**name]) {
                unaffected.remove(needed);
            }
        }
    }
    unaffected.into_iter().filter(|(_, place)| place.is_some()).map(|(name, _)| name.into()).collect()
}
