//! Recognizes a [pointer] of Git LFS, which takes the place of a large descriptor set.
//!
//! [pointer]: https://github.com/git-lfs/git-lfs/blob/main/docs/spec.md#the-pointer

use crate::model::{ErrorKind, InputError, Origin, Result};

const POINTER_START: &[u8] = b"version https://git-lfs.github.com/spec/";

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
