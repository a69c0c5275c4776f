//! Operations on a whole branch rather than a single schema.
//!
//! `settings_file` finds and reads the settings. `changes` reports changes outside every subject.

mod settings_file;
mod proto_files;
mod changes;
mod next_commit;

pub use changes::{Branch, BranchSearch, SettingsScope, head_commit};
pub use next_commit::NextCommit;
pub use proto_files::proto_files_in;
pub use settings_file::{SettingsFile, place_of};
