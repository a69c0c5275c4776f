//! Room for deep recursion. Types can refer to each other in long chains, which the usual stack is
//! too small for.

use std::thread;

/// The limit for nested types, including those that are used by name. Avro itself overflows its
/// stack at a similar depth.
pub(super) const MAX_DEPTH: usize = 4_000;

/// The size of a stack that is enough for that depth. Only the part that is used takes up memory.
const STACK_BYTES: usize = 64 * 1024 * 1024;

/// Runs a task that may recurse up to [`MAX_DEPTH`]. There is no result if its thread could not be
/// started, or panicked.
pub(super) fn on_large_stack<T: Send>(task: impl FnOnce() -> T + Send) -> Option<T> {
    thread::scope(|scope| {
        let builder = thread::Builder::new().stack_size(STACK_BYTES);
        builder.spawn_scoped(scope, task).ok()?.join().ok()
    })
}
