//! Work accounting (contract, section 5). The broker rejects comparisons that are too expensive, so
//! the exact counts affect its verdict.

use crate::model::Work;

/// The maximum number of work units that the broker spends on any comparison.
pub(super) const BROKER_LIMIT: u64 = 100_000;

/// Our own work limit, which stops hostile input after a fraction of a second. It applies once the
/// broker's limit is exceeded, or if the broker's limit is not enforced.
pub(super) const HOSTILE_LIMIT: u64 = 20_000_000;

/// A comparison's work limit, as a multiple of the cost of its scans.
const WORK_PER_SCANNED_UNIT: u64 = 16;

/// Returns the broker's work limit, given the combined cost of both scans.
pub(super) fn limit_for(graph: u64) -> u64 {
    BROKER_LIMIT.min(graph.saturating_mul(WORK_PER_SCANNED_UNIT))
}

#[derive(Debug)]
pub(super) struct WorkBudget {
    pub(super) work: Work,
    /// Whether the initial limit was exceeded, at which point the broker would have stopped.
    pub(super) is_exceeded: bool,
}

/// The work total and limit at the point where the limit was exceeded.
#[derive(Clone, Copy, Debug)]
pub(super) struct Excess {
    pub(super) work: u64,
    pub(super) limit: u64,
}

impl WorkBudget {
    pub(super) fn with_limit(limit: u64) -> Self {
        Self {
            work: Work {
                graph: 0,
                total: 0,
                limit,
            },
            is_exceeded: false,
        }
    }

    /// Ends the scan phase. The work so far carries over and determines the limit for the walk.
    pub(super) fn start_walk(&mut self) {
        self.work.graph = self.work.total;
        if !self.is_exceeded {
            self.work.limit = limit_for(self.work.graph);
        }
    }

    /// Charges `amount` units of work. Returns `Some` the first time the total exceeds the limit;
    /// reaching it exactly is allowed. The comparison then continues up to [`HOSTILE_LIMIT`].
    pub(super) fn charge(&mut self, amount: usize) -> Option<Excess> {
        self.work.total = self.work.total.saturating_add(amount as u64);
        let Work { total, limit, .. } = self.work;
        if total <= limit || self.is_exceeded {
            return None;
        }

        self.is_exceeded = true;
        self.work.limit = HOSTILE_LIMIT;
        Some(Excess { work: total, limit })
    }

    /// Whether the hard limit has been exceeded.
    pub(super) fn is_stopped(&self) -> bool {
        self.work.total > HOSTILE_LIMIT
    }
}
