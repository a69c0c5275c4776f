//! Resolves a writer's schema against a reader's, and lists what the reader does not get as it was
//! written.
//!
//! [`AvroReading::new`] takes these steps:
//!
//! 1. `aliases` renames the writer's types and fields, as the reader's aliases say.
//! 2. `read` walks through both schemas like Avro's own check. The result is a `resolution`: which
//!    type is read as which, and where that fails.
//! 3. `rejected` names the declarations at which it fails.
//! 4. `silent` looks through the resolution for what Avro accepts, although it does harm.

mod trigger;
mod problem;
mod endless;
mod resolution;
mod read;
mod aliases;
mod rejected;
mod silent;
mod reading;
mod plan;

pub(super) use plan::ReadPlan;
pub(super) use problem::{ChangeKey, Problem, ProblemKind};
pub use reading::AvroEncoding;
pub(super) use reading::AvroReading;
pub(super) use trigger::{FieldPair, Trigger, TriggerValue, TypeIds};
