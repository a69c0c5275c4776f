//! Limits the time and memory for matching two versions and listing their edits.
//!
//! A type can take the place of many others, so there can be far more pairs than types.

/// The limit, in bytes of text that is produced.
const MAX_COST: usize = 200_000_000;

/// What it costs to look at a type, a field, a symbol or an alias.
const COST_PER_STEP: usize = 25;

/// The work that has been done so far.
#[derive(Default)]
pub(super) struct AvroBudget {
    cost: usize,
}

impl AvroBudget {
    /// Counts looking at this many types, fields, symbols or aliases.
    pub(super) fn spend_steps(&mut self, count: usize) {
        self.spend_bytes(count.saturating_mul(COST_PER_STEP));
    }

    /// Counts memory that is kept.
    pub(super) fn spend_bytes(&mut self, count: usize) {
        self.cost = self.cost.saturating_add(count);
    }

    /// Returns whether the work has to stop. Its result is then incomplete.
    pub(super) fn is_exhausted(&self) -> bool {
        self.cost > MAX_COST
    }
}
