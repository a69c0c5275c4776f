//! Plans the versions that come from git.
//!
//! `followed` pairs a proposed path with its baseline commits, and `commits` turns each commit into a
//! version. `renames` finds the name that the path had in earlier commits, and `moves` finds the files
//! that its types moved to or from. `submodule` handles a path inside a submodule, whose files are not in
//! the commits of the enclosing repository. `checked_commit` handles a baseline that is no earlier commit.

pub mod moves;
pub mod renames;
pub mod checked_commit;
pub mod followed;
pub mod commits;
pub mod submodule;
