//! A plain diff of two versions: which types belong together, and which of them were edited, replaced or removed.
//!
//! It knows no rule and no direction. The walk in `compare` cannot do this job: its order and its work are the broker's contract.

mod members;
mod successors;
mod types;

pub use members::{Earlier, Edited, Member};
pub use types::Diff;
