//! Recognizes a pointer of Git LFS whose contents are missing, which takes the place of a large descriptor set.

use std::path::Path;

use crate::model::{ErrorKind, InputError, Origin, Result};
use crate::source::arguments::is_set_name;
use crate::vfs::{is_file_of_type, is_lfs_pointer};

/// Whether `bytes` stand for a descriptor set. A `.pb` or `.bin` file in Git LFS is more often a trained model.
pub fn is_pointer_to_set(path: &Path, bytes: &[u8]) -> bool {
    let is_ambiguous = is_file_of_type(path, ".pb") || is_file_of_type(path, ".bin");
    is_set_name(path) && !is_ambiguous && is_lfs_pointer(bytes)
}

pub fn reject_pointer(bytes: &[u8], input: &Origin) -> Result<()> {
    if !is_lfs_pointer(bytes) {
        return Ok(());
    }
    let message = "this is a Git LFS pointer, not the file itself";
    let help = if input.is_in_git() {
        "download the contents with `git lfs fetch --all`, or compare with the sources"
    } else {
        "download the file with `git lfs pull`"
    };
    Err(InputError::new(ErrorKind::InvalidInput, input, message).help(help))
}
