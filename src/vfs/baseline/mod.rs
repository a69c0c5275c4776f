//! Resolves revisions and default baselines to commits. Start at `choice`.
//!
//! | module | purpose |
//! |---|---|
//! | `release` | finds the version in a tag |
//! | `ci` | reads CI build metadata |
//! | `branches` | finds the default branch |
//! | `reused_clone` | detects a target branch or tags that date from an earlier build |
//! | `tags` | resolves tag patterns to releases |
//! | `revision` | resolves revisions to commits |
//! | `choice` | chooses the default baseline |
//! | `fork` | finds the fork point of two branches |

mod release;
mod ci;
mod branches;
mod reused_clone;
mod tags;
mod revision;
mod choice;
mod fork;

pub use branches::{BranchTip, CheckedRevision};
pub use choice::{BaseCommit, OtherBranches};
pub use revision::{CheckedPath, NamedCommits, name_or_head};
