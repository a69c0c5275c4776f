//! What the operating system provides: files on disk or in memory, processes and environment
//! variables.
//!
//! Nothing here knows about git's data or about schemas, apart from the endings of their names.

mod max_size;
mod cache;
mod commands;
mod environment;
mod paths;
pub mod disk;
mod memory;

pub use cache::{Cache, cached};
pub use commands::{Commands, Reply};
pub use environment::Environment;
pub use max_size::MaxSize;
pub use memory::MemoryFiles;
pub use paths::{
    Child, MAX_LINKS, RepoPaths, absolute_path, is_avro, is_avro_idl, is_in_git_directory,
    is_proto, is_schema, path_below, path_from_directory, relative_to, relative_to_here,
    repository_top, working_directory,
};
