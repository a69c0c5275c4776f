//! A plain diff of two versions: which declarations belong together, and which were added, edited, replaced or removed.
//!
//! It knows no rule and no direction. The walk in `compare` cannot do this job: its order and its work are the broker's contract.

#![expect(
    clippy::disallowed_names,
    clippy::excessive_nesting,
    clippy::type_complexity,
    reason = "old style, to be replaced"
)]

mod members;
mod prefixes;
mod edited;
mod memory;
mod files;
mod successors;
mod types;

pub use edited::Edited;
pub use members::Member;
pub use memory::{Earlier, files_with_new_members};
pub use prefixes::without_name_of;
pub use types::Diff;
