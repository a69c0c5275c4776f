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
//! | `archive` | logs and old files for a history search, within limits |
//! | `commits` | finds the commits that a revision names, or that are meant without one |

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
mod archive;
mod commits;

pub use archive::{Archive, ArchivedText, ReadPurpose};
pub use changes::{ChangedPath, RenamedFile};
pub use command::shell_quote;
pub use commits::{BranchTip, CheckedRevision, NamedCommits, OtherBranches, name_or_head};
pub use discovery::{LocatedPath, Repositories};
pub use fetch::is_commit_id;
pub use listing::Listing;
pub use log::{ChangedFile, LoggedCommit};
pub use objects::{EntryKind, short_id};
pub use repository::Repository;
pub use snapshot::{Snapshot, SnapshotId};
