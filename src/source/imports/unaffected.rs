//! Finds the files that a change in a repository cannot affect. Their old versions need not be read.

use std::sync::Arc;

use foldhash::{HashMap, HashSet};

use super::resolver::{Place, Resolver};
use crate::model::Result;
use crate::parallel;
use crate::protobuf::link::import_root;
use crate::protobuf::schema::{Pool, Target};
use crate::protobuf::{FileSet, syntax};

/// Where the old version of a file is.
#[derive(Clone, Copy, PartialEq)]
enum OldFile<'p> {
    BuiltIn,
    Commit(&'p Place),
}

/// The names of the old files that a comparison with the proposed ones can skip. `resolver` finds the imports of the old files.
/// `is_unchanged` says whether an old file has the same text as the proposed one with its name.
pub fn files_to_skip(
    proposed: &FileSet,
    old_files: &[(String, Place)],
    resolver: &Resolver<'_>,
    is_unchanged: impl Fn(&str, &Place) -> bool,
) -> Result<HashSet<Arc<str>>> {
    let old = old_files.iter().map(|(name, place)| (&**name, is_unchanged(name, place).then_some(place)));
    let pool = proposed.pool();
    let (extensions, skipped) =
        parallel::join(true, || involve_extensions(pool), || unaffected(proposed, &old.collect(), resolver));
    let mut skipped = skipped?;
    // The imports of a file that is read are read, too. Otherwise, a type that it starts to use would look new. Imports come
    // before their files, so one pass from the end finds them all.
    for (file, has_extensions) in pool.files.iter().zip(extensions).rev() {
        if has_extensions || !skipped.contains_key(&*file.name) {
            for needed in file.imports.iter().map(|import| &import.path).chain([&file.name]) {
                skipped.remove(&**needed);
            }
        }
    }
    Ok(skipped.into_iter().filter(|(_, file)| *file != OldFile::BuiltIn).map(|(name, _)| name).collect())
}

/// A file is affected if it changed, has errors or imports an affected file, or if an import now means a different file. `old`
/// contains all old files by name, with their places if they are unchanged.
fn unaffected<'p>(
    proposed: &FileSet,
    old: &HashMap<&str, Option<&'p Place>>,
    resolver: &Resolver<'_>,
) -> Result<HashMap<Arc<str>, OldFile<'p>>> {
    let mut found: HashMap<Arc<str>, OldFile<'p>> = HashMap::default();
    // Imports come before the files that import them.
    for (id, file) in
        proposed.pool().file_ids().zip(&proposed.pool().files).filter(|(_, file)| !file.is_broken)
    {
        let place = match old.get(&*file.name) {
            Some(Some(place)) if proposed.is_own(id) => Some(*place),
            None if proposed.path(id).is_none() => None,
            _ => continue,
        };
        let root = place.and_then(|place| import_root(&place.path, &file.package));
        let mut has_same_imports = true;
        for import in &file.imports {
            has_same_imports = has_same_imports
                && match resolver.find(&import.written, place, root)? {
                    Some(old) => {
                        !import.is_missing && found.get(&import.path) == Some(&OldFile::Commit(&old))
                    }
                    None if syntax::bundled(&import.written).is_some() => {
                        import.path == import.written && found.contains_key(&import.path)
                    }
                    None => import.is_missing,
                };
        }
        if has_same_imports {
            found.insert(Arc::clone(&file.name), place.map_or(OldFile::BuiltIn, OldFile::Commit));
        }
    }
    Ok(found)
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
