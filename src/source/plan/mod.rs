//! Decides what to compare. A plan lists and scans files, but parses no source and queries no
//! registry. Start at `planner`.
//!
//! | module | purpose |
//! |---|---|
//! | `job` | the versions of one comparison, as plain data |
//! | `defaults` | fills in the proposed sources and the baseline |
//! | `renames`, `moves`, `followed` | follow a proposed path through git |
//! | `commits`, `existing` | expand a baseline to versions |
//! | `added_versions`, `histories` | compare the entries of history directories |
//! | `planner` | turns a subject's arguments into jobs |
//! | `files` | gives every changed schema file a status |

mod job;
mod defaults;
mod renames;
mod moves;
mod followed;
mod commits;
mod existing;
mod added_versions;
mod histories;
mod planner;
mod files;

pub use files::{BranchChanges, Plan};
pub use job::{ChangeScope, Job, PlannedVersion, VersionRole, VersionSource};
pub use planner::SubjectPlan;
