//! Plans the versions that come from history directories, such as `v1.proto` and `v2.proto`.
//!
//! `layout` recognizes these directories. `version_changes` finds what a branch does to their entries,
//! and `histories` plans the comparisons for that.

pub mod layout;
pub mod entries;
pub mod baseline_directory;
pub mod version_changes;
mod shared_types;
pub mod histories;
