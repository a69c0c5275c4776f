//! Keeps declarations from being reported as removed when another copy of a deleted file still
//! contains them.
//!
//! The copies are not compared, since any difference between them predates the deletion.

use std::sync::Arc;

use foldhash::{HashMap, HashSet};

use super::candidate::Candidate;
use super::files::FileMatches;
use crate::lang::protobuf::FileSet;
use crate::lang::protobuf::schema::{Aspect, ElementId, FileId, Pool};
use crate::model::OldNew;

/// Filters out `unmatched` declarations from deleted files that still exist in another file. Any
/// members missing from every copy are returned in their place.
pub(super) fn without_surviving(
    files: OldNew<&FileSet>,
    file_matches: &FileMatches,
    unmatched: Vec<ElementId>,
) -> Vec<ElementId> {
    let deleted: HashSet<FileId> = file_matches.unmatched.old.iter().copied().collect();
    if deleted.is_empty() {
        return unmatched;
    }

    let pool = files.old.pool();
    let survivors = Survivors::new(files.new);
    let mut removed = Vec::new();
    for id in unmatched {
        if deleted.contains(&pool.file(id)) && survivors.has_copy(pool, id) {
            removed.extend(
                members(pool, id)
                    .into_iter()
                    .filter(|member| !survivors.has_copy(pool, *member)),
            );
        } else {
            removed.push(id);
        }
    }
    removed
}

/// Identifies a declaration across copies.
#[derive(PartialEq, Eq, Hash)]
struct CopyKey {
    /// The declaration's package. A copy must be in the same package as the deleted file, because
    /// files in other packages might not be parsed.
    package: Arc<str>,
    noun: &'static str,
    name: String,
}

impl CopyKey {
    fn new(pool: &Pool, id: ElementId) -> Self {
        Self {
            package: Arc::clone(&pool[pool.file(id)].package),
            noun: id.noun(),
            name: pool.full_name(id),
        }
    }
}

/// The declarations in the new version's input files.
struct Survivors {
    is_in_production: HashMap<CopyKey, bool>,
}

impl Survivors {
    fn new(files: &FileSet) -> Self {
        let pool = files.pool();
        let candidates = [
            Candidate::messages(files),
            Candidate::enums(files),
            Candidate::services(files),
        ];

        let mut is_in_production = HashMap::default();
        for candidate in candidates
            .iter()
            .flatten()
            .filter(|candidate| candidate.is_own)
        {
            for id in members(pool, candidate.id)
                .into_iter()
                .chain([candidate.id])
            {
                *is_in_production.entry(CopyKey::new(pool, id)).or_default() |=
                    !candidate.file.is_test_or_third_party();
            }
        }
        Self { is_in_production }
    }

    /// Whether the new version contains a copy of the old declaration `id`. A test or third-party
    /// copy does not replace a production declaration.
    fn has_copy(&self, old_pool: &Pool, id: ElementId) -> bool {
        match self.is_in_production.get(&CopyKey::new(old_pool, id)) {
            Some(true) => true,
            Some(false) => old_pool[old_pool.file(id)].is_test_or_third_party(),
            None => false,
        }
    }
}

fn members(pool: &Pool, id: ElementId) -> Vec<ElementId> {
    let indices = |count| (0..).take(count);
    match id {
        ElementId::Service(id) => indices(pool[id].methods.len())
            .map(|index| ElementId::Method(id, index))
            .collect(),
        ElementId::Message(id) => indices(pool[id].fields.len())
            .map(|index| ElementId::Field(id, index, Aspect::Whole))
            .collect(),
        ElementId::Enum(id) => indices(pool[id].values.len())
            .map(|index| ElementId::EnumValue(id, index))
            .collect(),
        _ => Vec::new(),
    }
}
