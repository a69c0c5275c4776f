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
//! | `fetch` | the commands that get what a clone lacks |
//! | `log` | the commits that changed some files, and what else they changed |
//! | `commits` | finds the commits that a revision names, or that are meant without one |
//! | `tracked` | follows a proposed schema through these commits |

mod command;
mod objects;
mod repository;
mod discovery;
mod snapshot;
mod text_symlink;
mod listing;
mod changes;
mod fetch;
mod log;
mod commits;
mod tracked;

pub use changes::ChangedPath;
pub use commits::{BranchTip, CheckedRevision, ComparisonBase, OtherBranches};
pub use discovery::{LocatedPath, Repositories};
pub use log::{ChangedFile, LoggedCommit};
pub use repository::Repository;
pub use snapshot::{Snapshot, SnapshotId};
pub use tracked::TrackedPath;
