//! Finds the types that only the proposed version has read.
//!
//! If neither version finds an import, its types are compared by name, because nothing suggests that they changed.
//! If only the existing version lacks it, they must not pass as additions.

use std::sync::Arc;

use foldhash::{HashMap, HashSet};

use super::ProtobufEngine;
use super::missing_types::{first_users, one_sided_imports, scope_of};
use crate::compiler::schema::{ElementId, Target, possible_full_names};
use crate::lang::protobuf::FileSet;
use crate::model::rules::not_compared;
use crate::model::{Cause, FileViolation, OldNew, Origin};
use crate::wording;

/// Returns the violations for the existing and the proposed version at `indices`.
pub(super) fn find(engine: &ProtobufEngine, indices: OldNew<usize>) -> Vec<FileViolation> {
    let Some(files) = indices.map(|index| engine.sources(index)).both() else {
        return Vec::new();
    };
    if files.old.pool().unknown_types().next().is_none() {
        return Vec::new();
    }
    let mut violations = redeclared_types(engine, indices, files);
    violations.extend(imports_of_proposed_alone(engine, indices, files));
    violations
}

/// Whether a set from `protoc` is compared with sources on disk, which must then find its libraries.
///
/// Such a set does not mark them, so they may be the team's own files. In a commit, those would have been found.
pub(super) fn must_find_imports(origin: &Origin, existing: &FileSet, proposed: &FileSet) -> bool {
    let is_on_disk = matches!(origin, Origin::Path(_)) && existing.has_sources();
    is_on_disk && !proposed.has_sources() && !proposed.is_buf_image()
}

fn imports_of_proposed_alone(
    engine: &ProtobufEngine,
    indices: OldNew<usize>,
    OldNew { old, new }: OldNew<&FileSet>,
) -> Vec<FileViolation> {
    let origin = &engine.options.versions[indices.old].origin;
    if !must_find_imports(origin, old, new) {
        return Vec::new();
    }
    let is_excluded = |path: &str| {
        new.pool()
            .file_named(path)
            .is_some_and(|file| new.is_excluded(file))
    };
    let mut imports = one_sided_imports(old, new.pool());
    imports.retain(|import| !is_excluded(import));

    let report = |import: &str| {
        let message = format!(
            "`{}` was not compared, because `{origin}` imports it, but cannot find it",
            wording::cut(import)
        );
        let help = "pass the directory that has it with `-I DIR`";
        not_compared::change(Cause::MissingImport, import, message, help)
    };
    imports.into_iter().map(report).collect()
}

/// Reports the types that take the place of one from a missing import, as if `Grade` came from a downloaded
/// `grade.proto`, and the importer now declares it. It does not count if that import itself is now found.
fn redeclared_types(
    engine: &ProtobufEngine,
    indices: OldNew<usize>,
    OldNew { old, new }: OldNew<&FileSet>,
) -> Vec<FileViolation> {
    let (old_pool, pool) = (&**old.pool(), &**new.pool());

    // These names were unknown, and no longer are.
    let mut resolved = first_users(old_pool);
    let unknown = first_users(pool).into_iter();
    let still_unknown: HashSet<_> = unknown
        .map(|(used, user)| (scope_of(pool, user), used.type_name))
        .collect();
    resolved
        .retain(|used, user| !still_unknown.contains(&(scope_of(old_pool, *user), used.type_name)));
    if resolved.is_empty() {
        return Vec::new();
    }

    let mut added = added_types(engine, indices.new, OldNew { old, new });
    let mut violations = Vec::new();
    for (used, user) in resolved {
        let imports = old_pool[old_pool.file(user)].imports.iter();
        let unread = imports.filter(|import| import.is_missing && !old.is_broken(&import.path));
        let unread = wording::list(unread.map(|import| &*import.written));
        let mut meanings = possible_full_names(used.type_name, scope_of(old_pool, user));
        if let Some((name, id)) = meanings.find_map(|name| added.remove_entry(&*name))
            && !unread.is_empty()
        {
            let message = format!(
                "`{name}` replaces a type from {unread}, which was not found, so the two were not compared"
            );
            let help = "pass the directory of that import with `-I DIR`";
            let violation = not_compared::change(Cause::MissingImport, name, message, help);
            let files = engine.affected_files(indices.new, id).unwrap_or_default();
            violations.push(violation.located(new.locate(id)).affecting(files));
        }
    }
    violations
}

/// Returns the types that the root reaches or, without one, that any field or method has.
fn used_types(engine: &ProtobufEngine, index: usize, files: &FileSet) -> Vec<Target> {
    let pool = files.pool();
    if let Some(root) = engine.root_message(index) {
        return if Arc::ptr_eq(root.pool(), pool) {
            pool.reachable_types([root.root()])
        } else {
            Vec::new()
        };
    }
    let fields = pool.messages.iter().flat_map(|message| &message.fields);
    let payloads = pool
        .methods()
        .flat_map(|method| [method.request, method.response]);
    fields
        .map(|field| field.target)
        .chain(payloads.map(Target::Message))
        .collect()
}

/// Returns the types in use that only the new version declares, by their full names.
fn added_types<'s>(
    engine: &ProtobufEngine,
    new_index: usize,
    OldNew { old, new }: OldNew<&'s FileSet>,
) -> HashMap<&'s str, ElementId> {
    let (old_pool, pool) = (&**old.pool(), &**new.pool());
    let libraries = newly_found_files(OldNew { old, new });
    let old_names: HashSet<_> = old_pool
        .types()
        .filter(|&used| !old_pool.is_unknown_type(used))
        .filter_map(|used| old_pool.target_name(used))
        .collect();

    let mut added = HashMap::default();
    for used in used_types(engine, new_index, new) {
        if let (Some(name), Some(id)) = (pool.target_name(used), ElementId::from_target(used))
            && !pool.is_unknown_type(used)
            && !old_names.contains(name)
            && !libraries.contains(&*pool[pool.file(id)].name)
        {
            added.insert(name, id);
        }
    }
    added
}

/// Returns the imports that only the new version finds, and the files that they import.
fn newly_found_files(OldNew { old, new }: OldNew<&FileSet>) -> HashSet<&str> {
    let pool = new.pool();
    let missing = old.imports().filter(|import| import.is_missing);
    let missing: HashSet<_> = missing.map(|import| &import.written).collect();
    let found = new
        .imports()
        .filter(|import| missing.contains(&import.written));
    let found: Vec<_> = found
        .filter_map(|import| Some(&pool[pool.file_named(&import.path)?]))
        .collect();

    let mut libraries = pool.imported_by(found.iter().copied());
    libraries.extend(found.iter().map(|file| &*file.name));
    libraries
}
