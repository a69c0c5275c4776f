//! Operations on a whole project rather than a single schema.
//!
//! `settings_file` finds and reads the settings, and `branch` reports how the current branch edits them.
//! `next_commit` decides whether a hook needs to check a commit. `schema_files` lists the sources from which
//! settings are generated.

mod settings_file;
mod baselines;
mod branch;
mod next_commit;

pub use baselines::{baseline_commits, default_baseline_commits, former_directory};
pub use branch::{Branch, BranchSearch, SettingsScope, head_commit, merged_commits};
pub use next_commit::NextCommit;
pub use settings_file::{SettingsFile, settings_place};
