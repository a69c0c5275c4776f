//! File trees on disk, in memory and in git, behind one interface: [`FileTree`].
//!
//! This module is independent of any schema language. Callers pass a [`FileFilter`] where needed.
//!
//! A failed git command or unreadable directory is never reported as a missing file or an empty
//! list, because an empty check would pass. As a result, even existence checks can fail.

mod max_size;
mod cache;
mod commands;
mod environment;
mod paths;
pub mod disk;
mod memory;
mod revision;
mod file_index;
mod git;
mod confinement;
mod file_tree;
mod walk;

pub use cache::{Cache, cached};
pub use confinement::{
    conceal, reject_escaping_symlinks, reject_secret, reject_secret_import,
    reject_tracked_symlinks, trusted_directory,
};
pub use environment::Environment;
pub use file_index::{FileIndex, MatchCertainty, directories};
pub use file_tree::{FileTree, FileTreeId, TreePath};
pub use git::{
    Archive, ArchivedText, BranchTip, ChangedFile, ChangedPath, CheckedRevision, EntryKind,
    Listing, LocatedPath, LoggedCommit, NamedCommits, OtherBranches, ReadPurpose, RenamedFile,
    Repositories, Repository, Snapshot, SnapshotId, is_commit_id, name_or_head, shell_quote,
    short_id,
};
pub use max_size::MaxSize;
pub use memory::MemoryFiles;
pub use paths::{
    Child, FileFilter, RepoPaths, absolute_path, has_suffix, is_in_git_directory, path_below,
    path_from_directory, relative_to, relative_to_here, repository_top, working_directory,
};
pub use revision::{GitPath, Revision};
pub use walk::walk_files;
