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
use crate::compiler::schema::{ElementId, FileId};
use crate::lang::copies::{Definition, gains_version};
use crate::lang::protobuf::FileSet;
use crate::model::{OldNew, shared_parts};

/// A deleted file, and an added one that it may have become.
struct FileMove<'c, 'p> {
    /// The first of the `shared` declarations, which stands for the two files.
    first: OldNew<&'c Candidate<'p>>,
    /// The declarations that the files have in common.
    shared: Vec<OldNew<&'c Candidate<'p>>>,
}

/// What a declaration keeps when its file moves to another directory and package.
#[derive(PartialEq, Eq, Hash)]
struct MoveKey<'p> {
    file_name: &'p str,
    is_test_or_third_party: bool,
    noun: &'static str,
    name_in_package: &'p str,
}

impl<'p> MoveKey<'p> {
    fn new(candidate: &Candidate<'p>) -> Self {
        Self {
            file_name: last_part(candidate.path()),
            is_test_or_third_party: candidate.file.is_test_or_third_party(),
            noun: candidate.id.noun(),
            name_in_package: candidate.name_in_package(),
        }
    }
}

/// Pairs the `unmatched` declarations of moved files. `renamed` also includes declarations that
/// earlier steps matched under a new name, which serve as evidence.
pub(super) fn find<'p>(
    search: &MoveSearch<'_, 'p>,
    renamed: &OldNew<Vec<Candidate<'p>>>,
    unmatched: &OldNew<Vec<Candidate<'p>>>,
    budget: &mut SearchBudget,
) -> Vec<OldNew<ElementId>> {
    let candidates = OldNew {
        old: in_files_of(&renamed.old, &unmatched.old),
        new: in_files_of(&renamed.new, &unmatched.new),
    };
    let mut moves = possible_moves(search, &candidates, budget);
    retain_substantial(&mut moves, search, &candidates.old);

    // The other declarations were only evidence.
    let unmatched_old = ids(&unmatched.old);
    let unmatched_new = ids(&unmatched.new);
    let mut pairs = Vec::new();
    for moved in best_moves(moves) {
        for OldNew { old, new } in moved.shared {
            if unmatched_old.contains(&old.id) && unmatched_new.contains(&new.id) {
                pairs.push(OldNew {
                    old: old.id,
                    new: new.id,
                });
            }
        }
    }
    pairs
}

fn ids(candidates: &[Candidate<'_>]) -> HashSet<ElementId> {
    candidates.iter().map(|candidate| candidate.id).collect()
}

/// Keeps the `moves` whose new file has most of the `old` declarations of the deleted one.
fn retain_substantial<'p>(
    moves: &mut Vec<FileMove<'_, 'p>>,
    search: &MoveSearch<'_, 'p>,
    old: &[&Candidate<'p>],
) {
    let top_level = old.iter().filter(|old| is_top_level(old));
    let counts_by_file = top_level.counts_by(|old| old.file_id);
    moves.retain(|moved| match counts_by_file.get(&moved.first.old.file_id) {
        Some(&count) => moved.keeps_most(search, count),
        None => false,
    });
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

/// Returns the pairs of deleted and added files that have the same base name and share a declaration.
fn possible_moves<'c, 'p>(
    search: &MoveSearch<'_, 'p>,
    candidates: &OldNew<Vec<&'c Candidate<'p>>>,
    budget: &mut SearchBudget,
) -> Vec<FileMove<'c, 'p>> {
    let deleted = candidates
        .old
        .iter()
        .copied()
        .filter(|old| !search.files.new.has_own_file(old.path()));
    let added = possible_destinations(search.files.old, &candidates.new)
        .into_iter()
        .into_group_map_by(|new| MoveKey::new(new));

    let mut by_files = BTreeMap::new();
    for old in deleted {
        let same_named = added.get(&MoveKey::new(old)).map_or(&[][..], Vec::as_slice);
        if !budget.try_spend(1, same_named.len()) {
            return Vec::new();
        }
        for &new in same_named {
            let pair = OldNew { old, new };
            let moved = by_files
                .entry((old.path(), new.path()))
                .or_insert(FileMove {
                    first: pair,
                    shared: Vec::new(),
                });
            moved.shared.push(pair);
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

impl<'p> FileMove<'_, 'p> {
    /// Whether most of the old file's `top_level_count` declarations are shared. A single one is weak
    /// evidence, so it must also keep its members.
    fn keeps_most(&self, search: &MoveSearch<'_, 'p>, top_level_count: usize) -> bool {
        let kept = self.shared.iter().filter(|pair| is_top_level(pair.old));
        2 * kept.count() > top_level_count
            && (self.shared.len() > 1 || search.keeps_most_members(self.first))
    }

    /// Returns a key that is greater for a more likely move.
    fn likelihood(&self) -> impl Ord + use<> {
        let paths = self.first.map(|candidate| Path::new(candidate.path()));
        (
            self.shared.len(),
            !gains_version(self.first.map(Candidate::package)),
            shared_parts(paths.old, paths.new),
        )
    }
}

/// Selects the most likely move of each file.
fn best_moves<'c, 'p>(mut moves: Vec<FileMove<'c, 'p>>) -> Vec<FileMove<'c, 'p>> {
    moves.sort_by_cached_key(|moved| Reverse(moved.likelihood()));

    let mut taken: OldNew<HashSet<FileId>> = OldNew::default();
    let mut best = Vec::new();
    for moved in moves {
        let files = moved.first.map(|candidate| candidate.file_id);
        if !taken.old.contains(&files.old) && !taken.new.contains(&files.new) {
            taken.old.insert(files.old);
            taken.new.insert(files.new);
            best.push(moved);
        }
    }
    best
}

fn is_top_level(candidate: &Candidate<'_>) -> bool {
    !candidate.name_in_package().contains('.')
}
