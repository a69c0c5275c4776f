//! Finds the unresolved types that leave a check undecided.
//!
//! An unknown type is not an error in itself, since it can come from an unavailable import. If an
//! earlier version declared it, however, then either its file was removed or a name or import is
//! wrong. For the other unknown types, this module finds the imports that a note should ask for.
//!
//! A deployment check is stricter. The broker compares every type that the topic's root reaches, so each
//! unknown one is reported, even if no version declares it.

use std::collections::{BTreeMap, BTreeSet};

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::ProtobufEngine;
use crate::compiler::OPTION_FILES;
use crate::compiler::schema::{
    Aspect, ElementId, Import, ImportKind, MessageId, Pool, Schema, Service, Target,
    possible_full_names,
};
use crate::lang::protobuf::FileSet;
use crate::model::rules::not_compared;
use crate::model::{Cause, DedupKey, FileViolation, OldNew, Property, Version};
use crate::wording;

/// A use of an unresolved type in a file.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct UnknownUse<'a> {
    /// The type name as written.
    pub(super) type_name: &'a str,
    file: &'a str,
}

/// Reports each missing type once per file, at the first field or method that uses it.
///
/// `existing` is the version that `files.old` belongs to.
pub fn find(existing: &Version, files: OldNew<&FileSet>) -> Vec<(ElementId, FileViolation)> {
    let users = users_of_newly_unknown_types(files);
    if users.is_empty() {
        return Vec::new();
    }

    let pool = &**files.new.pool();
    let old_files = declaring_files(files);
    let new_files = declaring_files(files.swapped());
    let old_uses = files_with_used_files(files.old.pool());
    let mut violations = Vec::new();
    for (UnknownUse { type_name, file }, user) in users {
        let mut meanings = possible_full_names(type_name, scope_of(pool, user));
        let Some((name, old_file)) = meanings.find_map(|name| old_files.get_key_value(&*name))
        else {
            continue;
        };
        // If the file that declared the type now has errors, they explain why the type is missing
        // and are already reported.
        if files.new.is_broken(old_file) {
            continue;
        }
        // If the declaring file is unchanged, it might simply not have been loaded. In that case,
        // report the type only if the referencing file could resolve it before.
        let is_same = files.old.has_same_text(files.new, old_file);
        if is_same && !old_uses.contains(&(file, *old_file)) {
            continue;
        }

        let violation = match new_files.get(name) {
            Some(new_file) if pool[pool.file(user)].describe_wrong_case().is_none() => {
                let cause = format!(", but does not import its file, `{new_file}`");
                let help = "correct the import, or add its directory with `-I DIR`".to_owned();
                report(pool, user, type_name, &cause, help).caused_by(Cause::LostDefinition)
            }
            _ if files.old.locks.cached.contains_key(*old_file) => {
                let module = &files.old.locks.cached[*old_file].module;
                let cause = format!(", which {} took from `{module}`", existing.name());
                let help =
                    "in `buf.lock`, pin a commit that has the type, or correct the name or import"
                        .to_owned();
                report(pool, user, type_name, &cause, help).caused_by(Cause::LostDefinition)
            }
            _ => report_formerly_declared(pool, user, type_name, existing, old_file),
        };
        violations.push((user, violation.located(files.new.locate(user))));
    }
    violations
}

impl ProtobufEngine {
    /// Reports the unknown types that the roots of two versions reach. Like [`find`], it picks the first field
    /// in each file that uses a type. A type that both versions lack is only reported in the new one.
    pub fn missing_types_of_roots(&self, indices: OldNew<usize>) -> Vec<FileViolation> {
        let Some(OldNew { old, new }) = self.root_messages(indices) else {
            return Vec::new();
        };
        // File names can differ between versions, and each package can have its own `Status`.
        let package =
            |schema: &Schema, user| schema.pool()[schema.pool().file(user)].package.clone();
        let new_users = users_of_reached_types(&new);
        let mut reported = HashSet::default();
        for (unknown, &user) in &new_users {
            reported.insert((package(&new, user), unknown.type_name));
        }
        let mut old_users = users_of_reached_types(&old);
        old_users
            .retain(|unknown, user| !reported.contains(&(package(&old, *user), unknown.type_name)));

        let mut violations = Vec::new();
        for (user, violation) in report_missing_imports(&new, new_users, "") {
            violations.push(violation.located(self.locate(indices.new, user)));
        }
        let place = format!(" in {}", self.options.versions[indices.old].name());
        for (user, violation) in report_missing_imports(&old, old_users, &place) {
            violations.push(violation.formerly_at(self.locate(indices.old, user)));
        }
        violations
    }
}

/// Like [`first_users`], but only among the fields of the messages that the root reaches.
fn users_of_reached_types(schema: &Schema) -> BTreeMap<UnknownUse<'_>, ElementId> {
    let pool = schema.pool();
    let reached: HashSet<_> = pool.reachable_types([schema.root()]).into_iter().collect();
    first_users_among(pool, |user| {
        let ElementId::Field(id, ..) = user else {
            return false;
        };
        let owner = pool[id].parent.filter(|_| pool[id].map_entry).unwrap_or(id);
        reached.contains(&Target::Message(owner))
    })
}

/// Reports each of the `users` in `schema`, and asks for its missing imports. `place` is empty for the proposed
/// version, and otherwise names the version, as in ` in v1.proto`.
fn report_missing_imports(
    schema: &Schema,
    users: BTreeMap<UnknownUse<'_>, ElementId>,
    place: &str,
) -> Vec<(ElementId, FileViolation)> {
    let pool = schema.pool();
    let imports = imports_of_unknown_types(schema).into_iter();
    let imports: BTreeSet<&str> = imports.map(|import| &*import.written).collect();
    let add_root = wording::add_import_roots(&imports);

    let mut violations = Vec::new();
    for (UnknownUse { type_name, .. }, user) in users {
        let (cause, help) = match pool[pool.file(user)].describe_wrong_case() {
            Some(cause) => (cause, wording::FIX_THE_CASE.to_owned()),
            None => (wording::ask_for_imports(&imports), add_root.clone()),
        };
        let rest = format!("{place}, but {cause}");
        violations.push((user, report(pool, user, type_name, &rest, help)));
    }
    violations
}

/// Returns the imports that `lacking` cannot resolve, but whose types `complete` uses.
pub fn one_sided_imports<'p>(lacking: &FileSet, complete: &'p Pool) -> BTreeSet<&'p str> {
    let missing: HashSet<_> = lacking
        .imports()
        .filter(|import| import.is_missing && !lacking.is_broken(&import.path))
        .map(|import| &import.written)
        .collect();
    if missing.is_empty() {
        return BTreeSet::new();
    }

    let uses = files_with_used_files(complete);
    let mut imports = BTreeSet::new();
    for file in &complete.files {
        for import in &file.imports {
            if missing.contains(&import.written) && uses.contains(&(&*file.name, &*import.path)) {
                imports.insert(&*import.written);
            }
        }
    }
    imports
}

/// Returns the new imports that were not found, in the files that use a new unknown type.
pub fn new_imports(OldNew { old, new }: OldNew<&FileSet>) -> Vec<String> {
    let old_imports: HashSet<_> = old.imports().map(|import| &import.written).collect();
    let old_types: HashSet<_> = old.pool().unknown_types().collect();
    let pool = new.pool();
    users_of_newly_unknown_types(OldNew { old, new })
        .into_iter()
        // Under another file name, such as `v2.proto`, all unknown types look new.
        .filter(|(unknown, _)| {
            old.texts.contains_key(unknown.file) || !old_types.contains(unknown.type_name)
        })
        .map(|(_, user)| pool.file(user))
        .unique()
        .filter(|&file| new.is_own(file))
        .flat_map(|file| candidates_among(&pool[file].imports))
        .filter(|import| import.kind != ImportKind::Option)
        .filter(|import| !old_imports.contains(&import.written) && !new.is_broken(&import.path))
        .map(|import| import.written.to_string())
        .collect()
}

/// Returns the missing imports that may declare the unknown types that the root of `schema` reaches. The
/// result is only empty if it reaches none.
pub fn imports_of_unknown_types(schema: &Schema) -> Vec<&Import> {
    let pool = schema.pool();
    let reached = pool.reachable_types([schema.root()]).into_iter();
    let is_unknown = |field| pool.is_unknown_type(pool.used_type(field));
    let users = reached
        .filter_map(Target::message)
        .filter(|&id| pool[id].fields.iter().any(is_unknown));
    let files = users.map(|id| pool[id].file).unique().collect_vec();
    if files.is_empty() {
        return Vec::new();
    }

    let direct = files.iter().flat_map(|&id| &pool[id].imports);
    // A type can also come from the `import public` of another file.
    let is_public = |import: &&Import| import.kind == ImportKind::Public;
    candidates_among(direct.chain(schema.missing_imports().filter(is_public)))
}

/// Returns the missing ones among `imports` that may declare unknown types. Only its name suggests
/// that an import supplies options, so `shipping/options.proto` counts if there is no other candidate.
fn candidates_among<'p>(imports: impl IntoIterator<Item = &'p Import>) -> Vec<&'p Import> {
    const OPTION_NAMES: [&str; 4] = [
        "options.proto",
        "annotations.proto",
        "nanopb.proto",
        "scalapb.proto",
    ];
    let missing = imports.into_iter().filter(|import| import.is_missing);
    let (of_options, others): (Vec<_>, Vec<_>) = missing.partition(|import| {
        let known = OPTION_FILES.iter().map(|known| known.path);
        let mut ends = known.chain(OPTION_NAMES);
        import.kind == ImportKind::Option || ends.any(|end| import.written.ends_with(end))
    });
    if others.is_empty() {
        of_options
    } else {
        others
    }
}

/// Reports the services in the libraries that the new version lacks. A deleted package that a forgotten
/// import still names looks just like a library, so these must not pass.
pub fn services_of_libraries(OldNew { old, new }: OldNew<&FileSet>) -> Vec<FileViolation> {
    let libraries = old.libraries_missing_from(new);
    let mut violations = Vec::new();
    for Service { name, file, .. } in &old.pool().services {
        let path = &*old.pool()[*file].name;
        if libraries.contains(path) && old.is_own(*file) {
            let message = format!("service `{name}` was not compared because `{path}` is missing");
            let help = "restore the file or, if it is a library, add its directory with `-I DIR`";
            violations.push(not_compared::change(
                Cause::MissingImport,
                &**name,
                message,
                help,
            ));
        }
    }
    violations
}

/// Returns the first use of each unresolved type in each new file, skipping excluded files and
/// types that were already unresolved.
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

fn report_formerly_declared(
    pool: &Pool,
    user: ElementId,
    type_name: &str,
    existing: &Version,
    old_file: &str,
) -> FileViolation {
    // An import with the wrong case may be the cause, unless `old_file` is imported successfully. The
    // type was then deleted from that file.
    let file = &pool[pool.file(user)];
    let imports_old_file = file
        .imports
        .iter()
        .any(|import| *import.path == *old_file && !import.is_missing);
    let (cause, help) = match file.describe_wrong_case() {
        Some(cause) if !imports_old_file => {
            (format!(", but {cause}"), wording::FIX_THE_CASE.to_owned())
        }
        _ => (
            format!(", which is only declared in {}", existing.name()),
            format!(
                "restore the type in `{old_file}`, fix the name or import, or add `-I DIR` if it \
                 moved to another repository"
            ),
        ),
    };
    report(pool, user, type_name, &cause, help).caused_by(Cause::LostDefinition)
}

/// Reports that `user` has an unknown type. `rest` continues the message after the name of the type.
fn report(
    pool: &Pool,
    user: ElementId,
    type_name: &str,
    rest: &str,
    help: String,
) -> FileViolation {
    let element = pool.full_name(user);
    let message = format!("`{element}` uses `{}`{rest}", wording::cut(type_name));

    let mut violation = not_compared::change(Cause::MissingImport, element, message, help);
    // The comparison rules can report the same problem as a type change, so use their deduplication
    // key.
    violation.dedup_key = DedupKey::Property(Property::Type);
    violation
}

/// Returns the first field or method in each file that uses each unknown type.
pub(super) fn first_users(pool: &Pool) -> BTreeMap<UnknownUse<'_>, ElementId> {
    first_users_among(pool, |_| true)
}

fn first_users_among(
    pool: &Pool,
    is_candidate: impl Fn(ElementId) -> bool,
) -> BTreeMap<UnknownUse<'_>, ElementId> {
    let mut users = BTreeMap::new();
    let mut record = |used: MessageId, user: ElementId| {
        if pool.is_unknown(used) && is_candidate(user) {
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

/// Returns `(file, dependency)` name pairs, where `file` uses a type from `dependency`.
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

/// Returns the full name of the message or service enclosing a field or method.
pub(super) fn scope_of(pool: &Pool, user: ElementId) -> &str {
    match user {
        ElementId::Field(message, ..) => &pool[message].name,
        ElementId::Method(service, _) => &pool[service].name,
        _ => "",
    }
}

/// Maps the full name of each old type to its file. Broken, excluded, test and third-party files
/// are skipped, and so are the dependencies of a buf image, and those that buf's cache lacks.
fn declaring_files(files: OldNew<&FileSet>) -> HashMap<&str, &str> {
    let pool = files.old.pool();
    let messages = pool.messages.iter().map(|item| (&*item.name, item.file));
    let enums = pool.enums.iter().map(|item| (&*item.name, item.file));
    let mut dependencies = files.old.dependencies_missing_from(files.new);
    dependencies.extend(FileSet::files_behind_uncached_pins(files));

    let mut declarations = Vec::new();
    for (type_name, id) in messages.chain(enums) {
        let file = &pool[id];
        let is_foreign = file.is_test_or_third_party() || dependencies.contains(&*file.name);
        if !file.is_broken && !is_foreign && !files.old.is_excluded(id) {
            declarations.push((type_name, &*file.name));
        }
    }

    // The last copy wins. Prefer a copy that now has errors, since it is the likeliest cause.
    declarations
        .into_iter()
        .sorted_by_cached_key(|&(_, file)| (files.new.is_broken(file), file))
        .collect()
}
