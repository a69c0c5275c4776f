//! Recognizes directories of numbered versions, from file names and a scan of their types.

pub mod version_name;
mod declared_types;
pub mod directory;
mod history_directory;

pub use declared_types::{DeclaredTypes, are_versions_of_one_schema};
pub use history_directory::{HistoryDirectory, HistoryEntry};
