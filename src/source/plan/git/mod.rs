//! Plans the versions that come from git.
//!
//! `followed` tracks a proposed path, with the help of `renames` and `moves`. `commits`
//! turns each commit of a baseline into a version. `submodule` handles a path that has no commits here.

mod renames;
pub mod moves;
pub mod followed;
pub mod commits;
pub mod submodule;
