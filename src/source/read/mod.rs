//! Reads a file or directory in any format. Start at [`Reader`].
//!
//! `detect` finds out what a file contains, and `directory` whether a directory is one schema or a
//! list of versions.

mod detect;
mod version_name;
pub mod directory;
mod reader;
pub mod proposed;

pub use reader::{ChosenFiles, Reader, indexed_avro_file};
