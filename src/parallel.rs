//! Runs large tasks on all processors.
//!
//! The rest of the crate does not call `rayon` itself, for two reasons: small tasks are not worth
//! starting threads for, and some containers allow no threads at all. In both cases, the functions
//! here do the work on the calling thread, with the same result.

use std::sync::{Mutex, MutexGuard, OnceLock, PoisonError};

use rayon::prelude::*;
use rayon::{ThreadPool, ThreadPoolBuilder};

/// How many requests [`map_requests`] sends at a time.
pub const CONCURRENT_REQUESTS: usize = 8;

/// The threads for computing, or `None` if they cannot be started. It is unset until they are
/// first needed.
///
/// The global pool of `rayon` is left to the program that uses this library.
static WORKERS: OnceLock<Option<ThreadPool>> = OnceLock::new();

/// Starts the threads unless that was tried before, and returns them if they are running.
fn workers() -> Option<&'static ThreadPool> {
    WORKERS
        .get_or_init(|| ThreadPoolBuilder::new().build().ok())
        .as_ref()
}

/// Applies `work` to all items, in parallel if there are at least `threshold` of them.
///
/// The results are in the order of the items.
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

/// Changes all items in place, in parallel if there are at least `threshold` of them.
///
/// `work` gets the index of an item, and the item.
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

/// Runs two tasks like [`join`] if they are large, and otherwise one after the other.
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

/// Applies `work`, which mostly waits for a server, to [`CONCURRENT_REQUESTS`] items at a time.
///
/// The results are in the order of the items.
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

/// Returns the threads that wait for servers, or `None` if they cannot be started.
///
/// They are a separate pool, because their number does not depend on the number of processors.
fn request_pool() -> Option<&'static ThreadPool> {
    static POOL: OnceLock<Option<ThreadPool>> = OnceLock::new();

    let pool = POOL.get_or_init(|| {
        let builder = ThreadPoolBuilder::new().num_threads(CONCURRENT_REQUESTS);
        builder.build().ok()
    });
    pool.as_ref()
}

/// Frees a value on another thread, so that a process that ends soon need not wait for it.
///
/// If no work was large enough to start the threads, the value is freed right here.
pub fn drop_later(value: impl Send + 'static) {
    if let Some(Some(pool)) = WORKERS.get() {
        pool.spawn(move || drop(value));
    }
}

/// Locks a cache. Its contents stay valid even if another thread has panicked.
pub fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
