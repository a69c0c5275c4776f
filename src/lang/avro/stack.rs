//! Runs deeply recursive code on a larger stack. Long chains of type references would overflow the
//! default stack.

use std::thread;

/// The maximum type nesting depth, including references by name. Avro itself overflows its stack at
/// a similar depth.
pub(super) const MAX_DEPTH: usize = 4_000;

/// Enough stack for `MAX_DEPTH`. Only the part actually used takes up memory.
const STACK_BYTES: usize = 64 * 1024 * 1024;

/// Runs a task that can recurse up to [`MAX_DEPTH`]. Returns `None` if the thread fails to start or
/// panics.
pub(super) fn on_large_stack<T: Send>(task: impl FnOnce() -> T + Send) -> Option<T> {
    thread::scope(|scope| {
        let builder = thread::Builder::new().stack_size(STACK_BYTES);
        builder.spawn_scoped(scope, task).ok()?.join().ok()
    })
}
