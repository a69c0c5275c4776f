//! Finds the types that an existing version declares, but that cannot be found any more.

use std::cell::LazyCell;
use std::collections::BTreeMap;

use foldhash::HashMap;
use itertools::Itertools;

use crate::model::{Concern, OldNew, Property, StatedClaim, Version};
use crate::protobuf::FileSet;
use crate::protobuf::rules::not_compared;
use crate::protobuf::schema::element::Aspect;
use crate::protobuf::schema::{ElementId, Pool};
use crate::wording;

/// The fields and methods whose types are missing, the first in each file: the file of the type was removed, or the name or the
/// import is wrong. A type that was always missing has not changed.
pub fn find(version: &Version, OldNew { old, new }: OldNew<&FileSet>) -> Vec<StatedClaim> {
    let (pool, mut used) = (&**new.pool(), users(new.pool()));
    let known = LazyCell::new(|| users(old.pool()));
    used.retain(|key, user| !new.is_excluded(pool.file(*user)) && !known.contains_key(key));
    let types = LazyCell::new(|| declaring_files(old, new));
    let changes = used.into_iter().filter_map(|((name, _), user)| {
        // If the file has errors, they are the reason.
        let file = full_names(pool, user, name)
            .find_map(|name| types.get(&*name))
            .filter(|it| !new.is_broken(it))?;
        let (element, name) = (pool.full_name(user), wording::cut(name));
        let message = format!("`{element}` uses `{name}`, which only {} declares", version.name());
        let help =
            "restore it, correct the name or the import, or add `-I DIR` if another repository has it now";
        let change = not_compared::change(element, message, format!("it was in `{file}`: {help}"));
        Some(StatedClaim { concern: Concern::Property(Property::Type), ..change.located(new.locate(user)) })
    });
    changes.collect()
}

/// What a name may mean in a field or method: it may lack any start of the full name of their message or service.
fn full_names(pool: &Pool, user: ElementId, name: &str) -> impl Iterator<Item = String> {
    let scope = match user {
        ElementId::Field(id, ..) => &*pool[id].name,
        ElementId::Method(id, _) => &pool[id].name,
        _ => "",
    };
    let scopes = std::iter::successors(Some(scope), |it| Some(it.rsplit_once('.')?.0));
    scopes
        .map(move |scope| format!("{scope}.{name}"))
        .chain([name.to_owned()])
}

/// The unknown types of a schema, by name and file, each with the first field or method there that uses it.
fn users(pool: &Pool) -> BTreeMap<(&str, &str), ElementId> {
    let fields = pool.message_ids().flat_map(|id| {
        let fields = (0..).zip(&pool[id].fields);
        fields.filter_map(move |(at, it)| {
            Some((it.target.message()?, ElementId::Field(id, at, Aspect::Type)))
        })
    });
    let methods = pool
        .method_ids()
        .filter_map(|id| Some((id, pool.method(id)?)));
    let methods = methods.flat_map(|(id, it)| [(it.request, id), (it.response, id)]);
    let mut out = BTreeMap::new();
    for (used, user) in fields
        .chain(methods)
        .filter(|(used, _)| pool.is_unknown(*used))
    {
        out.entry((&*pool[used].name, &*pool[pool.file(user)].name))
            .or_insert(user);
    }
    out
}

/// The file of each type in an existing version, except excluded and third-party files. Of several copies, one that has errors now explains the most.
fn declaring_files<'f>(existing: &'f FileSet, proposed: &'f FileSet) -> HashMap<&'f str, &'f str> {
    let pool = existing.pool();
    let types = pool.messages.iter().map(|it| (&*it.name, it.file));
    let types = types.chain(pool.enums.iter().map(|it| (&*it.name, it.file)));
    let types = types.filter(|(_, id)| {
        !pool[*id].is_broken && !pool[*id].is_test() && !existing.is_excluded(*id)
    });
    let types = types.map(|(name, id)| (name, &*pool[id].name));
    types
        .sorted_by_cached_key(|(_, file)| (proposed.is_broken(file), *file))
        .collect()
}
