//! Infrastructure for creating, collecting and describing Protobuf violations.
//!
//! An edit rule inspects a [`Diff`](crate::lang::protobuf::compare::diff::Diff) and adds violations to a [`Collector`]. A
//! reading rule compares two declarations in a [`Reading`] and returns its violation. Both attach a
//! closure that builds the description from a [`Context`], which is only called for reported
//! findings.

mod suggester;
mod context;
mod deleted_types;
mod features;
mod help;
mod node;
mod reading;
mod collector;
pub mod java_names;

pub use collector::{Collector, FindSurroundings, IsJson, Reuse, RuleOptions};
pub use context::Context;
pub use features::Feature;
pub use node::{ProtobufNode, ProtobufViolation};
pub use reading::{FieldPair, MessagePair, Reading, Renames};
pub use suggester::{Suggester, Suggestions};
