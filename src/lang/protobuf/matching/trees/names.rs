//! Matches declarations by full name.
//!
//! This would be a simple lookup if names were unique, but repositories often contain several
//! copies of a file, and each must be compared with the right counterpart.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::path::Path;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::candidate::{Candidate, SearchBudget};
use crate::lang::protobuf::schema::ElementId;
use crate::model::{OldNew, shared_parts};

/// Above this many copies of a declaration, a cheaper pairing heuristic is tried first.
const MANY_COPIES: usize = 30;

/// The result of matching declarations of one kind by their full names.
#[derive(Default)]
pub(super) struct NameMatches<'p> {
    /// The matched pairs, unless both sides are only imported. An old declaration appears more than
    /// once if its file was both moved and copied.
    pub(super) pairs: Vec<OldNew<ElementId>>,
    /// Unmatched declarations in input files, in pool order.
    pub(super) unmatched: OldNew<Vec<Candidate<'p>>>,
}

impl<'p> NameMatches<'p> {
    /// Matches `candidates`, which must be sorted by file.
    pub(super) fn new(candidates: OldNew<&[Candidate<'p>]>, budget: &mut SearchBudget) -> Self {
        let mut matches = Self::default();
        let displaced = matches.pair_in_place(candidates);

        // Use a sorted map, so that the search budget is spent on the same names in every run.
        let mut by_name: BTreeMap<&str, OldNew<Vec<Candidate<'p>>>> = BTreeMap::new();
        for candidate in displaced.old {
            let copies = by_name.entry(candidate.name).or_default();
            copies.old.push(candidate);
        }
        for candidate in displaced.new {
            let copies = by_name.entry(candidate.name).or_default();
            copies.new.push(candidate);
        }

        for copies in by_name.into_values() {
            let moved = matches.pair_in_same_file(copies);
            matches.pair_by_path(&moved, budget);
        }
        matches.unmatched.old.sort_by_key(|candidate| candidate.id);
        matches.unmatched.new.sort_by_key(|candidate| candidate.id);
        matches
    }

    /// Pairs declarations by position within their file and returns the rest. This handles most
    /// declarations and is much faster than a lookup by name.
    fn pair_in_place(
        &mut self,
        candidates: OldNew<&[Candidate<'p>]>,
    ) -> OldNew<Vec<Candidate<'p>>> {
        let mut old_files: HashMap<&str, &[Candidate<'p>]> = by_file(candidates.old)
            .map(|declared| (declared[0].path(), declared))
            .collect();
        let mut displaced: OldNew<Vec<Candidate<'p>>> = OldNew::default();
        self.pairs.reserve(candidates.new.len());

        for new_file in by_file(candidates.new) {
            let old_file = old_files.remove(new_file[0].path()).unwrap_or_default();
            let mut in_place = 0;
            for (old, new) in old_file.iter().zip(new_file) {
                if old.name != new.name {
                    break;
                }
                self.add(old, new);
                in_place += 1;
            }
            displaced.old.extend(&old_file[in_place..]);
            displaced.new.extend(&new_file[in_place..]);
        }

        displaced.old.extend(old_files.into_values().flatten());
        displaced.old.sort_unstable_by_key(|candidate| candidate.id);
        displaced
    }

    /// Pairs copies of a declaration by file name and returns the rest.
    fn pair_in_same_file(
        &mut self,
        copies: OldNew<Vec<Candidate<'p>>>,
    ) -> OldNew<Vec<Candidate<'p>>> {
        let mut old_by_path: HashMap<&str, Candidate<'p>> =
            copies.old.iter().map(|old| (old.path(), *old)).collect();

        let mut moved: OldNew<Vec<Candidate<'p>>> = OldNew::default();
        for new in copies.new {
            match old_by_path.remove(new.path()) {
                Some(old) => self.add(&old, &new),
                None => moved.new.push(new),
            }
        }
        moved.old = copies.old;
        moved.old.retain(|old| old_by_path.contains_key(old.path()));
        moved
    }

    /// Pairs copies of a declaration by path similarity. Any remaining copies are added to
    /// `unmatched`.
    fn pair_by_path(&mut self, copies: &OldNew<Vec<Candidate<'p>>>, budget: &mut SearchBudget) {
        let best_first = rank_by_path(copies, budget);
        let mut paired: OldNew<HashSet<ElementId>> = OldNew::default();

        for OldNew { old, new } in &best_first {
            if !paired.old.contains(&old.id) && !paired.new.contains(&new.id) {
                paired.old.insert(old.id);
                paired.new.insert(new.id);
                self.add(old, new);
            }
        }

        // If a file was both moved and copied, either copy might be used, so compare both with the
        // original.
        for OldNew { old, new } in &best_first {
            if !new.file.is_test_or_third_party() && !paired.new.contains(&new.id) {
                paired.new.insert(new.id);
                self.add(old, new);
            }
        }

        // A declaration is only removed if none of its copies was matched. Merging several copies
        // into one is not a removal.
        if paired.new.is_empty() {
            let removed = copies.old.iter().filter(|old| old.is_own);
            self.unmatched.old.extend(removed);
        }
        let is_added = |new: &&Candidate<'p>| new.is_own && !paired.new.contains(&new.id);
        let added = copies.new.iter().filter(is_added);
        self.unmatched.new.extend(added);
    }

    fn add(&mut self, old: &Candidate<'_>, new: &Candidate<'_>) {
        if old.is_own || new.is_own {
            self.pairs.push(OldNew {
                old: old.id,
                new: new.id,
            });
        }
    }
}

fn by_file<'c, 'p>(candidates: &'c [Candidate<'p>]) -> impl Iterator<Item = &'c [Candidate<'p>]> {
    candidates.chunk_by(|one, other| one.file_id == other.file_id)
}

/// Returns the candidate pairs of copies, most likely first, or an empty list if there are too
/// many.
fn rank_by_path<'c, 'p>(
    copies: &'c OldNew<Vec<Candidate<'p>>>,
    budget: &mut SearchBudget,
) -> Vec<OldNew<&'c Candidate<'p>>> {
    let mut pairs = match moved_together(copies) {
        Some(pairs) => pairs,
        None if budget.try_spend(copies.old.len(), copies.new.len()) => {
            let all = copies.old.iter().cartesian_product(&copies.new);
            all.map(|(old, new)| OldNew { old, new }).collect()
        }
        None => Vec::new(),
    };

    pairs.retain(|pair| pair.old.is_own || pair.new.is_own);
    pairs.sort_by_cached_key(|OldNew { old, new }| {
        let enters_or_leaves_tests =
            old.file.is_test_or_third_party() != new.file.is_test_or_third_party();
        let similarity = shared_parts(Path::new(old.path()), Path::new(new.path()));
        (enters_or_leaves_tests, Reverse(similarity))
    });
    pairs
}

/// Fast path for many copies whose common ancestor directory moved. Applies if every copy keeps its
/// file name and parent directory name, and that combination is unique.
fn moved_together<'c, 'p>(
    copies: &'c OldNew<Vec<Candidate<'p>>>,
) -> Option<Vec<OldNew<&'c Candidate<'p>>>> {
    if copies.old.len() <= MANY_COPIES || copies.old.len() != copies.new.len() {
        return None;
    }

    let path_end = |copy: &Candidate<'p>| copy.path().rsplit('/').take(2).collect_vec();
    let mut old_by_end: HashMap<Vec<&str>, &Candidate<'p>> =
        copies.old.iter().map(|old| (path_end(old), old)).collect();

    let mut pairs = Vec::with_capacity(copies.new.len());
    for new in &copies.new {
        let old = old_by_end.remove(&path_end(new))?;
        pairs.push(OldNew { old, new });
    }
    Some(pairs)
}
