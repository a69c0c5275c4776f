//! Follows declarations back through git's history, to find the numbers and names that they once used.
//!
//! If field 3 was deleted a year ago and a branch adds a new field 3, the baseline alone does not show the
//! reuse.
//!
//! `walk` visits the commits, and `archive` reads their files within limits. Each language implements
//! [`Trace`] to interpret those files.

mod archive;
mod walk;

pub use archive::{Archive, ArchivedText, ReadPurpose};
pub use walk::{CommitRange, Followed, Presence, Trace};
