//! Follows declarations back through git's history, to find the numbers and names that they once used.
//!
//! If field 3 was deleted a year ago and a branch adds a new field 3, the baseline alone does not show the
//! reuse.
//!
//! `walk` visits the commits, `archive` reads their files within limits, and `originals` finds what a copy has replaced. Each language implements
//! [`Trace`] to interpret those files.

mod archive;
mod originals;
mod walk;

pub use archive::{Archive, ArchivedText, ReadPurpose};
pub use originals::Originals;
pub use walk::{Followed, Presence, Trace};
