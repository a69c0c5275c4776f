//! Runs large tasks on all processors. Small ones are not worth starting threads for, and some containers allow none.

use std::sync::OnceLock;

use rayon::prelude::*;

/// Whether the threads are running, once they were needed.
static POOL: OnceLock<bool> = OnceLock::new();

/// Whether threads can be started. `rayon` panics if it cannot.
pub fn is_available() -> bool {
    *POOL.get_or_init(|| rayon::ThreadPoolBuilder::new().build_global().is_ok())
}

/// Applies `work` to all items, in parallel if there are at least `many`.
pub fn map<T: Send, R: Send>(
    items: Vec<T>,
    many: usize,
    work: impl Fn(T) -> R + Send + Sync,
) -> Vec<R> {
    if items.len() < many || !is_available() {
        items.into_iter().map(work).collect()
    } else {
        // Small tasks keep a few large items from holding up the others.
        items.into_par_iter().with_max_len(many).map(work).collect()
    }
}

/// How many requests are sent at a time.
pub const REQUESTS: usize = 8;

/// Applies `work`, which mostly waits for a server, to [`REQUESTS`] items at a time.
pub fn request<T: Send, R: Send>(items: Vec<T>, work: impl Fn(T) -> R + Send + Sync) -> Vec<R> {
    static POOL: OnceLock<Option<rayon::ThreadPool>> = OnceLock::new();
    let start = || {
        rayon::ThreadPoolBuilder::new()
            .num_threads(REQUESTS)
            .build()
            .ok()
    };
    match (items.len() > 1).then(|| POOL.get_or_init(start)) {
        Some(Some(pool)) => {
            pool.install(|| items.into_par_iter().with_max_len(1).map(work).collect())
        }
        _ => items.into_iter().map(work).collect(),
    }
}

/// Runs two tasks, in parallel if they are large. The second one stays on this thread.
pub fn join<A: Send, B>(
    is_large: bool,
    one: impl FnOnce() -> A + Send,
    other: impl FnOnce() -> B,
) -> (A, B) {
    if !is_large || !is_available() {
        return (one(), other());
    }
    let mut first = None;
    let second = rayon::in_place_scope(|scope| {
        scope.spawn(|_| first = Some(one()));
        other()
    });
    (first.expect("the scope waits for its task"), second)
}

/// Changes all items in place, in parallel if there are at least `many`. `work` also gets the index of the item.
pub fn for_each<T: Send>(
    items: &mut [T],
    many: usize,
    work: impl Fn((usize, &mut T)) + Send + Sync,
) {
    if items.len() < many || !is_available() {
        items.iter_mut().enumerate().for_each(work);
    } else {
        items.par_iter_mut().enumerate().for_each(work);
    }
}

/// Frees something on another thread, if the work was large enough to start any. A process that ends soon need not wait for it.
pub fn drop_later(value: impl Send + 'static) {
    if POOL.get() == Some(&true) {
        rayon::spawn(move || drop(value));
    }
}
