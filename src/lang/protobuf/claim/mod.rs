//! What rules are written with: claims about Protobuf declarations, and the means to make, collect
//! and describe them.
//!
//! A rule about edits looks at a [`Diff`](super::diff::Diff), and adds to [`Claims`]. A rule about
//! reading looks at two declarations in a [`Reading`], and returns its claim. Either gives it a
//! function that puts it into words. That is only called for the findings that are reported, with a
//! [`Context`].

mod leeway;
mod context;
mod help;
mod site;
mod reading;
mod ledger;

pub use context::Context;
pub use ledger::{Claims, ComparisonRequest};
pub use leeway::{Leeway, Suggestions};
pub use reading::{FieldPair, MessagePair, Reading, Renames};
pub use site::{ProtobufClaim, ProtobufSite};
