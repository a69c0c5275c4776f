//! Matches declarations whose full name changed but whose simple name did not.
//!
//! Names like `Item` or `Status` are too common to be conclusive, so the declaration must also have
//! stayed in its file or moved with most of its package.

use std::collections::BTreeMap;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::candidate::{Candidate, SearchBudget};
use crate::lang::protobuf::matching::members::Members;
use crate::lang::protobuf::matching::places::Places;
use crate::lang::protobuf::schema::{ElementId, Pool};
use crate::lang::protobuf::{FileSet, PackageHistory};
use crate::model::OldNew;
use crate::wording::simple_name;

/// Finds moved declarations.
pub(super) struct MoveSearch<'s, 'p> {
    pub(super) files: OldNew<&'p FileSet>,
    pub(super) places: &'s Places<'p>,
    pub(super) history: &'s PackageHistory,
}

/// The similarity of two full names. Greater is more similar.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct NameSimilarity {
    equal_parts_at_end: usize,
    only_package_differs: bool,
    equal_parts_at_start: usize,
}

impl<'p> MoveSearch<'_, 'p> {
    /// Pairs the `unmatched` declarations that kept their simple name and either stayed in their
    /// file or moved with most of their package.
    pub(super) fn find(
        &self,
        unmatched: OldNew<&[Candidate<'p>]>,
        budget: &mut SearchBudget,
    ) -> Vec<OldNew<ElementId>> {
        if unmatched.old.is_empty() || unmatched.new.is_empty() {
            return Vec::new();
        }

        let packages = self.files.map(own_packages);
        let mut likely = Vec::new();
        for same_named in group_by_name(unmatched) {
            if !budget.try_spend(same_named.old.len(), same_named.new.len()) {
                continue;
            }
            likely.extend(most_similar(self.possible_moves(&same_named, &packages)));
        }

        let renamed_packages = self.renamed_packages(&likely);

        let mut moves = Vec::new();
        for pair in likely {
            if self.is_in_same_file(pair)
                || renamed_packages.contains(&pair.map(Candidate::package))
            {
                moves.push(pair.map(|candidate| candidate.id));
            }
        }
        moves
    }

    /// Returns the same-named pairs whose files or packages are consistent with a move.
    fn possible_moves<'c>(
        &self,
        same_named: &OldNew<Vec<&'c Candidate<'p>>>,
        packages: &OldNew<HashSet<&str>>,
    ) -> Vec<OldNew<&'c Candidate<'p>>> {
        let mut possible = Vec::new();
        for &old in &same_named.old {
            for &new in &same_named.new {
                let pair = OldNew { old, new };
                if self.is_in_same_file(pair) || self.may_be_renamed(pair, packages) {
                    possible.push(pair);
                }
            }
        }
        possible
    }

    fn is_in_same_file(&self, pair: OldNew<&Candidate<'_>>) -> bool {
        self.places.is_same(pair.map(|candidate| candidate.file_id))
    }

    /// Whether the old package could have been renamed to the new one. Packages that ever
    /// coexisted, like `v1` and `v2` of an API, do not qualify.
    fn may_be_renamed(
        &self,
        pair: OldNew<&Candidate<'_>>,
        packages: &OldNew<HashSet<&str>>,
    ) -> bool {
        let OldNew { old, new } = pair.map(Candidate::package);
        !packages.new.contains(old)
            && !packages.old.contains(new)
            && !self.history.existed_together(old, new)
    }

    /// Returns the package pairs where most of the old package's declarations moved to the new
    /// package.
    fn renamed_packages(&self, likely: &[OldNew<&Candidate<'p>>]) -> HashSet<OldNew<&'p str>> {
        let by_packages = likely
            .iter()
            .filter(|pair| pair.old.package() != pair.new.package())
            .into_group_map_by(|pair| pair.map(Candidate::package));
        if by_packages.is_empty() {
            return HashSet::default();
        }

        let sizes = package_sizes(self.files.old);
        let mut renamed = HashSet::default();
        for (packages, pairs) in by_packages {
            let size = sizes.get(packages.old).copied().unwrap_or_default();
            let is_convincing = match pairs[..] {
                [only] => self.keeps_most_members(*only),
                _ => true,
            };
            if 2 * pairs.len() > size && is_convincing {
                renamed.insert(packages);
            }
        }
        renamed
    }

    /// Whether a type kept most of its members. A matching type name alone is not enough evidence
    /// of a move.
    pub(super) fn keeps_most_members(&self, pair: OldNew<&Candidate<'_>>) -> bool {
        let pools: OldNew<&Pool> = self.files.map(|files| &**files.pool());
        let types = pools.zip(pair).map(|(pool, moved)| pool.owner(moved.id));
        Members::of_both(pools, types).is_none_or(|members| members.keeps_most())
    }
}

/// Groups declarations by kind and simple name. The order is deterministic so that the budget is
/// always spent on the same names.
fn group_by_name<'c, 'p>(
    unmatched: OldNew<&'c [Candidate<'p>]>,
) -> impl Iterator<Item = OldNew<Vec<&'c Candidate<'p>>>> {
    let key = |candidate: &Candidate<'p>| (candidate.id.noun(), simple_name(candidate.name));

    let mut groups: BTreeMap<_, OldNew<Vec<&Candidate<'p>>>> = BTreeMap::new();
    for old in unmatched.old {
        groups.entry(key(old)).or_default().old.push(old);
    }
    for new in unmatched.new {
        if let Some(group) = groups.get_mut(&key(new)) {
            group.new.push(new);
        }
    }
    groups.into_values()
}

/// Greedily selects the most similar of the `possible` pairs. Ties are left unmatched.
fn most_similar<'c, 'p>(
    possible: Vec<OldNew<&'c Candidate<'p>>>,
) -> Vec<OldNew<&'c Candidate<'p>>> {
    let mut by_similarity: BTreeMap<NameSimilarity, Vec<_>> = BTreeMap::new();
    for pair in possible {
        let equally_similar = by_similarity.entry(name_similarity(pair)).or_default();
        equally_similar.push(pair);
    }

    let mut chosen = Vec::new();
    let mut decided: OldNew<HashSet<ElementId>> = OldNew::default();
    for mut rivals in by_similarity.into_values().rev() {
        rivals.retain(|pair| {
            !decided.old.contains(&pair.old.id) && !decided.new.contains(&pair.new.id)
        });
        let old_counts = rivals.iter().counts_by(|pair| pair.old.id);
        let new_counts = rivals.iter().counts_by(|pair| pair.new.id);

        for pair in rivals {
            decided.old.insert(pair.old.id);
            decided.new.insert(pair.new.id);
            if old_counts[&pair.old.id] == 1 && new_counts[&pair.new.id] == 1 {
                chosen.push(pair);
            }
        }
    }
    chosen
}

fn name_similarity(pair: OldNew<&Candidate<'_>>) -> NameSimilarity {
    let OldNew { old, new } = pair;
    let from_end = old.name.rsplit('.').zip(new.name.rsplit('.'));
    let from_start = old.name.split('.').zip(new.name.split('.'));

    NameSimilarity {
        equal_parts_at_end: from_end.take_while(|(old, new)| old == new).count(),
        only_package_differs: old.name_in_package() == new.name_in_package(),
        equal_parts_at_start: from_start.take_while(|(old, new)| old == new).count(),
    }
}

fn own_packages(files: &FileSet) -> HashSet<&str> {
    let own_files = files.own_files().iter();
    own_files.map(|id| &*files.pool()[*id].package).collect()
}

/// Counts the messages, enums and services per package, ignoring imports.
fn package_sizes(files: &FileSet) -> HashMap<&str, usize> {
    let pool = files.pool();
    let mut sizes = HashMap::default();
    for &file in files.own_files() {
        let messages = pool.messages_of(file).filter(|id| !pool[*id].map_entry);
        let count = messages.count() + pool.enums_of(file).len() + pool.services_of(file).len();
        *sizes.entry(&*pool[file].package).or_default() += count;
    }
    sizes
}
