//! Decides which unmatched declarations to report as removed or added.

use foldhash::{HashMap, HashSet};

use super::files::FileMatches;
use crate::compiler::schema::{Aspect, ElementId, FileId, MessageId, Pool};
use crate::lang::protobuf::FileSet;
use crate::lang::protobuf::compare::matching::Removal;
use crate::model::{OldNew, to_u32};

/// Declarations present in only one version.
pub(super) struct Leftovers {
    pub(super) removed: Vec<Removal>,
    pub(super) added: Vec<ElementId>,
}

impl Leftovers {
    /// Collects added and removed declarations, linking each removal to the new version of its
    /// file.
    ///
    /// `unmatched` holds the types and services in input files that have no counterpart.
    pub(super) fn new(
        files: OldNew<&FileSet>,
        file_matches: &FileMatches,
        unmatched: OldNew<Vec<ElementId>>,
    ) -> Self {
        let mut removed = only_in(files.old, files.new, unmatched.old);
        let mut added = only_in(files.new, files.old, unmatched.new);
        let pool = files.new.pool();
        let shared = &files.new.shared_types;
        added.retain(|&id| !shared.is_in_version(&*pool[pool.file(id)].name));

        // Added and removed files can only be detected when both inputs are trees.
        if files.old.is_tree && files.new.is_tree {
            let OldNew { old, new } = &file_matches.unmatched;
            removed.extend(bare_files(files.old, files.new, old));
            added.extend(bare_files(files.new, files.old, new));
        }

        let successors: HashMap<FileId, FileId> = file_matches
            .pairs
            .iter()
            .map(|ids| (ids.old, ids.new))
            .collect();
        let with_container = |declaration| {
            let file = files.old.pool().file(declaration);
            Removal {
                declaration,
                container: successors.get(&file).copied().map(ElementId::File),
            }
        };
        Self {
            removed: removed.into_iter().map(with_container).collect(),
            added,
        }
    }
}

/// Returns the outermost declarations in `files` that are known to be absent from `other`.
fn only_in(files: &FileSet, other: &FileSet, mut unmatched: Vec<ElementId>) -> Vec<ElementId> {
    let pool = files.pool();
    let all: HashSet<ElementId> = unmatched.iter().copied().collect();
    unmatched.retain(|&declaration| {
        let parent = pool.parent(declaration);
        parent.is_none_or(|parent| !all.contains(&ElementId::Message(parent)))
    });
    unmatched.extend(stranded_extensions(files, other.pool(), &all));

    // If a declaration's file has errors in the other version, we cannot tell whether the
    // declaration is absent there.
    unmatched.retain(|&declaration| !other.is_broken(&pool[pool.file(declaration)].name));
    unmatched
}

/// Returns the extensions in input files whose target message is entirely absent from `other`,
/// including its imports. All other extensions are compared as members of their message.
fn stranded_extensions(
    files: &FileSet,
    other: &Pool,
    unmatched: &HashSet<ElementId>,
) -> Vec<ElementId> {
    let pool = files.pool();
    let extended_imports: Vec<MessageId> = pool
        .extended_messages()
        .map(|(id, _)| id)
        .filter(|&id| !files.is_own(pool[id].file) && !unmatched.contains(&ElementId::Message(id)))
        .collect();
    if extended_imports.is_empty() {
        return Vec::new();
    }

    let other_names: HashSet<&str> = other.type_names().collect();
    let mut extensions = Vec::new();
    for id in extended_imports {
        if other_names.contains(&*pool[id].name) {
            continue;
        }
        let extended = pool.with_extensions(id);
        for index in 0..to_u32(pool[extended].fields.len()) {
            let field = ElementId::Field(extended, index, Aspect::Whole);
            if files.is_own(pool.file(field)) {
                extensions.push(field);
            }
        }
    }
    extensions
}

/// Returns the files in `ids` that declare nothing, such as files that only re-export imports.
/// Other files are reported through their declarations.
fn bare_files(files: &FileSet, other: &FileSet, ids: &[FileId]) -> Vec<ElementId> {
    let pool = files.pool();

    let mut bare = Vec::new();
    for &id in ids {
        let file = &pool[id];
        let declares_something = file.has_extensions
            || pool.messages_of(id).next().is_some()
            || !pool.enums_of(id).is_empty()
            || !pool.services_of(id).is_empty();
        if !declares_something && !file.is_broken && !other.is_broken(&file.name) {
            bare.push(ElementId::File(id));
        }
    }
    bare
}
