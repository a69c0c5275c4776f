//! Bounds the time and memory spent on matching and diffing two versions.
//!
//! Fields can switch to one type from many others, so there can be far more pairs than types.

/// The total budget, measured in bytes of generated text.
const MAX_COST: usize = 200_000_000;

/// The cost of visiting one type, field, symbol or alias.
const COST_PER_STEP: usize = 25;

/// Tracks the work spent on matching and diffing.
#[derive(Default)]
pub struct AvroBudget {
    cost: usize,
}

impl AvroBudget {
    /// Charges for visiting `count` types, fields, symbols or aliases.
    pub fn spend_steps(&mut self, count: usize) {
        self.spend_bytes(count.saturating_mul(COST_PER_STEP));
    }

    /// Charges for `count` bytes of retained memory.
    pub fn spend_bytes(&mut self, count: usize) {
        self.cost = self.cost.saturating_add(count);
    }

    /// Returns whether the budget has run out. If so, the caller must stop and leave its result
    /// incomplete.
    pub fn is_exhausted(&self) -> bool {
        self.cost > MAX_COST
    }
}
