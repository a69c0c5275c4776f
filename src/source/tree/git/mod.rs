//! Reads git repositories, so that a schema can be compared with its earlier versions.
//!
//! This module finds the commits and paths that the user means, and reads the files of commits and
//! of the index. It does so by running `git`, and never checks anything out.
//!
//! A *snapshot* is all files of one commit, or of the index. The *proposed* schemas are the ones
//! being checked. They are in the work tree, in the index, or in a commit: the *checked commit*.
//!
//! | file | job |
//! |---|---|
//! | `command`, `repository`, `objects` | run git, and read its objects |
//! | `discovery` | finds the repository that contains a path |
//! | `snapshot`, `listing` | the files of a commit, of the index or of the work tree |
//! | `changes` | how these files differ |
//! | `revision`, `tags`, `release` | find the commits that a revision names |
//! | `tracked` | follows a proposed schema through these commits |
//! | `submodules_and_links` | the submodules and symbolic links that changed |
//! | `log` | the commits that changed some files, and what else they changed |
//! | `base`, `ci` | find the commit to compare with if the user names none |
//! | `fork` | finds where the checked branch left another one |
//! | `fetch` | the commands that get what a clone lacks |

mod command;
mod objects;
mod repository;
mod discovery;
mod snapshot;
mod listing;
mod changes;
mod fetch;
mod release;
mod ci;
mod fork;
mod tags;
mod revision;
mod tracked;
mod submodules_and_links;
mod log;
mod base;

pub use base::{BranchTip, CheckedRevision, ComparisonBase, OtherBranches};
pub use changes::ChangedPath;
pub use discovery::{LocatedPath, Repositories};
pub use log::{ChangedFile, LoggedCommit};
pub use repository::Repository;
pub use snapshot::{Snapshot, SnapshotId};
pub use tracked::TrackedPath;
