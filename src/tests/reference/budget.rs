//! Section 5: work is counted in units. The first charge that exceeds the limit is a finding, and the comparison continues.

use super::Finding;

pub(super) struct Budget {
    work: u64,
    graph: u64,
    limit: u64,
    is_exceeded: bool,
}

impl Budget {
    /// Starts with the limit for the two support scans.
    pub(super) fn new() -> Self {
        Self {
            work: 0,
            graph: 0,
            limit: 100_000,
            is_exceeded: false,
        }
    }

    pub(super) fn charge(&mut self, amount: usize, path: &str, findings: &mut Vec<Finding>) {
        self.work += amount as u64;
        if self.work > self.limit && !self.is_exceeded {
            self.is_exceeded = true;
            let rest = format!("work={}, limit={}", self.work, self.limit);
            let rule = "COMPARISON_LIMIT_EXCEEDED";
            findings.push(Finding {
                rule,
                path: path.to_owned(),
                field: None,
                rest,
            });
        }
    }

    /// Sets the limit for the rest of the comparison.
    pub(super) fn set_limit(&mut self) {
        self.graph = self.work;
        self.limit = 100_000.min(16 * self.graph);
    }

    /// G, the work and the limit, unless the limit was exceeded.
    pub(super) fn figures(&self) -> Option<[u64; 3]> {
        (!self.is_exceeded).then_some([self.graph, self.work, self.limit])
    }
}
