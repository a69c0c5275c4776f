//! Runs deeply recursive code on a larger stack. Long chains of type references would overflow the
//! default stack.

use std::thread;

use itertools::Itertools;

use super::compiler::{AvroSchema, AvroType};
use crate::model::OldNew;

/// The maximum type nesting depth, including references by name. Avro itself overflows its stack at
/// a similar depth.
pub(super) const MAX_DEPTH: usize = 4_000;

/// Enough stack for `MAX_DEPTH`. Only the part actually used takes up memory.
const STACK_BYTES: usize = 64 * 1024 * 1024;

/// The nesting depth that any thread has enough stack for.
const SHALLOW_DEPTH: usize = 16;

/// Runs a task that can recurse through both `schemas`, up to [`MAX_DEPTH`]. Returns `None` if a thread is needed, and
/// fails to start or panics.
///
/// Starting a thread takes longer than comparing two ordinary schemas, and an audit compares thousands.
pub(super) fn with_enough_stack<T: Send>(
    schemas: OldNew<&AvroSchema>,
    task: impl FnOnce() -> T + Send,
) -> Option<T> {
    if is_shallow(schemas.old) && is_shallow(schemas.new) {
        return Some(task());
    }
    thread::scope(|scope| {
        let builder = thread::Builder::new().stack_size(STACK_BYTES);
        builder.spawn_scoped(scope, task).ok()?.join().ok()
    })
}

/// Whether every chain of types ends within [`SHALLOW_DEPTH`] steps. A recursive type has an endless one, and an alias
/// can make a type recursive by giving it the name of its container.
fn is_shallow(schema: &AvroSchema) -> bool {
    let has_alias = |declared: &AvroType| {
        declared
            .name
            .as_ref()
            .is_some_and(|name| !name.aliases.is_empty())
    };
    if schema.types.iter().any(has_alias) {
        return false;
    }

    let mut level = (0..schema.types.len()).collect_vec();
    for _ in 0..SHALLOW_DEPTH {
        let parts = level.iter().flat_map(|&id| schema.types[id].kind.parts());
        level = parts.sorted_unstable().dedup().collect();
    }
    level.is_empty()
}
