//! Turns the problems of readers and the changes of a diff into violations. Start at
//! [`AvroCollector`].
//!
//! Every kind of problem with reading belongs to one rule, and `problems` says which. `collector`
//! gives each such violation the changes that cause it, and `leftovers` has the rules for all
//! others.

mod problems;
mod properties;
mod rename_help;
mod node;
mod unneeded_defaults;
mod displaced_fields;
mod leftovers;
mod collector;

pub(super) use collector::AvroCollector;
pub use node::{AvroNode, limit_exceeded};
