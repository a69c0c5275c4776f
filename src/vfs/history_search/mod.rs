//! Follows declarations back through git's history, to find the numbers and names that they once used.
//!
//! `walk` visits the commits, and `archive` reads their files within limits.

mod archive;
mod walk;

pub use archive::{Archive, ArchivedText, ReadPurpose};
pub use walk::{Followed, Presence, Trace};
