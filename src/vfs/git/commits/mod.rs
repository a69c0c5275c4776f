//! Finds the commits that the user means. Start at `revision`.
//!
//! | file | job |
//! |---|---|
//! | `release` | orders tags by their versions |
//! | `ci` | what a CI system says about its build |
//! | `tags` | the releases that a pattern matches |
//! | `revision` | the commits that a revision names |
//! | `base` | the commit to compare with if the user names none |
//! | `fork` | where the checked branch left another one |

mod release;
mod ci;
mod tags;
mod revision;
mod base;
mod fork;

pub use base::{BranchTip, CheckedRevision, OtherBranches};
pub use revision::{NamedCommits, name_or_head};
