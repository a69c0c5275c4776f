//! Chooses among the candidates for a rename, by their contents alone.
//!
//! No order of paths or names picks one. Rivals that the evidence cannot tell apart stay unmatched, so
//! that a break between them only warns.

use std::collections::BTreeMap;
use std::hash::Hash;

use foldhash::HashSet;
use itertools::Itertools;

use crate::model::OldNew;

/// The evidence for a possible rename. Greater is stronger.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct RenameEvidence {
    /// False if the package [gains a version](super::gains_version), which by convention starts as a copy.
    pub is_same_series: bool,
    /// Whether the members are the same.
    pub is_identical: bool,
    /// How much else the two have in common, in a unit that the caller chooses.
    pub support: usize,
    pub likeness: Likeness,
}

/// How much the names of the members say about a rename.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Likeness {
    /// Too little to settle it, even without a rival.
    Weak,
    Convincing,
    /// See [`stands_out`].
    StandsOut,
}

/// Whether a `candidate` for a rename keeps all of the `old` field names, including one that none of its
/// `rivals` has. That tells apart sibling events, which share most of their fields.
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
    pub settled: Vec<T>,
    pub uncertain: Vec<T>,
}

impl<T> RenameChoice<T> {
    /// Settles each convincing rename that has no rival with as much `evidence`. Copies have the same
    /// `names`, and so are no rivals.
    pub fn among<N: Copy + Eq + Hash>(
        possible: Vec<T>,
        names: impl Fn(&T) -> OldNew<N>,
        evidence: impl Fn(&T) -> RenameEvidence,
    ) -> Self {
        let mut choice = Self {
            settled: Vec::new(),
            uncertain: Vec::new(),
        };
        let mut decided: OldNew<HashSet<N>> = OldNew::default();
        let mut by_evidence: BTreeMap<_, Vec<T>> = BTreeMap::new();
        for rename in possible {
            by_evidence
                .entry(evidence(&rename))
                .or_default()
                .push(rename);
        }

        for (evidence, mut rivals) in by_evidence.into_iter().rev() {
            rivals.retain(|rename| is_open(&decided, names(rename)));
            let distinct = rivals.iter().map(&names).unique().collect_vec();
            let successors = distinct.iter().counts_by(|names| names.old);
            let predecessors = distinct.iter().counts_by(|names| names.new);

            for rename in rivals {
                let names = names(&rename);
                let has_rival = successors[&names.old] > 1 || predecessors[&names.new] > 1;
                // Identical rivals are interchangeable, so the first one wins.
                if has_rival && evidence.is_identical && !is_open(&decided, names) {
                    continue;
                }
                if evidence.likeness > Likeness::Weak && (evidence.is_identical || !has_rival) {
                    choice.settled.push(rename);
                } else {
                    choice.uncertain.push(rename);
                }
                decided.old.insert(names.old);
                decided.new.insert(names.new);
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

fn is_open<N: Copy + Eq + Hash>(decided: &OldNew<HashSet<N>>, names: OldNew<N>) -> bool {
    !decided.old.contains(&names.old) && !decided.new.contains(&names.new)
}
