//! Reads a file or directory in any format. Start at [`Reader`].
//!
//! `detect` finds out what a file contains, and `directory` whether a directory is one schema or a
//! list of versions. `accept_file` is the format of the files in `.protoward/`.

mod detect;
pub mod version_name;
pub mod directory;
mod reader;
pub mod accept_file;
pub mod proposed;
mod declared_types;
mod history_directory;

pub use declared_types::{DeclaredTypes, are_versions_of_one_schema};
pub use detect::is_json_schema;
pub use history_directory::{HistoryDirectory, HistoryEntry};
pub use reader::{Reader, searches_repository};
