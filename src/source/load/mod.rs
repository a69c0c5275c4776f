//! Reads the versions of a plan. Start at `subject`.
//!
//! Errors are part of the result, because one unreadable version must not hide breaks in the
//! others.
//!
//! | module | purpose |
//! |---|---|
//! | `last_valid` | replaces the broken files of a baseline commit with earlier ones |
//! | `links`, `json_files` | report changes that the loaded schemas do not cover |
//! | `found` | finds and loads the commits before the baseline, for a transitive strategy |
//! | `unread_files` | holds the changed files against those that were read |
//! | `job` | turns a job into a history |
//! | `save_commits`, `saved_imports` | give a saved version the imports that it had then |
//! | `rivals` | finds the changed files that an import could also mean |
//! | `dependencies` | prepares a job for a change of `buf.lock` |
//! | `readings` | loads a job in each plausible way |
//! | `accept_files` | finds the applicable accepted breaks |
//! | `subject` | runs the steps above for each job |

mod last_valid;
mod links;
mod json_files;
mod found;
mod unread_files;
mod job;
mod save_commits;
mod saved_imports;
mod rivals;
mod dependencies;
mod readings;
mod loaded;
mod accept_files;
mod subject;

pub use job::load_all;
pub use loaded::Loaded;
pub use subject::load;
