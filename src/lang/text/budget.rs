//! Bounds the cost of comparing rules, which is exponential for some patterns.
//!
//! Work is measured in steps, each roughly one hash table lookup. Counting steps instead of time
//! keeps the results deterministic.

use crate::model::Result;

/// The budget shared by all comparisons between two schemas.
const SHARED_STEPS: usize = 30_000_000;

/// The extra budget granted per field. It is enough to compare ordinary rules even after other
/// fields have exhausted the shared budget.
const STEPS_PER_FIELD: usize = 4_000;

/// The step limit for a single string search. This also bounds its memory usage.
const STEPS_PER_SEARCH: usize = 1_000_000;

/// No result is available, because a limit was reached or a rule is unsupported.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Undecidable;

/// The remaining work budget.
pub struct Budget {
    steps_left: usize,
}

impl Budget {
    pub fn new() -> Self {
        Self::of(SHARED_STEPS)
    }

    pub fn of(steps: usize) -> Self {
        Self { steps_left: steps }
    }

    /// Grants the extra budget for one more field.
    pub fn add_field(&mut self) {
        self.steps_left = self.steps_left.saturating_add(STEPS_PER_FIELD);
    }

    pub fn steps_left(&self) -> usize {
        self.steps_left
    }

    /// Deducts `steps`. If too few remain, empties the budget and returns an error.
    pub fn spend(&mut self, steps: usize) -> Result<(), Undecidable> {
        let Some(rest) = self.steps_left.checked_sub(steps) else {
            self.steps_left = 0;
            return Err(Undecidable);
        };
        self.steps_left = rest;
        Ok(())
    }

    /// Runs `search` with at most `STEPS_PER_SEARCH` steps of this budget.
    pub fn with_limit_of_one_search<T>(&mut self, search: impl FnOnce(&mut Self) -> T) -> T {
        let granted = self.steps_left.min(STEPS_PER_SEARCH);
        let mut part = Self::of(granted);
        let result = search(&mut part);
        self.steps_left -= granted - part.steps_left;
        result
    }
}
