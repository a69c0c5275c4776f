//! Decides which commits the proposed schemas are compared with.
//!
//! There are two entry points. `choice` picks the default baseline, and `revision` resolves an explicit
//! `git:REF`. Both must cope with CI clones, which are often shallow, lack branches and tags, or keep
//! outdated refs from an earlier build. Nothing is fetched: errors suggest a `git fetch` command
//! instead.
//!
//! | module | purpose |
//! |---|---|
//! | `choice` | chooses the default baseline |
//! | `revision` | resolves revisions to commits |
//! | `tags` | resolves tag patterns to releases |
//! | `release` | finds the version in a tag |
//! | `release_lines` | finds the last release of each line |
//! | `branches` | finds the default branch |
//! | `start` | finds the default baseline of a path, and where its branch starts |
//! | `ci` | reads CI build metadata |
//! | `reused_clone` | detects a target branch or tags that date from an earlier build |

mod release;
mod ci;
mod branches;
mod reused_clone;
mod ancestry;
mod tags;
mod release_lines;
mod revision;
mod choice;
mod start;

pub use choice::BaseCommit;
pub use revision::{CheckedPath, NamedCommits, name_or_head};
pub use start::BRANCH_LOOKUP;
