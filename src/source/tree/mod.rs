//! The files on disk, in memory, in a commit or in the git index. [`FileTree`] gives them one
//! interface.
//!
//! `git` has all that runs git, and `confinement` keeps a pull request from reaching the files
//! around its repository.

mod file_index;
mod git;
mod confinement;
mod file_tree;

pub use confinement::{
    conceal, refuse_escaping_links, reject_secret, reject_secret_import, reject_tracked_symlinks,
};
pub use file_index::{FileIndex, directories};
pub use file_tree::{FileTree, FileTreeId, TreePath};
pub use git::{
    BranchTip, ChangedFile, ChangedPath, CheckedRevision, ComparisonBase, LocatedPath,
    LoggedCommit, OtherBranches, Repositories, Repository, Snapshot, SnapshotId, TrackedPath,
};
