//! Plans the versions that come from history directories, whose entries are named like `v1.proto` and
//! `v2.proto`.
//!
//! The inventory recognizes these directories, and `baseline_directory` expands one that is passed to
//! `--against`. For a checked path, `version_changes` finds the versions that a branch adds, edits or
//! deletes, and `histories` plans their comparisons. `shared_types` finds the types in new versions that
//! must also be compared with git. `successors` and `second_declarations` find what else a new entry or file may
//! succeed. `entries` has the helpers that checks and audits share.

pub mod entries;
pub mod baseline_directory;
pub mod version_changes;
mod shared_types;
mod declarer;
mod second_declarations;
mod successors;
pub mod histories;
