//! Reads git repositories: finds revisions and paths, and reads the files of commits and of the index.
//!
//! | file | job |
//! |---|---|
//! | `repository`, `objects` | run git, and read its objects |
//! | `snapshot`, `listing`, `changes` | the files of a commit, of the index or of the work tree, and how they differ |
//! | `revision`, `tags`, `release` | find the commits that a revision names |
//! | `tracked` | follows a proposed schema through these commits |
//! | `elsewhere` | the submodules and links that changed |
//! | `log` | the earlier texts of files |
//! | `base`, `ci` | find the commit to compare with if the user names none |
//! | `fetch` | the commands that get what a clone lacks |

mod objects;
mod repository;
mod snapshot;
mod listing;
mod changes;
mod fetch;
mod release;
mod ci;
mod tags;
mod revision;
mod tracked;
mod elsewhere;
mod log;
mod base;

pub(super) use base::{CheckedRevision, ComparisonBase};
pub(super) use changes::ChangedPath;
pub(super) use repository::{Repositories, Repository};
pub(super) use snapshot::Snapshot;
pub(super) use tracked::TrackedPath;
