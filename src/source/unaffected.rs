//! Finds the files that a change in a repository cannot affect. Their old versions need not be read.

use std::sync::Arc;

use foldhash::{HashMap, HashSet};

use super::file_set::FileSet;
use super::import_resolver::{ImportResolver, Place};
use crate::schema::link::import_root;
use crate::schema::{FileId, Import, Pool, Target};
use crate::{parallel, proto};

/// Where the old version of a file is.
#[derive(Clone, Copy, PartialEq)]
enum Origin<'p> {
    BuiltIn,
    Commit(&'p Place),
}

/// The names of the old files that a comparison with the proposed ones can skip. `resolver` finds the imports of the old files.
/// `is_unchanged` says whether an old file has the same text as the proposed one with its name.
pub(super) fn files_to_skip(
    proposed: &FileSet,
    old_files: &[(String, Place)],
    resolver: &ImportResolver<'_>,
    is_unchanged: impl Fn(&str, &Place) -> bool,
) -> HashSet<Arc<str>> {
    let old = old_files.iter().map(|(name, place)| (&**name, is_unchanged(name, place).then_some(place)));
    let pool = proposed.pool();
    let (extensions, mut skipped) =
        parallel::join(true, || involve_extensions(pool), || unaffected(proposed, &old.collect(), resolver));
    // The imports of a file that is read are read, too. Otherwise, a type that it starts to use would look new. Imports come
    // before their files, so one pass from the end finds them all.
    for (file, has_extensions) in pool.files.iter().zip(extensions).rev() {
        // The repository's copy of a built-in file is never looked up as an import, so it has to be read from the start.
        let replaces_built_in = proto::bundled(&file.name).is_some();
        if has_extensions || replaces_built_in || !skipped.contains_key(&*file.name) {
            for needed in file.imports.iter().map(|import| &import.path).chain([&file.name]) {
                skipped.remove(&**needed);
            }
        }
    }
    skipped.into_keys().collect()
}

/// A file is affected if it changed, has errors or imports an affected file, or if an import now means a different file. `old`
/// contains all old files by name, with their places if they are unchanged.
fn unaffected<'p>(
    proposed: &FileSet,
    old: &HashMap<&str, Option<&'p Place>>,
    resolver: &ImportResolver<'_>,
) -> HashMap<Arc<str>, Origin<'p>> {
    let mut found: HashMap<Arc<str>, Origin<'p>> = HashMap::default();
    // Imports come before the files that import them.
    for (id, file) in (0..).map(FileId).zip(&proposed.pool().files).filter(|(_, file)| !file.is_broken) {
        let place = match old.get(&*file.name) {
            Some(Some(place)) if proposed.is_own(id) => Some(*place),
            None if proposed.path(id).is_none() => None,
            _ => continue,
        };
        let root = place.and_then(|place| import_root(&place.path, &file.package));
        let is_same = |import: &Import| match resolver.find(&import.written, place, root) {
            Some(old) => !import.is_missing && found.get(&import.path) == Some(&Origin::Commit(&old)),
            None if proto::bundled(&import.written).is_some() => {
                import.path == import.written && found.contains_key(&import.path)
            }
            None => import.is_missing,
        };
        if file.imports.iter().all(is_same) {
            found.insert(Arc::clone(&file.name), place.map_or(Origin::BuiltIn, Origin::Commit));
        }
    }
    found
}

/// For each file, whether it declares extension fields or may use them. They affect files that do not import them.
fn involve_extensions(pool: &Pool) -> impl DoubleEndedIterator<Item = bool> + ExactSizeIterator {
    let file_of: Vec<usize> = pool.messages.iter().map(|message| message.file.0 as usize).collect();
    let mut uses = vec![false; pool.files.len()];
    for id in pool.message_ids() {
        let is_user = |target| matches!(target, Target::Message(used) if uses[file_of[used.0 as usize]]);
        if pool.with_extensions(id) != id || pool[id].fields.iter().any(|field| is_user(field.target)) {
            uses[file_of[id.0 as usize]] = true;
        }
    }
    for service in &pool.services {
        let mut types = service.methods.iter().flat_map(|method| [method.request, method.response]);
        if types.any(|used| uses[file_of[used.0 as usize]]) {
            uses[service.file.0 as usize] = true;
        }
    }
    pool.files.iter().zip(uses).map(|(file, uses)| uses || file.has_extensions)
}
