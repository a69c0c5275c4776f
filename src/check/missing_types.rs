//! Finds the types that an existing version declares, but that cannot be found any more.

use std::cell::LazyCell;
use std::collections::BTreeMap;

use foldhash::HashMap;

use crate::model::{Difference, Edit, FileChange, OldNew, Version};
use crate::protobuf::rules::not_compared;
use crate::protobuf::schema::element::Aspect;
use crate::protobuf::schema::{ElementId, MessageId, Pool, ServiceId, Target};
use crate::protobuf::{FileSet, is_test_or_third_party};
use crate::wording;

/// The fields and methods whose types are missing, the first in each file: the file of the type was removed, or the name or the
/// import is wrong. A type that was always missing has not changed.
pub fn find(version: &Version, OldNew { old, new }: OldNew<&FileSet>) -> Vec<FileChange> {
    let (pool, mut used) = (&**new.pool(), users(new.pool()));
    let known = LazyCell::new(|| users(old.pool()));
    used.retain(|key @ (_, file), user| {
        !new.is_excluded(pool.file(*user)) && !old.is_skipped(file) && !known.contains_key(key)
    });
    let types = LazyCell::new(|| declaring_files(old, new));
    let changes = used.into_iter().filter_map(|((name, _), user)| {
        let file = full_names(pool, user, name).find_map(|name| types.get(&*name))?;
        // If the file has errors, they are the reason.
        (!new.is_broken(file)).then(|| FileChange {
            location: new.locate(user),
            ..change(pool.full_name(user), name, file, version)
        })
    });
    changes.collect()
}

fn change(element: String, name: &str, file: &str, version: &Version) -> FileChange {
    let message =
        format!("`{element}` uses `{}`, which only {} declares", wording::cut(name), version.name());
    let help = format!(
        "it was in `{file}`: restore it, correct the name or the import, or add `-I DIR` if another repository has it now"
    );
    let change = not_compared::change(element, message, help);
    FileChange { difference: Difference { edit: Edit::Type, ..change.difference }, ..change }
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
