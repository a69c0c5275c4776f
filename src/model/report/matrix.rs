//! The compatibility matrix of a history, and the strategies it satisfies.

use std::sync::Arc;

use foldhash::HashMap;

use super::verdict::Verdict;
use crate::model::{Change, Choice, Impact, OldNew, Rule, Strategy, Version, WriterReader};

/// The result of an audit for each pair of versions.
///
/// The matrix depends on the profile, but not on per-rule levels or accepted breaks.
#[derive(Debug)]
#[non_exhaustive]
pub struct Matrix {
    /// All versions, oldest first.
    pub versions: Vec<Arc<Version>>,
    /// A row for each writer, with a cell for each reader.
    pub cells: Vec<Vec<Cell>>,
    /// The first [`CellCause::MAX_PER_CELL`] incompatibilities between each pair of versions,
    /// keyed by writer and reader index. Only collected on request.
    pub(crate) incompatibilities: HashMap<WriterReader<usize>, Vec<CellCause>>,
}

impl Matrix {
    /// Returns the strategies that check at least one direction, unlike `ALWAYS_COMPATIBLE`, for
    /// example.
    pub fn strategies() -> impl Iterator<Item = Strategy> {
        Strategy::listed().filter(|strategy| !strategy.directions().is_empty())
    }

    /// Returns the indices of the pair that violates `strategy` most severely, or `None` if the
    /// history satisfies it.
    ///
    /// Ties go to the pair whose newer version comes first.
    pub(crate) fn worst_pair(&self, strategy: Strategy) -> Option<WriterReader<usize>> {
        let mut worst_pair = None;
        let mut worst_cell = None;

        for versions in self.compared_versions(strategy) {
            for direction in strategy.directions() {
                let pair = WriterReader::from_versions(versions, *direction);
                let cell = self.cells[pair.writer][pair.reader];
                if cell.verdict == Verdict::Compatible {
                    continue;
                }
                if worst_cell.is_none_or(|worst| cell.is_worse_than(worst)) {
                    worst_pair = Some(pair);
                    worst_cell = Some(cell);
                }
            }
        }
        worst_pair
    }

    /// Returns the indices of the latest two versions, adjacent or not, that are not compatible in
    /// a direction checked by `strategy`. All versions after the older of the two are compatible
    /// with each other.
    pub(crate) fn latest_conflict(&self, strategy: Strategy) -> Option<WriterReader<usize>> {
        let count = self.versions.len();
        for old in (0..count).rev() {
            for new in old + 1..count {
                for direction in strategy.directions() {
                    let pair = WriterReader::from_versions(OldNew { old, new }, *direction);
                    if self.cells[pair.writer][pair.reader].verdict != Verdict::Compatible {
                        return Some(pair);
                    }
                }
            }
        }
        None
    }

    /// Returns the index pairs that `strategy` compares as the history grows: each version with its
    /// predecessor or, for a transitive strategy, with all earlier versions, newest first.
    fn compared_versions(&self, strategy: Strategy) -> impl Iterator<Item = OldNew<usize>> {
        (1..self.versions.len()).flat_map(move |new| {
            let oldest = if strategy.is_transitive() { 0 } else { new - 1 };
            (oldest..new).rev().map(move |old| OldNew { old, new })
        })
    }

    /// Returns the strictest strategies that the history satisfies. A single version satisfies none.
    ///
    /// There can be two if neither implies the other, as with `BACKWARD_TRANSITIVE` and `FULL`.
    pub fn strictest(&self) -> Vec<Strategy> {
        let satisfied: Vec<Strategy> = Self::strategies()
            .filter(|strategy| self.versions.len() > 1 && self.worst_pair(*strategy).is_none())
            .collect();

        let mut strictest = Vec::new();
        for &strategy in &satisfied {
            let is_implied = satisfied
                .iter()
                .any(|&other| other != strategy && other.implies(strategy));
            if !is_implied {
                strictest.push(strategy);
            }
        }
        strictest
    }
}

/// A reason why one version cannot read another version's data.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub struct CellCause {
    /// The id of the rule.
    pub rule: &'static str,
    /// The full name of the declaration, as in a finding.
    pub element: String,
    /// The most important change from the earlier to the later version.
    pub change: Option<Change>,
    /// The worst-case impact on values, if known.
    pub impact: Option<Impact>,
}

impl CellCause {
    /// The maximum number of incompatibilities stored per cell.
    pub const MAX_PER_CELL: usize = 40;
}

/// The compatibility of one writer version with one reader version.
#[derive(Clone, Copy, Debug, PartialEq)]
#[non_exhaustive]
pub struct Cell {
    /// The verdict, which is [`Verdict::Invalid`] if either version failed to load.
    pub verdict: Verdict,
    /// The worst-case impact on values, if known. An incompatible verdict with [`Impact::None`]
    /// means that only a conservative rule rejects the pair.
    pub impact: Option<Impact>,
    /// The rule responsible for the verdict. `None` if the pair is compatible.
    pub rule: Option<&'static Rule>,
    /// Whether `rule` concerns a service or method. If so, no other rule found an unreadable
    /// message.
    pub is_about_calls: bool,
}

impl Cell {
    /// Whether this cell has a worse verdict than `other`. If the verdicts are equal, a cell that
    /// may affect values is worse than a cell that is known not to.
    fn is_worse_than(self, other: Self) -> bool {
        if self.verdict == other.verdict {
            other.is_harmless() && !self.is_harmless()
        } else {
            self.verdict > other.verdict
        }
    }

    fn is_harmless(self) -> bool {
        self.impact == Some(Impact::None)
    }
}
