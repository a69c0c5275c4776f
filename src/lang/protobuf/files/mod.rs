//! The files of one input, with their texts and paths.
//!
//! Start with [`FileSet`]: linked files, and what reports need to know about them. `descriptor_set`
//! reads one from what a compiler wrote. The position of a declaration is only looked up when it is
//! printed: by [`SourceText`] in a source, and by [`SourceInfo`] in a descriptor set.

mod source_info;
mod source_text;
mod file_set;
pub mod descriptor_set;
mod packages;

pub use file_set::{BrokenFile, FileSelection, FileSet, MAX_ERRORS};
pub use packages::PackageHistory;
pub use source_info::SourceInfo;
pub use source_text::SourceText;
