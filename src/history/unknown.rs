//! Reports types that no file declares. Only their names are compared.

use std::cell::LazyCell;
use std::collections::BTreeMap;

use foldhash::{HashMap, HashSet};

use super::{Note, Subject};
use crate::schema::element::Aspect;
use crate::schema::link::import_root;
use crate::schema::{ElementId, MessageId, Pool, ServiceId, Target, simple_name};
use crate::source::{FileSet, Input, InputError, Location, is_test_or_third_party, version_name};
use crate::{proto, wording};

/// Adds a note about missing types, except in files that were not edited since a commit. A type that an existing version declares is
/// an error: its file was removed, or its name or import is wrong. Third-party files may be replaced by others from elsewhere.
pub fn report_unknown_types(proposed: &FileSet, existing: &[&Input], subject: &mut Subject) {
    let mut unknown: BTreeMap<&str, Option<Location>> = BTreeMap::new();
    let used = users(proposed.pool());
    let existing = existing.iter().filter_map(|input| Some((*input, &**input.files()?)));
    let older: Vec<_> = existing
        .clone()
        .filter(|_| !used.is_empty())
        .map(|(input, files)| {
            (input, files, users(files.pool()), LazyCell::new(|| declaring_files(files, proposed)))
        })
        .collect();
    let current_files = LazyCell::new(|| declared(proposed).collect::<HashMap<_, _>>());
    let mut is_unedited = HashMap::default();
    let mut reported = HashSet::default();
    for ((name, file), user) in used {
        let place = || proposed.locate(user);
        // As in Protobuf, the name may lack the package of the message or service that uses it.
        let scopes =
            || std::iter::successors(Some(scope(proposed.pool(), user)), |it| Some(it.rsplit_once('.')?.0));
        let full_names = || scopes().map(|scope| format!("{scope}.{name}")).chain([name.to_owned()]);
        // The file may have lacked the type before, too.
        let mut newly_unknown = older
            .iter()
            .rev()
            .filter(|(_, old, used, _)| !old.is_skipped(file) && !used.contains_key(&(name, file)));
        let found = newly_unknown.find_map(|(input, _, _, types)| {
            full_names()
                .find_map(|name| types.get(&*name))
                .map(|file| (version_name(&input.label, input.version), file))
        });
        let Some((version, file)) = found.filter(|_| !proposed.is_excluded(proposed.pool().file(user)))
        else {
            let is_unchanged = older.last().is_some_and(|(input, old, used, _)| {
                let has_same_text = || proposed.text(file).is_some_and(|text| old.text(file) == Some(text));
                let was_unknown = input.is_from_git() && used.contains_key(&(name, file));
                old.is_skipped(file)
                    || (was_unknown && *is_unedited.entry(file).or_insert_with(has_same_text))
            });
            if !is_unchanged && !proposed.is_excluded(proposed.pool().file(user)) {
                unknown.entry(name).or_insert_with(place);
            }
            continue;
        };
        // The errors of the file are the reason.
        if proposed.is_broken(file) || !reported.insert((*file, simple_name(name))) {
            continue;
        }
        let message = format!("cannot find `{}`, which exists in {version}", wording::cut(name));
        let help = if proto::bundled(file).is_some() {
            format!("add `import \"{file}\";`")
        } else if let Some(file) = full_names().find_map(|name| current_files.get(&*name)) {
            let user = &proposed.pool()[proposed.pool().file(user)];
            let path = import_root(&user.name, &user.package)
                .and_then(|root| file.strip_prefix(root)?.strip_prefix('/'));
            format!("add or correct the import of the file that declares it, `{}`", path.unwrap_or(file))
        } else {
            format!(
                "it was in `{file}`: restore it, correct the name or the import, or add `-I DIR`; if another \
                 repository has it now, leave out its package: `--exclude PACKAGE`"
            )
        };
        let error = InputError::new("missing-type", &subject.proposed, message).help(help);
        subject.add_errors([InputError { location: place(), ..error }]);
    }
    let current: HashSet<&str> = proposed.pool().unknown_types().collect();
    for name in
        existing.flat_map(|(_, files)| files.pool().unknown_types()).filter(|name| !current.contains(name))
    {
        unknown.entry(name).or_default();
    }
    if unknown.is_empty() || subject.comparisons.iter().all(|comparison| comparison.identical) {
        return;
    }
    let names = if unknown.len() == 1 { "its name is" } else { "their names are" };
    let list = wording::list(unknown.keys().copied());
    let is_only_old = proposed.pool().unknown_types().next().is_none();
    let place = if is_only_old { " in an old version" } else { "" };
    let help = "unless a name or an import is wrong, add the directory with the missing files: `-I DIR`";
    subject.notes.push(Note {
        // Today's files cannot stand in for those that only an older version lacks.
        help: (!is_only_old).then(|| help.to_owned()),
        location: unknown.into_values().flatten().next(),
        ..Note::about_run(format!("cannot find {list}{place}, so only {names} compared"))
    });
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

/// The full name of the message or service around a field or method.
fn scope(pool: &Pool, user: ElementId) -> &str {
    match user {
        ElementId::Field(id, ..) => &pool[id].name,
        ElementId::Method(id, _) => &pool[id].name,
        _ => "",
    }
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
