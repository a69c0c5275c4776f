//! Decides what to compare. A plan lists and scans files, but parses no source and queries no
//! registry. Start at `planner`.
//!
//! | module | purpose |
//! |---|---|
//! | `job` | the versions of one comparison, as plain data |
//! | `defaults` | fills in the proposed sources and the baseline |
//! | `renames`, `moves`, `followed` | follow a proposed path through git |
//! | `symlinks` | finds the changed symlinks that cannot be compared |
//! | `commits`, `baseline_directory`, `existing` | expand a baseline to versions |
//! | `entries`, `version_changes`, `histories` | compare the entries of history directories |
//! | `audits` | turns the arguments of an audit into one job per history |
//! | `planner` | turns a subject's arguments into jobs |
//! | `files` | gives every changed schema file a status |

mod job;
mod defaults;
mod renames;
mod moves;
mod symlinks;
mod followed;
mod commits;
mod entries;
mod baseline_directory;
mod existing;
mod version_changes;
mod histories;
mod audits;
mod planner;
mod files;

pub use files::{BranchChanges, Plan};
pub use job::{ChangeScope, Job, PlannedVersion, VersionRole, VersionSource};
pub use planner::SubjectPlan;
pub(super) use symlinks::uncompared_symlinks;
