//! Chooses among the candidates for a rename, by their contents alone.
//!
//! Two candidates are *rivals* if they have the same old name or the same new name. Suppose that `Order`
//! is removed, and `Purchase` and `Sale` are added with similar fields. If the evidence for both is
//! equal, choosing by name or path would make the verdict arbitrary. Both stay *uncertain* instead, so
//! that a break in either leaves the check undecided.

use std::collections::BTreeMap;
use std::hash::Hash;

use foldhash::HashSet;
use itertools::Itertools;

use crate::model::OldNew;

/// The evidence for a possible rename. Greater is stronger, and earlier fields outweigh later ones.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct RenameEvidence {
    /// False if the package [gains a version](super::gains_version), as from `shop` to `shop.v2`. That is
    /// more likely to be a copy for a new major version than a rename.
    pub gains_no_version: bool,
    /// Whether the members are the same.
    pub is_identical: bool,
    /// Breaks ties, in a unit that the caller chooses, such as the number of types that two files share.
    pub support: usize,
    pub likeness: Likeness,
}

/// How much the names of the members say about a rename.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Likeness {
    /// The rename stays uncertain, even without a rival.
    Weak,
    /// The rename is settled, unless a rival has equal evidence.
    Convincing,
    /// See [`stands_out`].
    StandsOut,
}

/// Whether a `candidate` for a rename keeps all of the `old` field names, including one that none of its
/// `rivals` has. `has` tells whether a candidate has a field.
///
/// Sibling events share most of their fields. If `Paid` and `Shipped` both have `id`, `time` and `user`,
/// and both are renamed, only a field such as `amount` shows which new type was `Paid`.
pub fn stands_out<F, C>(
    old: &[F],
    candidate: &C,
    rivals: &[C],
    has: impl Fn(&C, &F) -> bool,
) -> bool {
    let is_distinctive = |field| !rivals.iter().any(|rival| has(rival, field));
    !rivals.is_empty()
        && old.iter().all(|field| has(candidate, field))
        && old.iter().any(is_distinctive)
}

/// The possible renames that no better one rules out.
pub struct RenameChoice<T> {
    /// The renames that are treated as facts.
    pub settled: Vec<T>,
    /// The renames that are reported as a removal and an addition, and in which a break is undecided.
    pub uncertain: Vec<T>,
}

impl<T> RenameChoice<T> {
    /// Goes through the `possible` renames from the strongest `evidence` to the weakest, and settles each
    /// convincing one that has no equally strong rival. Among equally strong rivals with identical members,
    /// the first one is settled.
    ///
    /// `names` returns the old and the new name of a rename. Renames with the same two names are copies
    /// of each other, and not rivals.
    pub fn among<N: Copy + Eq + Hash>(
        possible: Vec<T>,
        names: impl Fn(&T) -> OldNew<N>,
        evidence: impl Fn(&T) -> RenameEvidence,
    ) -> Self {
        let mut choice = Self {
            settled: Vec::new(),
            uncertain: Vec::new(),
        };
        let mut claimed: OldNew<HashSet<N>> = OldNew::default();
        let mut by_evidence: BTreeMap<_, Vec<T>> = BTreeMap::new();
        for rename in possible {
            by_evidence
                .entry(evidence(&rename))
                .or_default()
                .push(rename);
        }

        for (evidence, mut renames) in by_evidence.into_iter().rev() {
            renames.retain(|rename| is_free(&claimed, names(rename)));
            let distinct = renames.iter().map(&names).unique().collect_vec();
            let count_by_old = distinct.iter().counts_by(|names| names.old);
            let count_by_new = distinct.iter().counts_by(|names| names.new);

            for rename in renames {
                let names = names(&rename);
                let has_rival = count_by_old[&names.old] > 1 || count_by_new[&names.new] > 1;
                // Identical rivals are interchangeable, so the first one wins.
                if has_rival && evidence.is_identical && !is_free(&claimed, names) {
                    continue;
                }
                if evidence.likeness > Likeness::Weak && (evidence.is_identical || !has_rival) {
                    choice.settled.push(rename);
                } else {
                    choice.uncertain.push(rename);
                }
                claimed.old.insert(names.old);
                claimed.new.insert(names.new);
            }
        }
        choice
    }

    /// Replaces each rename with any number of others, such as the types of a moved file.
    pub fn flat_map<I: IntoIterator>(self, convert: impl Fn(T) -> I) -> RenameChoice<I::Item> {
        RenameChoice {
            settled: self.settled.into_iter().flat_map(&convert).collect(),
            uncertain: self.uncertain.into_iter().flat_map(&convert).collect(),
        }
    }
}

/// Whether no other rename has claimed either of the two `names`.
fn is_free<N: Copy + Eq + Hash>(claimed: &OldNew<HashSet<N>>, names: OldNew<N>) -> bool {
    !claimed.old.contains(&names.old) && !claimed.new.contains(&names.new)
}
