//! Limits the work of comparing rules, which is exponential for some patterns.
//!
//! Work is counted in steps, each about as much as one lookup in a hash table. Nothing depends on a
//! clock, so the same schemas always give the same result.

use crate::model::Result;

/// The steps that all comparisons of two schemas share.
const SHARED_STEPS: usize = 30_000_000;

/// The steps that each field adds. They are enough for ordinary rules, so those are still compared
/// after other fields have used up everything else.
const STEPS_PER_FIELD: usize = 4_000;

/// The steps of one search for a string. This also limits its memory.
const STEPS_PER_SEARCH: usize = 1_000_000;

/// A question has no answer, because a limit is reached or a rule is not understood.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Undecidable;

/// How much work may still be done.
pub struct Budget {
    steps_left: usize,
}

impl Budget {
    /// Returns the budget for comparing two schemas.
    pub fn new() -> Self {
        Self {
            steps_left: SHARED_STEPS,
        }
    }

    /// Adds the share of one more field.
    pub fn add_field(&mut self) {
        self.steps_left = self.steps_left.saturating_add(STEPS_PER_FIELD);
    }

    /// How many steps can still be taken.
    pub fn steps_left(&self) -> usize {
        self.steps_left
    }

    /// Takes some steps. If there are not enough, it takes the rest, and fails.
    pub fn spend(&mut self, steps: usize) -> Result<(), Undecidable> {
        let Some(rest) = self.steps_left.checked_sub(steps) else {
            self.steps_left = 0;
            return Err(Undecidable);
        };
        self.steps_left = rest;
        Ok(())
    }

    /// Runs one search, which may only use a part of the budget.
    pub fn with_limit_of_one_search<T>(&mut self, search: impl FnOnce(&mut Self) -> T) -> T {
        let granted = self.steps_left.min(STEPS_PER_SEARCH);
        let mut part = Self {
            steps_left: granted,
        };
        let result = search(&mut part);
        self.steps_left -= granted - part.steps_left;
        result
    }
}
