//! Which versions of a history can read which others, and the strategies that follow from it.

use std::cmp::Reverse;
use std::sync::Arc;

use clap::ValueEnum;
use foldhash::HashMap;

use super::difference::Impact;
use super::old_new::OldNew;
use super::origin::Version;
use super::rule::Rule;
use super::strategy::Strategy;
use super::verdict::Verdict;

/// The result for each pair of versions. It depends on the profile, but not on single levels or accepted breaks.
#[derive(Debug)]
pub struct Matrix {
    /// All versions, oldest first.
    pub versions: Vec<Arc<Version>>,
    /// A row for each writer, with a cell for each reader.
    pub cells: Vec<Vec<Cell>>,
    /// By the indices of writer and reader, the first [`Obstacle::MAX_PER_CELL`] reasons for a cell, if the subject asks for them.
    pub obstacles: HashMap<[usize; 2], Vec<Obstacle>>,
}

/// One reason why a version cannot read another one.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Obstacle {
    /// The id of the rule.
    pub rule: &'static str,
    /// The declaration, as in a finding.
    pub element: String,
    /// What the earlier and the later version have.
    pub values: Option<OldNew<String>>,
    /// What happens to a value in the worst case, if that is known.
    pub impact: Option<Impact>,
}

impl Obstacle {
    /// How many a cell lists.
    pub const MAX_PER_CELL: usize = 40;
}

/// Whether one version can read what another one wrote.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Cell {
    /// [`Verdict::Invalid`] if one of the two versions could not be read.
    pub verdict: Verdict,
    /// The worst that happens to a value, if it is known. If it is none although the verdict is incompatible, only a conservative
    /// rule objects.
    pub impact: Option<Impact>,
    /// The rule behind the verdict, unless that is compatible.
    pub rule: Option<&'static Rule>,
}

impl Matrix {
    /// The strategies that compare versions.
    pub fn strategies() -> impl Iterator<Item = Strategy> {
        Strategy::value_variants()
            .iter()
            .copied()
            .filter(|strategy| !strategy.directions().is_empty())
    }

    /// The indices of the worst writer and reader that a strategy asks about. `None` if the history satisfies the strategy.
    pub fn worst_pair(&self, strategy: Strategy) -> Option<[usize; 2]> {
        let versions = (1..self.versions.len()).flat_map(|new| {
            let oldest = if strategy.is_transitive() { 0 } else { new - 1 };
            (oldest..new).rev().map(move |old| [old, new])
        });
        let pairs = versions.flat_map(|pair| {
            strategy
                .directions()
                .iter()
                .map(move |it| it.writer_reader(pair.into()))
        });
        let cell = |&[writer, reader]: &[usize; 2]| self.cells[writer][reader];
        let failing = pairs.filter(|pair| cell(pair).verdict != Verdict::Compatible);
        failing.min_by_key(|pair| {
            (
                Reverse(cell(pair).verdict),
                cell(pair).impact == Some(Impact::None),
            )
        })
    }

    /// The satisfied strategies that no other satisfied one includes. There may be two, such as `BACKWARD_TRANSITIVE` and `FULL`.
    pub fn strictest(&self) -> Vec<Strategy> {
        let satisfied: Vec<Strategy> = Self::strategies()
            .filter(|it| self.worst_pair(*it).is_none())
            .collect();
        let is_included = |strategy| {
            satisfied
                .iter()
                .any(|it| *it != strategy && includes(*it, strategy))
        };
        satisfied
            .iter()
            .copied()
            .filter(|strategy| !is_included(*strategy))
            .collect()
    }
}

/// Whether a history that satisfies one strategy always satisfies the other.
fn includes(one: Strategy, other: Strategy) -> bool {
    let has = |direction| one.directions().contains(direction);
    other.directions().iter().all(has) && (one.is_transitive() || !other.is_transitive())
}
