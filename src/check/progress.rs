//! Counts finished work, so that another thread can show it.

use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering::Relaxed;

/// How many steps of a task are done. A step is a subject, or a pair of versions in an audit.
#[derive(Default)]
pub struct Progress {
    done: AtomicUsize,
    total: AtomicUsize,
}

impl Progress {
    /// Adds `steps` to the total. A task can find more work as it goes, and can end early.
    pub fn extend(&self, steps: usize) {
        self.total.fetch_add(steps, Relaxed);
    }

    /// Counts one step as done.
    pub fn advance(&self) {
        self.done.fetch_add(1, Relaxed);
    }

    /// Ends the task, so that the next one starts from zero.
    pub fn reset(&self) {
        self.total.store(0, Relaxed);
        self.done.store(0, Relaxed);
    }

    pub fn done(&self) -> usize {
        self.done.load(Relaxed)
    }

    pub fn total(&self) -> usize {
        self.total.load(Relaxed)
    }
}
