//! A request to check one version against earlier ones.

use std::ops::Range;

use crate::lang::{ComparisonRequest, ComparisonResult, Focus};
use crate::model::{Broker, Checker, LevelPolicy, OldNew, Operation, Strategy};

/// A proposed version and the history to check it against.
#[derive(Clone, Debug)]
pub struct CheckRequest {
    /// The indices of the existing versions.
    pub existing: Range<usize>,
    /// The index of the proposed version.
    pub proposed: usize,
    pub strategy: Strategy,
    /// The requested operation and the broker's configuration.
    pub broker: Broker,
    /// Whether to apply the rules that judge the edit itself, such as `NOT_RESERVED`, as well as the rules
    /// that ask whether one version can read the other's data. False for a consumer, which edits nothing.
    pub applies_edit_rules: bool,
    pub focus: Focus,
    /// Whether to assume that the client serializes the proposed schema differently from every registered
    /// version, as a client in another language might. The broker then cannot reuse a version.
    pub assumes_different_bytes: bool,
}

impl CheckRequest {
    /// Creates a request whose history is every version before `proposed`.
    pub fn new(strategy: Strategy, broker: Broker, proposed: usize) -> Self {
        Self {
            existing: 0..proposed,
            proposed,
            strategy,
            broker,
            // A consumer does not change the schema.
            applies_edit_rules: broker.operation != Some(Operation::Consume),
            focus: Focus::Everything,
            assumes_different_bytes: false,
        }
    }

    /// Restricts the request to one existing version. For a topic, this calls the broker's checker
    /// directly, bypassing the registry.
    pub fn only_against(&self, old: usize) -> Self {
        let mut request = self.clone();
        request.existing = old..old + 1;
        request.broker.operation = None;
        request.applies_edit_rules = true;
        request
    }

    /// Returns the request to compare the proposed version with an existing one.
    pub fn comparison<'a>(
        &self,
        levels: &'a LevelPolicy,
        existing: usize,
    ) -> ComparisonRequest<'a> {
        ComparisonRequest {
            levels,
            applies_edit_rules: self.applies_edit_rules,
            focus: self.focus,
            indices: OldNew {
                old: existing,
                new: self.proposed,
            },
            component: None,
            strategy: self.strategy,
        }
    }

    /// Returns the same request with a different checker.
    pub fn with_checker(&self, checker: Checker) -> Self {
        let mut request = self.clone();
        request.broker.checker = checker;
        request
    }

    /// Returns the indices of the versions selected by the strategy, including unreadable versions.
    pub fn compared(&self) -> Range<usize> {
        let count = compared_version_count(self.strategy, self.broker.operation);
        let end = self.existing.end;
        end - count.min(self.existing.len())..end
    }
}

/// Returns the number of recent versions to compare against: 0, 1, or `usize::MAX` for all.
///
/// `operation` is `None` when the broker's checker is called directly, bypassing the registry.
pub fn compared_version_count(strategy: Strategy, operation: Option<Operation>) -> usize {
    const ALL: usize = usize::MAX;

    match (strategy, operation) {
        (Strategy::AlwaysCompatible | Strategy::Undefined, _)
        | (Strategy::AlwaysIncompatible, None) => 0,
        // The broker treats these two strategies differently for a consumer. See section 8 of
        // `docs/contributing/contract.md`.
        (Strategy::AlwaysIncompatible, Some(Operation::Consume)) => ALL,
        (Strategy::ForwardTransitive, Some(Operation::Consume)) => 1,
        _ if strategy.is_transitive() => ALL,
        _ => 1,
    }
}

/// The comparison results for a request.
#[derive(Default)]
pub struct SelectedComparisons {
    pub results: Vec<ComparisonResult>,
    /// The index of the existing version that equals the proposed schema, if the registry returns that
    /// version instead of adding a new one.
    pub reused: Option<usize>,
}
