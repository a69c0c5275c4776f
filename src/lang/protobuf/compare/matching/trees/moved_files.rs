//! Matches declarations in files that moved to a different directory and package.
//!
//! A deleted file matches an added file if they have the same base name and the new file contains
//! most of the old top-level declarations.

use std::collections::BTreeMap;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::candidate::{Candidate, SearchBudget, have_same_members};
use super::moves::MoveSearch;
use crate::compiler::schema::{ElementId, FileId};
use crate::lang::copies::{Definition, Likeness, RenameChoice, RenameEvidence, gains_version};
use crate::lang::protobuf::FileSet;
use crate::model::{OldNew, file_name};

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
            file_name: file_name(candidate.path()),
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
) -> RenameChoice<OldNew<ElementId>> {
    let candidates = OldNew {
        old: in_files_of(&renamed.old, &unmatched.old),
        new: in_files_of(&renamed.new, &unmatched.new),
    };
    let mut moves = possible_moves(search, &candidates, budget);
    retain_substantial(&mut moves, search, &candidates.old);

    // Identify a file by its alphabetically first type, so that copies count once.
    let first_names = candidates.as_ref().map(|side| first_name_by_file(side));
    let names = |moved: &FileMove<'_, 'p>| OldNew {
        old: first_names.old[&moved.first.old.file_id],
        new: first_names.new[&moved.first.new.file_id],
    };
    let choice = RenameChoice::among(moves, names, FileMove::evidence);

    // The other declarations were only evidence.
    let open = unmatched.as_ref().map(|side| ids(side));
    let is_open =
        |ids: &OldNew<ElementId>| open.old.contains(&ids.old) && open.new.contains(&ids.new);
    choice.flat_map(|moved| {
        let pairs = moved.shared.into_iter();
        pairs.map(|pair| pair.map(|side| side.id)).filter(is_open)
    })
}

fn first_name_by_file<'p>(candidates: &[&Candidate<'p>]) -> HashMap<FileId, &'p str> {
    let mut first_names = HashMap::default();
    for candidate in candidates {
        let first = first_names
            .entry(candidate.file_id)
            .or_insert(candidate.name);
        *first = candidate.name.min(first);
    }
    first_names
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
        .filter(|old| !search.files.new.has_own_file(old.path()))
        .collect_vec();
    let file_names: HashSet<_> = deleted.iter().map(|old| file_name(old.path())).collect();
    let mut namesakes = candidates.new.clone();
    namesakes.retain(|new| file_names.contains(file_name(new.path())));
    let added = possible_destinations(search.files.old, namesakes)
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

/// Returns those of the `added` declarations that are in added files. One whose full name already existed was
/// copied rather than renamed, so it is left out.
fn possible_destinations<'c, 'p>(
    old: &'p FileSet,
    mut added: Vec<&'c Candidate<'p>>,
) -> Vec<&'c Candidate<'p>> {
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

    fn evidence(&self) -> RenameEvidence {
        RenameEvidence {
            gains_no_version: !gains_version(self.first.map(Candidate::package)),
            is_identical: self.shared.iter().copied().all(have_same_members),
            support: self.shared.len(),
            likeness: Likeness::Convincing,
        }
    }
}

fn is_top_level(candidate: &Candidate<'_>) -> bool {
    !candidate.name_in_package().contains('.')
}
