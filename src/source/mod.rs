//! Finds and reads schemas. Only this module reads their files, runs git, and asks registries.
//!
//! A [`Source`] names one schema or a history of schemas: `order.proto`, `schemas/`, `git:main`.
//! [`load()`] completes what the user left out, and turns the sources into a [`History`] for each
//! proposed schema. Start there. Each folder only uses those above it:
//!
//! | folder | job |
//! |---|---|
//! | `rules` | the rules about whole files |
//! | `system` | the disk, processes and environment variables |
//! | `http` | the connections to live registries |
//! | `request` | what to read, as the user wrote it |
//! | `tree` | the files on disk, in memory, in a commit or in the index, behind one interface |
//! | `history` | what was read |
//! | `imports` | which other files a schema needs |
//! | `registry` | the answers of registries, live or saved |
//! | `read` | reads a file or directory in any format |
//! | `plan` | decides what is checked, against what, and which files have to be parsed |
//! | `load` | puts these steps together |
//! | `branch` | the settings, and what a whole branch has changed |
//!
//! A failed git command or an unreadable directory never looks like a missing file or an empty
//! list, because a check of nothing passes. So even the question whether a file exists returns a
//! `Result`.

pub mod rules;
mod system;
#[cfg(feature = "registries")]
mod http;
mod request;
mod tree;
mod history;
mod imports;
mod registry;
mod read;
mod plan;
mod load;
mod branch;

pub use branch::{
    Branch, BranchSearch, ForkPoints, SettingsFile, SettingsScope, VersionedDeclaration,
    head_commit, place_of, proto_files_here,
};
pub use history::{BranchChanges, Content, Decisions, History, Input};
#[cfg(feature = "registries")]
pub use http::Registries;
pub use load::{Loaded, load, load_all, load_history};
pub use read::decision::text as decision_text;
#[cfg(feature = "registries")]
pub use registry::expand;
pub use request::{
    Demand, Extent, GitPath, InputType, Inputs, Locator, Revision, Source, Topic, UnionFiles,
};
pub use system::{
    Environment, MaxSize, MemoryFiles, RepoPaths, absolute_path, is_in_git_directory, is_schema,
    path_below, path_from_directory, relative_to_here, repository_top,
};
pub use tree::{reject_secret, reject_tracked_symlinks};
