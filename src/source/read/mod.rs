//! Reads a file or directory in any format. Start at [`Reader`].
//!
//! `detect` identifies file formats, `directory` distinguishes a single schema from a list of
//! versions, and `accept_file` implements the format of the files in `.protoward/`.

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
