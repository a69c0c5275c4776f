//! Plans the versions that come from history directories, whose entries are named like `v1.proto` and
//! `v2.proto`.
//!
//! `layout` recognizes these directories, and `baseline_directory` expands one that is passed to
//! `--against`. For a checked path, `version_changes` finds the versions that a branch adds, edits or
//! deletes, and `histories` plans their comparisons. `shared_types` finds the types in new versions that
//! must also be compared with git. `successors` and `new_files` find what else a new entry or file may succeed: `type_index`
//! lists the candidates for a file, and `namesake` judges each. `entries` has the helpers that checks and audits share.

pub mod layout;
pub mod entries;
pub mod baseline_directory;
pub mod version_changes;
mod shared_types;
mod type_index;
mod namesake;
mod new_files;
mod successors;
pub mod histories;
