//! An input's files, with their source text and paths.
//!
//! The main type is [`FileSet`], which holds linked files and the metadata needed for reports.
//! `descriptor_set` builds a `FileSet` from compiler output, which `image` first converts to binary. Locations are resolved lazily, by
//! [`SourceText`] for source files and by [`SourceInfo`] for descriptor sets.

mod source_info;
mod source_text;
mod shapes;
mod file_set;
pub mod descriptor_set;
pub mod image;
mod packages;

pub use file_set::{BrokenFile, CachedFile, FileSelection, FileSet, MAX_ERRORS};
pub use packages::{Package, PackageHistory, RenamedPackages};
pub use shapes::{HASHER, Shapes};
pub use source_info::SourceInfo;
pub use source_text::{SourceText, TextContent};
