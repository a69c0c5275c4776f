//! Which versions of a history can read which others, and the strategies that follow from it.

use std::sync::Arc;

use foldhash::HashMap;

use super::verdict::Verdict;
use crate::model::{Change, Choice, Impact, OldNew, Rule, Strategy, Version, WriterReader};

/// The result of an audit for each pair of versions.
///
/// It depends on the profile, but not on the levels of single rules or on accepted breaks.
#[derive(Debug)]
#[non_exhaustive]
pub struct Matrix {
    /// All versions, oldest first.
    pub versions: Vec<Arc<Version>>,
    /// A row for each writer, with a cell for each reader.
    pub cells: Vec<Vec<Cell>>,
    /// The first [`Incompatibility::MAX_PER_CELL`] reasons for the verdict of each cell, if the
    /// subject asks for them. The keys are the indices of the writer and the reader.
    pub(crate) incompatibilities: HashMap<WriterReader<usize>, Vec<Incompatibility>>,
}

impl Matrix {
    /// Returns the first reasons for the verdict of a cell. There are only some for the latest
    /// versions, as many as the subject asks to explain.
    pub fn incompatibilities(&self, indices: WriterReader<usize>) -> &[Incompatibility] {
        self.incompatibilities
            .get(&indices)
            .map_or(&[], Vec::as_slice)
    }

    /// Returns the strategies that compare versions.
    pub fn strategies() -> impl Iterator<Item = Strategy> {
        Strategy::listed().filter(|strategy| !strategy.directions().is_empty())
    }

    /// Returns the indices of the two versions that violate a strategy the most, or `None` if the
    /// history satisfies the strategy.
    ///
    /// Of several pairs that are equally bad, the one whose newer version is the oldest wins.
    pub fn worst_pair(&self, strategy: Strategy) -> Option<WriterReader<usize>> {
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

    /// Returns the indices of the latest two versions that are not compatible in a direction of a
    /// strategy, whether they are neighbors or not. All versions after the older one are.
    pub fn latest_conflict(&self, strategy: Strategy) -> Option<WriterReader<usize>> {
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

    /// Returns the indices of the versions that a strategy compares as the history grows: each
    /// version with the one before it and, if the strategy is transitive, with ever older ones.
    fn compared_versions(&self, strategy: Strategy) -> impl Iterator<Item = OldNew<usize>> {
        (1..self.versions.len()).flat_map(move |new| {
            let oldest = if strategy.is_transitive() { 0 } else { new - 1 };
            (oldest..new).rev().map(move |old| OldNew { old, new })
        })
    }

    /// Returns the strictest strategies that the history satisfies.
    ///
    /// There may be two of which neither implies the other, such as `BACKWARD_TRANSITIVE` and
    /// `FULL`.
    pub fn strictest(&self) -> Vec<Strategy> {
        let satisfied: Vec<Strategy> = Self::strategies()
            .filter(|strategy| self.worst_pair(*strategy).is_none())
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

/// One reason why a version cannot read another one.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub struct Incompatibility {
    /// The id of the rule.
    pub rule: &'static str,
    /// The declaration, as in a finding.
    pub element: String,
    /// The most important change from the earlier to the later version.
    pub change: Option<Change>,
    /// What happens to a value in the worst case, if that is known.
    pub impact: Option<Impact>,
}

impl Incompatibility {
    /// How many incompatibilities are kept for one cell.
    pub const MAX_PER_CELL: usize = 40;
}

/// Whether one version can read what another one wrote.
#[derive(Clone, Copy, Debug, PartialEq)]
#[non_exhaustive]
pub struct Cell {
    /// The answer. It is [`Verdict::Invalid`] if one of the two versions could not be loaded.
    pub verdict: Verdict,
    /// The worst that happens to a value, if it is known. An incompatible verdict with
    /// [`Impact::None`] means that only a conservative rule objects.
    pub impact: Option<Impact>,
    /// The rule behind the verdict, unless that is compatible.
    pub rule: Option<&'static Rule>,
    /// Whether that rule is about a service or a method. Then no other rule has found a message
    /// that cannot be read.
    pub is_about_calls: bool,
}

impl Cell {
    /// Whether this cell has a worse verdict than another one. With equal verdicts, it is worse if
    /// only the other cell is known to be harmless.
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
