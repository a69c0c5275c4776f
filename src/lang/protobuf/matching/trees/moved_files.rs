//! Matches declarations in files that moved to a different directory and package.
//!
//! A deleted file matches an added file if they have the same base name and the new file contains
//! most of the old top-level declarations.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::path::Path;

use foldhash::HashSet;
use itertools::Itertools;

use super::candidate::{Candidate, SearchBudget};
use super::files::last_part;
use super::moves::MoveSearch;
use crate::lang::copies::{Definition, gains_version};
use crate::lang::protobuf::FileSet;
use crate::lang::protobuf::schema::{ElementId, FileId};
use crate::model::{OldNew, shared_parts};

/// The declarations that an old and a new file have in common. Never empty.
type Shared<'c, 'p> = Vec<OldNew<&'c Candidate<'p>>>;

/// Pairs the `unmatched` declarations of moved files. `renamed` also includes declarations that
/// earlier steps matched under a new name, which serve as evidence.
pub(super) fn find<'p>(
    search: &MoveSearch<'_, 'p>,
    renamed: &OldNew<Vec<Candidate<'p>>>,
    unmatched: &OldNew<Vec<Candidate<'p>>>,
    budget: &mut SearchBudget,
) -> Vec<OldNew<ElementId>> {
    let candidates = renamed
        .as_ref()
        .zip(unmatched.as_ref())
        .map(|(renamed, unmatched)| in_files_of(renamed, unmatched));
    let top_level = candidates.old.iter().filter(|old| is_top_level(old));
    let sizes = top_level.counts_by(|old| old.file_id);

    let mut moves = shared_declarations(search, &candidates, budget);
    moves.retain(|shared| {
        let size = sizes.get(&shared[0].old.file_id);
        size.is_some_and(|size| keeps_most(search, shared, *size))
    });

    let open: OldNew<HashSet<ElementId>> = unmatched
        .as_ref()
        .map(|unmatched| unmatched.iter().map(|open| open.id).collect());
    let mut pairs = best_moves(moves);
    pairs.retain(|pair| open.old.contains(&pair.old) && open.new.contains(&pair.new));
    pairs
}

/// Returns the `renamed` declarations whose files also have `unmatched` declarations.
fn in_files_of<'c, 'p>(
    renamed: &'c [Candidate<'p>],
    unmatched: &[Candidate<'p>],
) -> Vec<&'c Candidate<'p>> {
    let files: HashSet<FileId> = unmatched.iter().map(|open| open.file_id).collect();
    renamed
        .iter()
        .filter(|candidate| files.contains(&candidate.file_id))
        .collect_vec()
}

/// Returns the shared declarations for each pair of deleted and added files with the same base
/// name.
fn shared_declarations<'c, 'p>(
    search: &MoveSearch<'_, 'p>,
    candidates: &OldNew<Vec<&'c Candidate<'p>>>,
    budget: &mut SearchBudget,
) -> Vec<Shared<'c, 'p>> {
    let key = |candidate: &Candidate<'p>| {
        (
            last_part(candidate.path()),
            candidate.file.is_test_or_third_party(),
            candidate.id.noun(),
            candidate.name_in_package(),
        )
    };
    let deleted = candidates
        .old
        .iter()
        .copied()
        .filter(|old| !search.files.new.has_own_file(old.path()));
    let added = possible_destinations(search.files.old, &candidates.new)
        .into_iter()
        .into_group_map_by(|new| key(new));

    let mut by_files: BTreeMap<_, Shared<'c, 'p>> = BTreeMap::new();
    for old in deleted {
        let same_named = added.get(&key(old)).map_or(&[][..], Vec::as_slice);
        if !budget.try_spend(1, same_named.len()) {
            return Vec::new();
        }
        for &new in same_named {
            by_files
                .entry((old.path(), new.path()))
                .or_default()
                .push(OldNew { old, new });
        }
    }
    by_files.retain(|(old, new), _| !search.history.files_existed_together(old, new));
    by_files.into_values().collect()
}

/// Returns the `new` declarations that are in added files. One whose full name already existed was
/// copied rather than renamed, so it is left out.
fn possible_destinations<'c, 'p>(
    old: &'p FileSet,
    new: &[&'c Candidate<'p>],
) -> Vec<&'c Candidate<'p>> {
    let mut added = new.to_vec();
    added.retain(|new| !old.has_own_file(new.path()));
    if added.is_empty() {
        return added;
    }

    let checked = Candidate::all(old).filter(|old| old.is_own);
    let old_names: HashSet<_> = checked.map(|old| (old.name, old.role())).collect();
    added.retain(|new| !old_names.contains(&(new.name, new.role())));
    added
}

/// Whether most of the `size` top-level declarations of the old file are shared.
fn keeps_most<'p>(search: &MoveSearch<'_, 'p>, shared: &Shared<'_, 'p>, size: usize) -> bool {
    let kept = shared.iter().filter(|pair| is_top_level(pair.old)).count();
    2 * kept > size && (shared.len() > 1 || search.keeps_most_members(shared[0]))
}

/// Selects one move for each file, by the number of shared declarations and then by path.
fn best_moves(mut moves: Vec<Shared<'_, '_>>) -> Vec<OldNew<ElementId>> {
    moves.sort_by_cached_key(|shared| {
        let paths = shared[0].map(|candidate| Path::new(candidate.path()));
        Reverse((
            shared.len(),
            !gains_version(shared[0].map(Candidate::package)),
            shared_parts(paths.old, paths.new),
        ))
    });

    let mut paired: OldNew<HashSet<FileId>> = OldNew::default();
    let mut pairs = Vec::new();
    for shared in moves {
        let files = shared[0].map(|candidate| candidate.file_id);
        if !paired.old.contains(&files.old) && !paired.new.contains(&files.new) {
            paired.old.insert(files.old);
            paired.new.insert(files.new);
            pairs.extend(shared.iter().map(|pair| pair.map(|candidate| candidate.id)));
        }
    }
    pairs
}

fn is_top_level(candidate: &Candidate<'_>) -> bool {
    !candidate.name_in_package().contains('.')
}
