//! Resolves a writer schema against a reader schema and finds values that are not read back as
//! written.
//!
//! [`AvroReading::new`] runs these stages:
//!
//! 1. `aliases` applies the reader's aliases to the writer's types and fields.
//! 2. `read` walks both schemas like Avro's own check. It produces a `resolution`, which maps
//!    writer types to reader types and records failures.
//! 3. `rejected` maps the failures to declarations.
//! 4. `silent` searches the resolution for harmful changes that Avro accepts.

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

pub(super) use aliases::refuses_default;
pub use endless::leads_to_cycle;
pub(super) use plan::ReadPlan;
pub(super) use problem::{ChangeKey, Problem, ProblemKind, ResolutionFailure};
pub use reading::AvroEncoding;
pub(super) use reading::AvroReading;
pub(super) use resolution::FieldUse;
pub(super) use trigger::{FieldPair, Trigger, TriggerValue, TypeIds};
