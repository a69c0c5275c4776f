//! A request to check one version against earlier ones.

use std::ops::Range;

use crate::lang::{ComparisonJob, Pair};
use crate::model::{Broker, Checker, LevelPolicy, OldNew, Operation, Strategy};

/// A version that is proposed after others.
#[derive(Clone, Debug)]
pub struct CheckRequest {
    /// The indices of the versions that count as its history.
    pub existing: Range<usize>,
    /// Its own index.
    pub proposed: usize,
    /// Who must read whom.
    pub strategy: Strategy,
    /// What a registry is asked.
    pub broker: Broker,
    /// Whether to look for edits, too, and not only for what readers get.
    pub is_about_edits: bool,
    /// Whether the version comes with bytes that the registry does not recognize.
    pub has_other_bytes: bool,
}

impl CheckRequest {
    /// Proposes a version after all versions before it.
    pub fn new(strategy: Strategy, broker: Broker, proposed: usize) -> Self {
        Self {
            existing: 0..proposed,
            proposed,
            strategy,
            broker,
            // A consumer edits nothing.
            is_about_edits: broker.operation != Some(Operation::Consume),
            has_other_bytes: false,
        }
    }

    /// Restricts the request to one existing version. For a topic, that goes to the broker's
    /// checker, without the registry around it.
    pub fn only_against(&self, old: usize) -> Self {
        let mut request = self.clone();
        request.existing = old..old + 1;
        request.broker.operation = None;
        request.is_about_edits = true;
        request
    }

    /// Returns the job that compares the proposed version with an existing one.
    pub fn job<'a>(&self, levels: &'a LevelPolicy, existing: usize) -> ComparisonJob<'a> {
        ComparisonJob {
            levels,
            is_about_edits: self.is_about_edits,
            indices: OldNew {
                old: existing,
                new: self.proposed,
            },
            component: None,
            strategy: self.strategy,
        }
    }

    /// Asks the same of a broker with another checker.
    pub fn with_checker(&self, checker: Checker) -> Self {
        let mut request = self.clone();
        request.broker.checker = checker;
        request
    }

    /// Returns the indices of the versions that the strategy selects, whether they could be read
    /// or not.
    pub fn compared(&self) -> Range<usize> {
        let count = compared_version_count(self.strategy, self.broker.operation);
        let end = self.existing.end;
        end - count.min(self.existing.len())..end
    }
}

/// Returns how many of the latest versions a proposed schema is compared with: 0, 1, or
/// `usize::MAX` for all of them.
///
/// `operation` is `None` if only the broker's checker is called, without the registry around it.
pub fn compared_version_count(strategy: Strategy, operation: Option<Operation>) -> usize {
    const ALL: usize = usize::MAX;

    match (strategy, operation) {
        (Strategy::AlwaysCompatible | Strategy::Undefined, _)
        | (Strategy::AlwaysIncompatible, None) => 0,
        // The broker treats these two strategies differently for a consumer (contract, section 8).
        (Strategy::AlwaysIncompatible, Some(Operation::Consume)) => ALL,
        (Strategy::ForwardTransitive, Some(Operation::Consume)) => 1,
        _ if strategy.is_transitive() => ALL,
        _ => 1,
    }
}

/// The comparisons that answer a request.
#[derive(Default)]
pub struct Comparisons {
    pub pairs: Vec<Pair>,
    /// The index of the version that a topic reuses instead of adding one.
    pub reused: Option<usize>,
}
