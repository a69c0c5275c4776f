//! Matches declarations whose full name changed but whose simple name did not.
//!
//! Names like `Item` or `Status` are too common to be conclusive, so the declaration must also have
//! stayed in its file or moved with most of its package.

use std::collections::BTreeMap;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::candidate::{Candidate, SearchBudget};
use crate::compiler::schema::{ElementId, Pool, Target};
use crate::lang::copies::Definition;
use crate::lang::protobuf::compare::matching::members::Members;
use crate::lang::protobuf::compare::matching::places::Places;
use crate::lang::protobuf::load::files::Package;
use crate::lang::protobuf::{FileSet, PackageHistory};
use crate::model::OldNew;
use crate::wording::simple_name;

/// Finds moved declarations.
pub(super) struct MoveSearch<'s, 'p> {
    pub(super) files: OldNew<&'p FileSet>,
    pub(super) places: &'s Places<'p>,
    pub(super) history: &'s PackageHistory,
    /// The moves that fields and methods have already revealed.
    pub(super) known: KnownMoves<'p>,
}

/// The old full names of the types that moved between each pair of packages.
type KnownMoves<'p> = HashMap<OldNew<&'p str>, HashSet<&'p str>>;

/// Finds the `matched` types that changed their package, but kept their simple name.
pub(super) fn known_moves<'p>(
    pools: OldNew<&'p Pool>,
    matched: &[OldNew<Target>],
) -> KnownMoves<'p> {
    let mut moves = KnownMoves::default();
    for &types in matched {
        let names = pools
            .zip(types)
            .map(|(pool, target)| pool.target_name(target));
        if let Some(OldNew { old, new }) = names.both()
            && old != new
            && simple_name(old) == simple_name(new)
            && let Some(ids) = types.map(ElementId::from_target).both()
        {
            let packages = pools.files(ids).map(|file| &*file.package);
            moves.entry(packages).or_default().insert(old);
        }
    }
    moves
}

/// The similarity of two declarations with the same simple name. Greater is more similar.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Similarity {
    equal_parts_at_end: usize,
    only_package_differs: bool,
    /// Whether other types are known to have moved between the two packages.
    follows_others: bool,
    /// Whether the packages differ at most in their version, like `shop.v1` and `shop.v2`.
    is_same_api: bool,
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
            likely.extend(most_similar(
                self.possible_moves(&same_named, &packages),
                &self.known,
            ));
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
        packages: &OldNew<HashSet<Package>>,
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
        packages: &OldNew<HashSet<Package>>,
    ) -> bool {
        let OldNew { old, new } = pair.map(|candidate| Package::of(candidate.file));
        pair.old.role() == pair.new.role()
            && !packages.new.contains(&old)
            && !packages.old.contains(&new)
            && !self.history.existed_together(&old, &new)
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
            let mut moved = self.known.get(&packages).cloned().unwrap_or_default();
            moved.extend(pairs.iter().map(|pair| pair.old.name));
            if 2 * moved.len() > size && (moved.len() > 1 || self.keeps_most_members(*pairs[0])) {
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

/// Greedily selects the most similar of the `possible` pairs. Ties between different full names are
/// left unmatched.
fn most_similar<'c, 'p>(
    possible: Vec<OldNew<&'c Candidate<'p>>>,
    known: &KnownMoves<'p>,
) -> Vec<OldNew<&'c Candidate<'p>>> {
    let mut by_similarity: BTreeMap<Similarity, Vec<_>> = BTreeMap::new();
    for pair in possible {
        let equally_similar = by_similarity.entry(similarity(pair, known)).or_default();
        equally_similar.push(pair);
    }

    let mut chosen = Vec::new();
    let mut decided: OldNew<HashSet<ElementId>> = OldNew::default();
    for mut rivals in by_similarity.into_values().rev() {
        rivals.retain(|pair| {
            !decided.old.contains(&pair.old.id) && !decided.new.contains(&pair.new.id)
        });
        let new_names = rivals.iter().map(|pair| (pair.old.id, pair.new.name));
        let old_names = rivals.iter().map(|pair| (pair.new.id, pair.old.name));
        let old_counts = new_names.unique().counts_by(|(old, _)| old);
        let new_counts = old_names.unique().counts_by(|(new, _)| new);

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

fn similarity<'p>(pair: OldNew<&Candidate<'p>>, known: &KnownMoves<'p>) -> Similarity {
    let OldNew { old, new } = pair;
    let from_end = old.name.rsplit('.').zip(new.name.rsplit('.'));

    Similarity {
        equal_parts_at_end: from_end.take_while(|(old, new)| old == new).count(),
        only_package_differs: old.name_in_package() == new.name_in_package(),
        follows_others: known.contains_key(&pair.map(Candidate::package)),
        is_same_api: old.api() == new.api(),
    }
}

fn own_packages(files: &FileSet) -> HashSet<Package> {
    let own_files = files.own_files().iter();
    own_files
        .map(|id| Package::of(&files.pool()[*id]))
        .collect()
}

/// Counts the messages, enums and services per package, ignoring imports and copies.
fn package_sizes(files: &FileSet) -> HashMap<&str, usize> {
    let declared = Candidate::all(files).filter(|candidate| candidate.is_own);
    let mut sizes = HashMap::default();
    for candidate in declared.unique_by(|candidate| candidate.name) {
        *sizes.entry(candidate.package()).or_default() += 1;
    }
    sizes
}
