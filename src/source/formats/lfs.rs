//! Recognizes a [pointer] of Git LFS, which takes the place of a large descriptor set.
//!
//! [pointer]: https://github.com/git-lfs/git-lfs/blob/main/docs/spec.md#the-pointer

use std::path::Path;

use crate::model::{ErrorKind, InputError, Origin, Result};
use crate::source::arguments::is_set_name;
use crate::vfs::is_file_of_type;

const POINTER_START: &[u8] = b"version https://git-lfs.github.com/spec/";

/// Whether `bytes` stand for a descriptor set. A `.pb` or `.bin` file in Git LFS is more often a trained model.
pub fn is_pointer_to_set(path: &Path, bytes: &[u8]) -> bool {
    let is_ambiguous = is_file_of_type(path, ".pb") || is_file_of_type(path, ".bin");
    is_set_name(path) && !is_ambiguous && bytes.starts_with(POINTER_START)
}

pub fn reject_pointer(bytes: &[u8], input: &Origin) -> Result<()> {
    if !bytes.starts_with(POINTER_START) {
        return Ok(());
    }
    let message = "this is a Git LFS pointer, not the file itself";
    let help = if input.is_in_git() {
        "git does not store the contents, so compare with the sources, or with a file on disk"
    } else {
        "download the file with `git lfs pull`"
    };
    Err(InputError::new(ErrorKind::InvalidInput, input, message).help(help))
}
