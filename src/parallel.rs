//! Parallelism helpers.
//!
//! The rest of the crate does not call `rayon` directly, because small tasks are not worth spawning
//! threads for and some containers forbid threads entirely. In both cases, these functions fall
//! back to the calling thread.

use std::sync::{Mutex, MutexGuard, OnceLock, PoisonError};

use rayon::prelude::*;
use rayon::{ThreadPool, ThreadPoolBuilder};

/// How many requests [`map_requests`] sends at a time.
pub const CONCURRENT_REQUESTS: usize = 8;

/// The lazily created pool for CPU-bound work, or `None` if threads cannot be spawned.
///
/// The global `rayon` pool is left to the host application.
static WORKERS: OnceLock<Option<ThreadPool>> = OnceLock::new();

fn workers() -> Option<&'static ThreadPool> {
    WORKERS
        .get_or_init(|| ThreadPoolBuilder::new().build().ok())
        .as_ref()
}

/// Maps `work` over `items`, in parallel if there are at least `threshold`. Preserves order.
pub fn map<T: Send, R: Send>(
    items: Vec<T>,
    threshold: usize,
    work: impl Fn(T) -> R + Send + Sync,
) -> Vec<R> {
    if items.len() >= threshold
        && let Some(pool) = workers()
    {
        // Hand out at most `threshold` items at a time. Otherwise, a few slow items would hold up
        // a long batch while other threads are idle.
        let tasks = items.into_par_iter().with_max_len(threshold);
        return pool.install(|| tasks.map(work).collect());
    }
    items.into_iter().map(work).collect()
}

/// Calls `work` with each index and item, in parallel if there are at least `threshold` items.
pub fn for_each<T: Send>(
    items: &mut [T],
    threshold: usize,
    work: impl Fn(usize, &mut T) + Send + Sync,
) {
    if items.len() >= threshold
        && let Some(pool) = workers()
    {
        let tasks = items.par_iter_mut().enumerate();
        pool.install(|| tasks.for_each(|(index, item)| work(index, item)));
        return;
    }
    for (index, item) in items.iter_mut().enumerate() {
        work(index, item);
    }
}

/// Runs two tasks in parallel, and returns both results.
///
/// The second task stays on this thread, so it need not be `Send`.
pub fn join<A: Send, B>(first: impl FnOnce() -> A + Send, second: impl FnOnce() -> B) -> (A, B) {
    let Some(pool) = workers() else {
        return (first(), second());
    };

    let mut first_result = None;
    let second_result = pool.in_place_scope(|scope| {
        scope.spawn(|_| first_result = Some(first()));
        second()
    });
    let first_result = first_result.expect("the scope waits for its task");
    (first_result, second_result)
}

/// Like [`join`], but runs the tasks sequentially unless `are_large` is true.
#[expect(
    clippy::fn_params_excessive_bools,
    reason = "callers pass a condition, not a mode"
)]
pub fn join_if<A: Send, B>(
    are_large: bool,
    first: impl FnOnce() -> A + Send,
    second: impl FnOnce() -> B,
) -> (A, B) {
    if are_large {
        join(first, second)
    } else {
        (first(), second())
    }
}

/// Maps I/O-bound `work` over `items`, [`CONCURRENT_REQUESTS`] at a time. Preserves order.
pub fn map_requests<T: Send, R: Send>(
    items: Vec<T>,
    work: impl Fn(T) -> R + Send + Sync,
) -> Vec<R> {
    if items.len() > 1
        && let Some(pool) = request_pool()
    {
        return pool.install(|| items.into_par_iter().with_max_len(1).map(work).collect());
    }
    items.into_iter().map(work).collect()
}

/// Returns the pool for network requests, or `None` if threads cannot be spawned.
///
/// It is separate from the worker pool because its size does not depend on the CPU count.
fn request_pool() -> Option<&'static ThreadPool> {
    static POOL: OnceLock<Option<ThreadPool>> = OnceLock::new();

    let pool = POOL.get_or_init(|| {
        let builder = ThreadPoolBuilder::new().num_threads(CONCURRENT_REQUESTS);
        builder.build().ok()
    });
    pool.as_ref()
}

/// Drops a value in the background, so that the process can exit without waiting.
///
/// Drops it immediately if the worker pool was never started.
pub fn drop_later(value: impl Send + 'static) {
    if let Some(Some(pool)) = WORKERS.get() {
        pool.spawn(move || drop(value));
    }
}

/// Locks a cache, ignoring poisoning. Cache contents stay valid after a panic.
pub fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
