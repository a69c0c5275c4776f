//! The work of a comparison (contract, section 5). The broker rejects one that costs too much, so
//! the numbers are part of its verdict.

use crate::model::Work;

/// The broker's limit for any comparison.
pub(super) const BROKER_LIMIT: u64 = 100_000;

/// The limit for hostile input, a fraction of a second of work. It applies once the broker's limit
/// is exceeded, or if there is none.
pub(super) const HOSTILE_LIMIT: u64 = 20_000_000;

/// A comparison may cost so many times as much as its scans.
const WORK_PER_SCANNED_UNIT: u64 = 16;

/// Returns the broker's limit for a comparison whose scans cost `graph` together.
pub(super) fn limit_for(graph: u64) -> u64 {
    BROKER_LIMIT.min(graph.saturating_mul(WORK_PER_SCANNED_UNIT))
}

/// Counts work.
#[derive(Debug)]
pub(super) struct WorkBudget {
    pub(super) work: Work,
    /// Whether the first limit was exceeded, so that the broker would have stopped.
    pub(super) is_exceeded: bool,
}

/// The work at the moment at which it exceeded its limit.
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

    /// Ends the scans. Their work counts, and limits the rest.
    pub(super) fn start_walk(&mut self) {
        self.work.graph = self.work.total;
        if !self.is_exceeded {
            self.work.limit = limit_for(self.work.graph);
        }
    }

    /// Adds work. Reaching the limit is allowed. Exceeding it is returned once, and the comparison
    /// then continues up to [`HOSTILE_LIMIT`].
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

    /// Whether the comparison has to end now.
    pub(super) fn is_stopped(&self) -> bool {
        self.work.total > HOSTILE_LIMIT
    }
}
