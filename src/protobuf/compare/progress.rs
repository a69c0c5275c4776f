//! The work budget of a comparison (contract, section 5).

use super::violation::Violation;
use crate::model::Work;
use crate::protobuf::rules::{Facts, comparison_limit_exceeded};

/// The broker's limit for any comparison.
pub(super) const BROKER_LIMIT: u64 = 100_000;

/// The limit for hostile input, a fraction of a second of work. It applies once the broker's limit is exceeded, or if there is
/// none.
pub(super) const HOSTILE_LIMIT: u64 = 20_000_000;

/// The broker's limit for a comparison whose support scans cost `graph` together.
pub(super) fn limit(graph: u64) -> u64 {
    BROKER_LIMIT.min(graph.saturating_mul(16))
}

/// The violations that a comparison has found so far, and its work. The broker rejects comparisons that cost too much, so the
/// numbers are part of the verdict.
#[derive(Debug)]
pub(super) struct Progress {
    pub(super) violations: Vec<Violation>,
    pub(super) work: Work,
    pub(super) is_exceeded: bool,
}

impl Progress {
    pub(super) fn with_limit(limit: u64) -> Self {
        Self {
            violations: Vec::new(),
            work: Work {
                graph: 0,
                total: 0,
                limit,
            },
            is_exceeded: false,
        }
    }

    /// Ends the support scans. Their work counts, and limits the rest.
    pub(super) fn start_walk(&mut self) {
        self.work.graph = self.work.total;
        if !self.is_exceeded {
            self.work.limit = limit(self.work.graph);
        }
    }

    /// Adds work. Reaching the limit is allowed. Exceeding it is recorded once, and the comparison then continues up to
    /// [`HOSTILE_LIMIT`].
    pub(super) fn charge(&mut self, amount: usize, path: impl FnOnce() -> String) {
        self.work.total = self.work.total.saturating_add(amount as u64);
        let Work { total, limit, .. } = self.work;
        if total > limit && !self.is_exceeded {
            let facts = Facts::Limit { work: total, limit };
            self.violations.push(Violation::new(
                &comparison_limit_exceeded::RULE,
                path(),
                facts,
            ));
            self.is_exceeded = true;
            self.work.limit = HOSTILE_LIMIT;
        }
    }

    /// Whether the comparison has to end now.
    pub(super) fn is_stopped(&self) -> bool {
        self.work.total > HOSTILE_LIMIT
    }
}
