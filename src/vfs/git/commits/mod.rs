//! Resolves revisions and default baselines to commits. Start at `revision`.
//!
//! | module | purpose |
//! |---|---|
//! | `release` | orders tags by version |
//! | `ci` | reads CI build metadata |
//! | `tags` | resolves tag patterns to releases |
//! | `revision` | resolves revisions to commits |
//! | `base` | chooses the default baseline |
//! | `fork` | finds the fork point of two branches |

mod release;
mod ci;
mod tags;
mod revision;
mod base;
mod fork;

pub use base::{BranchTip, CheckedRevision, OtherBranches};
pub use revision::{NamedCommits, name_or_head};
