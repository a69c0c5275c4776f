//! Reads earlier schema versions from git.
//!
//! This module resolves revisions and paths, and reads files from commits and the index. It shells
//! out to `git` and never checks anything out.
//!
//! A *snapshot* is the set of files in one commit or the index. The *proposed* schemas are the ones
//! being checked. They live in the working tree, the index, or a commit called the *checked
//! commit*. In names, *top* is the root of the working tree, as in `git rev-parse --show-toplevel`.
//!
//! `discovery` opens a [`Repository`]. Most other files add methods to that type or to [`Snapshot`].
//!
//! | module | purpose |
//! |---|---|
//! | `processes`, `command`, `reader`, `repository` | run git and read objects |
//! | `objects`, `commits`, `trees` | parse objects, and list the files of a commit |
//! | `refs` | resolves names to full commit IDs |
//! | `discovery` | finds the repository containing a path |
//! | `snapshot`, `files`, `listing` | access the files in a commit, the index or the working tree |
//! | `changes` | computes diffs |
//! | `missing_revisions` | turns revisions into snapshots, and suggests commands to fetch missing commits |
//! | `branches` | finds merge bases and fork points |
//! | `logged`, `segments`, `first_parents`, `log` | read file history and per-commit changes |
//! | `reflog` | tells which refs were fetched together with a commit |

mod processes;
mod command;
mod reader;
mod objects;
mod listing;
mod logged;
mod segments;
mod repository;
mod lfs;
mod refs;
mod commits;
mod trees;
mod discovery;
mod snapshot;
mod files;
mod changes;
mod missing_revisions;
mod branches;
mod first_parents;
mod log;
mod reflog;

pub use branches::{BranchTip, CheckedRevision, OtherBranches};
pub use changes::{ChangedPath, RenamedFile};
pub use discovery::{LocatedPath, Repositories};
pub use first_parents::CommitRange;
pub use lfs::{is_lfs_pointer, lfs_pointer_error};
pub use listing::Listing;
pub use logged::{ChangedFile, LoggedCommit};
pub use missing_revisions::{FetchDepth, fetch_branch_command};
pub use objects::short_id;
pub use reflog::RemoteRefs;
pub use refs::is_commit_id;
pub use repository::Repository;
pub use snapshot::Snapshot;
