//! Reports types that no file declares. Only their names are compared.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use foldhash::{HashMap, HashSet};

use crate::model::{ErrorKind, InputError, Origin, Version};
use crate::protobuf::schema::element::Aspect;
use crate::protobuf::schema::{ElementId, MessageId, Pool, ServiceId, Target, simple_name};
use crate::protobuf::{FileSet, is_test_or_third_party};
use crate::wording;

/// The files of a version, with its name.
pub type Files<'a> = (&'a Version, &'a FileSet);

/// Returns an error for each missing type that an existing version declares: its file was removed, or its name or import is wrong.
/// Also returns the names of the other missing types, except those in files that were not edited since a commit.
pub fn find<'a>(
    existing: &[Files<'a>],
    (version, proposed): Files<'a>,
) -> (Vec<InputError>, BTreeSet<&'a str>) {
    let (pool, used) = (&**proposed.pool(), users(proposed.pool()));
    let older: Vec<_> = existing
        .iter()
        .filter(|_| !used.is_empty())
        .map(|&(version, files)| {
            (version, files, users(files.pool()), LazyCell::new(|| declaring_files(files, proposed)))
        })
        .collect();
    let current: HashSet<&str> = pool.unknown_types().collect();
    let old_names = existing.iter().flat_map(|(_, files)| files.pool().unknown_types());
    let mut names: BTreeSet<&str> = old_names.filter(|name| !current.contains(name)).collect();
    let (mut errors, mut reported, mut is_unedited) = (Vec::new(), HashSet::default(), HashMap::default());

    for (key @ (name, file), user) in
        used.into_iter().filter(|(_, user)| !proposed.is_excluded(pool.file(*user)))
    {
        // The file may have lacked the type before, too.
        let mut newly_missing =
            older.iter().rev().filter(|(_, old, used, _)| !old.is_skipped(file) && !used.contains_key(&key));
        let declared = newly_missing.find_map(|(version, _, _, types)| {
            Some((version, *full_names(pool, user, name).find_map(|name| types.get(&*name))?))
        });
        match declared {
            // The errors of the file are the reason.
            Some((_, file)) if proposed.is_broken(file) || !reported.insert((file, simple_name(name))) => {}
            Some((old, file)) => {
                let message = format!("cannot find `{}`, which exists in {}", wording::cut(name), old.name());
                let help = format!(
                    "it was in `{file}`: restore it, correct the name or the import, or add `-I DIR`; if another repository has \
                     it now, leave out its package: `--exclude PACKAGE`"
                );
                let error = InputError::new(ErrorKind::MissingType, &version.origin, message).help(help);
                errors.push(InputError { location: proposed.locate(user), ..error });
            }
            None => {
                let is_unchanged = older.last().is_some_and(|(version, old, used, _)| {
                    let has_same_text =
                        || proposed.text(file).is_some_and(|text| old.text(file) == Some(text));
                    let was_missing =
                        matches!(version.origin, Origin::Commit { .. }) && used.contains_key(&key);
                    old.is_skipped(file)
                        || (was_missing && *is_unedited.entry(file).or_insert_with(has_same_text))
                });
                names.extend((!is_unchanged).then_some(name));
            }
        }
    }
    (errors, names)
}

/// What a name may mean in a field or method: it may lack any start of the full name of their message or service.
fn full_names(pool: &Pool, user: ElementId, name: &str) -> impl Iterator<Item = String> {
    let scope = match user {
        ElementId::Field(id, ..) => &*pool[id].name,
        ElementId::Method(id, _) => &pool[id].name,
        _ => "",
    };
    let scopes = std::iter::successors(Some(scope), |it| Some(it.rsplit_once('.')?.0));
    scopes.map(move |scope| format!("{scope}.{name}")).chain([name.to_owned()])
}

/// The unknown types of a schema, by name and file, each with the first field or method there that uses it.
fn users(pool: &Pool) -> BTreeMap<(&str, &str), ElementId> {
    let count = pool.unknown_types().count();
    let first = pool.messages.len() - count;
    let mut out = BTreeMap::new();
    if count == 0 {
        return out;
    }
    let mut add = |target: MessageId, user: ElementId| {
        if target.0 as usize >= first {
            out.entry((&*pool[target].name, &*pool[pool.file(user)].name)).or_insert(user);
        }
    };
    for id in pool.message_ids() {
        for (at, field) in (0..).zip(&pool[id].fields) {
            if let Target::Message(target) = field.target {
                add(target, ElementId::Field(id, at, Aspect::Type));
            }
        }
    }
    for (service, id) in pool.services.iter().zip(0..) {
        for (at, method) in (0..).zip(&service.methods) {
            for target in [method.request, method.response] {
                add(target, ElementId::Method(ServiceId(id), at));
            }
        }
    }
    out
}

/// The file of each type in an existing version. Of several copies, one that has errors now explains the most.
fn declaring_files<'f>(existing: &'f FileSet, proposed: &'f FileSet) -> HashMap<&'f str, &'f str> {
    let skipped = declared(proposed).filter(|(_, file)| existing.is_skipped(file));
    let mut types: Vec<_> = declared(existing).chain(skipped).collect();
    types.sort_by_cached_key(|(_, file)| (proposed.is_broken(file), *file));
    types.into_iter().collect()
}

/// The full names of the types in an input, and their files. Leaves out excluded and third-party files.
fn declared(files: &FileSet) -> impl Iterator<Item = (&str, &str)> {
    let pool = files.pool();
    let messages = pool.messages.iter().map(|message| (&*message.name, message.file));
    let types = messages.chain(pool.enums.iter().map(|found| (&*found.name, found.file)));
    types.filter_map(move |(name, id)| {
        let file = &pool[id];
        let is_left_out =
            file.is_broken || is_test_or_third_party(&file.name, &file.package) || files.is_excluded(id);
        (!is_left_out).then_some((name, &*file.name))
    })
}
