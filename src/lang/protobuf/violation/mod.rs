//! What rules are written with: violations about Protobuf declarations, and the means to make,
//! collect and describe them.
//!
//! A rule about edits looks at a [`Diff`](super::diff::Diff), and adds to [`Collector`]. A rule
//! about reading looks at two declarations in a [`Reading`], and returns its violation. Either
//! gives it a function that puts it into words. That is only called for the findings that are
//! reported, with a [`Context`].

mod suggester;
mod context;
mod help;
mod node;
mod reading;
mod collector;

pub use collector::{Collector, ComparisonRequest};
pub use context::Context;
pub use node::{ProtobufNode, ProtobufViolation};
pub use reading::{FieldPair, MessagePair, Reading, Renames};
pub use suggester::{Suggester, Suggestions};
