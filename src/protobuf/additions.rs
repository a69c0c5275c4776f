//! Decides whether changed files only add things, so that files which import them need not be read.

#![expect(clippy::disallowed_names, reason = "old style, to be replaced")]

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::FileSet;
use super::comparison::{Options, compare_files};
use super::diff::Earlier;
use super::packages::PackageHistory;
use super::rules::field_behavior_changed::is_required;
use super::schema::{Enum, FileId, ImportKind, Pool};
use crate::model::{Direction, Levels, OldNew};

/// Whether no rule finds more than additions and deprecations, in any profile but `pulsar`. Nobody needs to know who uses those.
pub fn only_adds(files: OldNew<&FileSet>, earlier: &[Earlier]) -> bool {
    let earlier = &|| earlier.to_vec();
    let options = Options {
        directions: &Direction::BOTH,
        as_broker: false,
        is_wanted: &|_| true,
        earlier,
    };
    let compared = compare_files(files, &PackageHistory::default(), options);
    // An extension may have the number of one in any other file.
    let extensions = files.map(|files| {
        let extending = files
            .own_files()
            .iter()
            .map(|id| &files.pool()[*id])
            .filter(|file| file.has_extensions);
        extending
            .map(|file| (&file.name, files.text(&file.name)))
            .collect::<HashMap<_, _>>()
    });
    files.old.broken().is_empty()
        && files.new.broken().is_empty()
        && extensions.old == extensions.new
        && !compared.is_incomplete
        && compared.differences.iter().all(
            |difference @ super::difference::Found { site: cause, .. }| {
                // A request in any other file may use a new field.
                let field = cause.at.new.and_then(|it| files.new.pool().field(it));
                difference.levels == Levels::Info && !field.is_some_and(is_required)
            },
        )
}

/// The names of the own files that may mean something else to those that import them: a new type can hide one with the same name in
/// another package, and a new value of a closed enum is a break if a field uses it.
pub fn changed_for_importers(files: OldNew<&FileSet>) -> HashSet<&str> {
    let pools = files.map(|files| &**files.pool());
    let old_ids: HashMap<&str, FileId> = files
        .old
        .own_files()
        .iter()
        .map(|id| (&*pools.old[*id].name, *id))
        .collect();
    let mut changed: HashSet<&str> = old_ids
        .keys()
        .filter(|name| !files.new.texts.contains_key(**name))
        .copied()
        .collect();
    // Imports come before their files.
    for (id, file) in pools
        .new
        .file_ids()
        .zip(&pools.new.files)
        .filter(|(id, _)| files.new.is_own(*id))
    {
        // The pool has neither the extension ranges, nor which types are `local`.
        let may_refuse = &*file.dialect >= "edition 2024" && file.dialect.starts_with("edition")
            || pools.new.messages_of(id).any(|it| pools.new[it].extensible);
        let is_same = old_ids.get(&*file.name).is_some_and(|old| {
            surface(pools.old, *old) == surface(pools.new, id)
                && (!may_refuse || files.old.text(&file.name) == files.new.text(&file.name))
        });
        let passes_on = file
            .imports
            .iter()
            .any(|it| it.kind == ImportKind::Public && changed.contains(&*it.path));
        changed.extend((!is_same || passes_on).then_some(&*file.name));
    }
    changed
}

/// What other files depend on.
fn surface(pool: &Pool, id: FileId) -> impl PartialEq {
    let messages = pool
        .messages_of(id)
        .map(|it| &pool[it])
        .filter(|it| it.parent.is_none() || it.extensible);
    let messages = messages.map(|it| (&it.name, it.extensible)).collect_vec();
    let is_exact =
        |it: &Enum| it.closed || !it.values.iter().map(|value| value.number).all_unique();
    let enums = pool
        .enums_of(id)
        .iter()
        .map(|it| (&it.name, is_exact(it).then_some(&it.values)))
        .collect_vec();
    let services: Vec<_> = pool.services_of(id).iter().map(|it| &it.name).collect();
    (
        &pool[id].package,
        &pool[id].imports,
        messages,
        enums,
        services,
    )
}
