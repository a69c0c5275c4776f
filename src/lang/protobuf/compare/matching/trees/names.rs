//! Groups declarations by full name, for the [pairing](crate::lang::copies) that all languages share.

use std::collections::BTreeMap;

use foldhash::{HashMap, HashMapExt as _};

use super::candidate::Candidate;
use crate::model::OldNew;

/// The declarations of both versions, by kind and full name. Sorted, so that all runs agree.
pub(super) type ByName<'p> = BTreeMap<(&'static str, &'p str), OldNew<Vec<Candidate<'p>>>>;

pub(super) fn group_by_name(candidates: OldNew<Vec<Candidate<'_>>>) -> ByName<'_> {
    // Full names share long prefixes, so hashing them first is faster than comparing each copy.
    let mut by_name: HashMap<_, OldNew<Vec<_>>> = HashMap::default();
    for old in candidates.old {
        by_name
            .entry((old.id.noun(), old.name))
            .or_default()
            .old
            .push(old);
    }
    for new in candidates.new {
        by_name
            .entry((new.id.noun(), new.name))
            .or_default()
            .new
            .push(new);
    }
    by_name.into_iter().collect()
}

/// Removes and returns the `candidates` whose name no other one has, in either version.
///
/// There is nothing to pair them with. Between distant releases they are the majority, and grouping them would take most
/// of the time.
pub(super) fn take_lone<'p>(
    candidates: &mut OldNew<Vec<Candidate<'p>>>,
) -> OldNew<Vec<Candidate<'p>>> {
    let OldNew { old, new } = candidates;
    let mut is_lone = HashMap::with_capacity(old.len() + new.len());
    for candidate in old.iter().chain(&*new) {
        is_lone
            .entry(candidate.name)
            .and_modify(|is_lone| *is_lone = false)
            .or_insert(true);
    }
    OldNew { old, new }.map(|side| side.extract_if(.., |lone| is_lone[lone.name]).collect())
}

/// Pairs declarations by position within their file and returns the rest. This handles most
/// declarations and is much faster than a lookup by name.
pub(super) fn pair_in_place<'p>(
    candidates: OldNew<&[Candidate<'p>]>,
    mut add: impl FnMut(OldNew<Candidate<'p>>),
) -> OldNew<Vec<Candidate<'p>>> {
    let mut old_files: HashMap<&str, &[Candidate<'p>]> = by_file(candidates.old)
        .map(|declared| (declared[0].path(), declared))
        .collect();
    let mut displaced: OldNew<Vec<Candidate<'p>>> = OldNew::default();

    for new_file in by_file(candidates.new) {
        let old_file = old_files.remove(new_file[0].path()).unwrap_or_default();
        let mut in_place = 0;
        for (old, new) in old_file.iter().zip(new_file) {
            if old.name != new.name {
                break;
            }
            add(OldNew {
                old: *old,
                new: *new,
            });
            in_place += 1;
        }
        displaced.old.extend(&old_file[in_place..]);
        displaced.new.extend(&new_file[in_place..]);
    }

    displaced.old.extend(old_files.into_values().flatten());
    displaced.old.sort_unstable_by_key(|candidate| candidate.id);
    displaced
}

fn by_file<'c, 'p>(candidates: &'c [Candidate<'p>]) -> impl Iterator<Item = &'c [Candidate<'p>]> {
    candidates.chunk_by(|one, other| one.file_id == other.file_id)
}
