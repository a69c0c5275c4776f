//! The compatibility matrix of a history, and the strategies it satisfies.

use std::cmp::Reverse;
use std::sync::Arc;

use foldhash::HashMap;
use itertools::Itertools;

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
    /// A row for each writer, with a cell for each reader, which is `None` if the two were not compared.
    ///
    /// [`audit`](crate::audit()) compares all pairs. The command line skips those that its reports do
    /// not need.
    pub cells: Vec<Vec<Option<Cell>>>,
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

    pub(crate) fn cell(&self, pair: WriterReader<usize>) -> Option<Cell> {
        self.cells[pair.writer][pair.reader]
    }

    /// Returns the verdict of a pair, which is undecided if its versions were not compared.
    pub(crate) fn verdict(&self, pair: WriterReader<usize>) -> Verdict {
        self.cell(pair)
            .map_or(Verdict::Undecided, |cell| cell.verdict)
    }

    /// Returns the indices of the pair that violates `strategy` most severely, or `None` if the
    /// history satisfies it.
    ///
    /// If the verdicts are equal, a pair that may affect values is worse than one that is known not to.
    /// Ties go to the pair whose newer version comes first.
    pub(crate) fn worst_pair(&self, strategy: Strategy) -> Option<WriterReader<usize>> {
        self.conflicts(strategy).min_by_key(|&pair| {
            let is_harmless = self.cell(pair).and_then(|cell| cell.impact) == Some(Impact::None);
            (Reverse(self.verdict(pair)), is_harmless)
        })
    }

    /// Returns the pairs that `strategy` requires to be compatible, but that are not known to be.
    fn conflicts(&self, strategy: Strategy) -> impl Iterator<Item = WriterReader<usize>> {
        self.compared_versions(strategy)
            .cartesian_product(strategy.directions())
            .map(|(versions, &direction)| WriterReader::from_versions(versions, direction))
            .filter(|&pair| self.verdict(pair) != Verdict::Compatible)
    }

    /// Returns the indices of the latest two versions, adjacent or not, that are not compatible in
    /// a direction checked by `strategy`. All versions after the older of the two are compatible
    /// with each other.
    ///
    /// If that older version has several conflicts, one in which a reader fails is preferred.
    pub(crate) fn latest_conflict(&self, strategy: Strategy) -> Option<WriterReader<usize>> {
        let count = self.versions.len();
        for old in (0..count).rev() {
            let mut first_conflict = None;
            for (new, &direction) in (old + 1..count).cartesian_product(strategy.directions()) {
                let pair = WriterReader::from_versions(OldNew { old, new }, direction);
                if self.cell(pair).is_some_and(Cell::reader_fails) {
                    return Some(pair);
                }
                if self.verdict(pair) != Verdict::Compatible {
                    first_conflict = first_conflict.or(Some(pair));
                }
            }
            if first_conflict.is_some() {
                return first_conflict;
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
            .filter(|strategy| {
                self.versions.len() > 1 && self.conflicts(*strategy).next().is_none()
            })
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
    /// One of the rules responsible for the verdict. `None` if the pair is compatible.
    pub rule: Option<&'static Rule>,
    /// Whether `rule` concerns a service, a method, or a response that only fails in the other direction.
    /// If so, no other rule found an unreadable message.
    pub is_about_calls: bool,
}

impl Cell {
    /// Whether the reader may fail on the writer's data. Broken calls and conservative rules do not count.
    pub(crate) fn reader_fails(self) -> bool {
        self.verdict == Verdict::Incompatible
            && self.impact != Some(Impact::None)
            && !self.is_about_calls
    }
}
