//! File trees on disk, in memory and in git, behind one interface: [`FileTree`].
//!
//! Start with `tree`, which defines that interface. Most other modules fall into four groups, and `buf` reads the modules of a buf workspace:
//!
//! - Storage: `file_system` (on top of `disk` and `attributes`), `memory` and `git` hold the files.
//! - Listings: `file_index` and `linked_files` list the schemas of a tree, and `changed_files` lists the
//!   paths that differ between two trees. `repository_diff` adds the moves that only buf's files show.
//! - Git history: `revision` parses `git:REF:PATH`, and `history_search` follows declarations through older commits.
//! - Protection from an untrusted checkout: `confinement` and `max_size`.
//!
//! This module is independent of any schema language. Callers pass the [`FileTypes`] that they support.
//!
//! A failed git command or unreadable directory is never reported as a missing file or an empty list,
//! because an empty check would pass. As a result, even existence checks can fail.

mod max_size;
mod cache;
mod ci_variables;
mod environment;
mod file_names;
mod paths;
mod repo_paths;
pub mod disk;
mod memory;
mod revision;
mod version_order;
mod file_index;
mod linked_files;
mod git;
mod history_search;
mod confinement;
mod attributes;
mod file_system;
mod changed_files;
mod tree;
pub mod buf;
mod repository_diff;

pub use cache::{Cache, cached, memoized};
pub use changed_files::FileChange;
pub(crate) use ci_variables::CiFact;
pub use confinement::{conceal, may_leave};
pub use environment::Environment;
pub use file_index::{FileIndex, directories, trailing_paths};
pub use file_names::{
    Child, FileFilter, FileTypes, LOCK_FILE, is_file_of_type, is_lock, is_macos_metadata,
};
pub use git::{
    BranchTip, ChangedFile, ChangedPath, CheckedRevision, CommitRange, FetchDepth, LocatedPath,
    LoggedCommit, OtherBranches, RemoteRefs, RenamedFile, Repository, Snapshot,
    fetch_branch_command, is_commit_id, is_lfs_pointer, lfs_pointer_error, short_id,
};
pub use history_search::{
    Archive, ArchivedText, Followed, Originals, Presence, ReadPurpose, Trace,
};
pub use max_size::MaxSize;
pub use memory::MemoryFiles;
pub use paths::{
    absolute_path, is_in_git_directory, origin_of, path_below, path_from_directory, relative_to,
    relative_to_here, repository_top, without_dots,
};
pub use repo_paths::RepoPaths;
pub use revision::{GitPath, Revision};
pub use tree::{
    ContentKey, DirectoryFile, FileTree, TrackedPath, TreeDiff, TreeIndex, TreePath, Workspace,
    walk_files,
};
pub use version_order::{VersionOrder, is_release_stage};
