//! Finds the types that an existing version declares, but that cannot be found any more.
//!
//! A schema may use types from imports that we do not have, so an unknown type is no error in
//! itself. But if an earlier version declared it, then its file was removed, or a name or an import
//! is wrong.

use std::collections::BTreeMap;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use crate::lang::protobuf::FileSet;
use crate::lang::protobuf::schema::{Aspect, ElementId, MessageId, Pool};
use crate::model::rules::not_compared;
use crate::model::{DedupKey, FileViolation, OldNew, Property, Version};
use crate::wording;

/// A file that uses a type which it cannot find.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct UnknownUse<'a> {
    /// The name of the type, as it is written.
    type_name: &'a str,
    file: &'a str,
}

/// Reports each missing type once for each file, at the first field or method that uses it.
///
/// `existing` is the version that has the old files.
pub fn find(existing: &Version, files: OldNew<&FileSet>) -> Vec<(ElementId, FileViolation)> {
    let users = users_of_newly_unknown_types(files);
    if users.is_empty() {
        return Vec::new();
    }

    let pool = &**files.new.pool();
    let old_files = declaring_files(files);
    let old_uses = files_with_used_files(files.old.pool());
    let mut violations = Vec::new();
    for (UnknownUse { type_name, file }, user) in users {
        let mut meanings = possible_full_names(type_name, scope_of(pool, user));
        let Some(old_file) = meanings.find_map(|name| old_files.get(&*name)) else {
            continue;
        };
        // If that file has errors now, they are the reason, and are reported.
        if files.new.is_broken(old_file) {
            continue;
        }
        // An unchanged file may simply not have been read. Its type only counts as missing if the
        // old version of the user's file could find it.
        let is_same = files
            .old
            .text(old_file)
            .is_some_and(|text| Some(text) == files.new.text(old_file));
        if is_same && !old_uses.contains(&(file, *old_file)) {
            continue;
        }

        let violation = report(pool.full_name(user), type_name, existing, old_file);
        violations.push((user, violation.located(files.new.locate(user))));
    }
    violations
}

/// Returns the first user of each type that a new file cannot find, unless the old file could not
/// find it either, or the file is excluded.
fn users_of_newly_unknown_types(files: OldNew<&FileSet>) -> BTreeMap<UnknownUse<'_>, ElementId> {
    let pool = files.new.pool();
    let mut users = first_users(pool);
    users.retain(|_, user| !files.new.is_excluded(pool.file(*user)));

    if !users.is_empty() {
        let old_users = first_users(files.old.pool());
        users.retain(|unknown, _| !old_users.contains_key(unknown));
    }
    users
}

fn report(element: String, type_name: &str, existing: &Version, old_file: &str) -> FileViolation {
    let message = format!(
        "`{element}` uses `{}`, which only {} declares",
        wording::cut(type_name),
        existing.name()
    );
    let help = format!(
        "it was in `{old_file}`: restore it, correct the name or the import, or add `-I DIR` if \
         another repository has it now"
    );

    let mut violation = not_compared::change(element, message, help);
    // A comparison may object to the same type, and users should get only one finding.
    violation.dedup_key = DedupKey::Property(Property::Type);
    violation
}

/// Returns the first field or method in each file that uses each unknown type.
fn first_users(pool: &Pool) -> BTreeMap<UnknownUse<'_>, ElementId> {
    let mut users = BTreeMap::new();
    let mut record = |used: MessageId, user: ElementId| {
        if pool.is_unknown(used) {
            let unknown = UnknownUse {
                type_name: &pool[used].name,
                file: &pool[pool.file(user)].name,
            };
            users.entry(unknown).or_insert(user);
        }
    };

    for message in pool.message_ids() {
        for (index, field) in (0..).zip(&pool[message].fields) {
            if let Some(used) = field.target.message() {
                record(used, ElementId::Field(message, index, Aspect::Type));
            }
        }
    }
    for id in pool.method_ids() {
        if let Some(method) = pool.method(id) {
            record(method.request, id);
            record(method.response, id);
        }
    }
    users
}

/// Returns the name of each file, together with that of each file whose types it uses.
fn files_with_used_files(pool: &Pool) -> HashSet<(&str, &str)> {
    let file_name = |element| &*pool[pool.file(element)].name;

    let mut uses = HashSet::default();
    for message in pool.message_ids() {
        for field in &pool[message].fields {
            if let Some(used) = ElementId::from_target(field.target) {
                uses.insert((file_name(ElementId::Message(message)), file_name(used)));
            }
        }
    }
    for id in pool.method_ids() {
        let Some(method) = pool.method(id) else {
            continue;
        };
        for message in [method.request, method.response] {
            uses.insert((file_name(id), file_name(ElementId::Message(message))));
        }
    }
    uses
}

/// Returns the full name of the message around a field, or of the service around a method.
fn scope_of(pool: &Pool, user: ElementId) -> &str {
    match user {
        ElementId::Field(message, ..) => &pool[message].name,
        ElementId::Method(service, _) => &pool[service].name,
        _ => "",
    }
}

/// Returns what a name may mean in a scope, starting with the innermost meaning.
fn possible_full_names(name: &str, scope: &str) -> impl Iterator<Item = String> {
    let scopes = std::iter::successors(Some(scope), |scope| {
        scope.rsplit_once('.').map(|(outer, _)| outer)
    });
    scopes
        .map(move |scope| format!("{scope}.{name}"))
        .chain([name.to_owned()])
}

/// Returns the file of each type in the old version, by the type's full name. Broken, excluded,
/// test and third-party files do not count.
fn declaring_files(files: OldNew<&FileSet>) -> HashMap<&str, &str> {
    let pool = files.old.pool();
    let messages = pool.messages.iter().map(|item| (&*item.name, item.file));
    let enums = pool.enums.iter().map(|item| (&*item.name, item.file));

    let mut declarations = Vec::new();
    for (type_name, id) in messages.chain(enums) {
        let file = &pool[id];
        if !file.is_broken && !file.is_test_or_third_party() && !files.old.is_excluded(id) {
            declarations.push((type_name, &*file.name));
        }
    }

    // Of several copies, the last one stays in the map. One that has errors now explains the most.
    declarations
        .into_iter()
        .sorted_by_cached_key(|&(_, file)| (files.new.is_broken(file), file))
        .collect()
}
