//! Recognizes a pointer of Git LFS whose contents are missing, which takes the place of a large descriptor set.

use std::path::Path;

use crate::source::arguments::is_set_name;
use crate::vfs::{is_file_of_type, is_lfs_pointer};

/// Whether `bytes` stand for a descriptor set.
pub fn is_pointer_to_set(path: &Path, bytes: &[u8]) -> bool {
    name_shows_set(path) && is_lfs_pointer(bytes)
}

/// Whether a file whose contents are unknown counts as a set. `model.pb` and `events.json.gz` are more often data.
pub fn name_shows_set(path: &Path) -> bool {
    let is_compressed = is_file_of_type(path, ".gz") || is_file_of_type(path, ".zst");
    let plain = if is_compressed {
        &path.with_extension("")
    } else {
        path
    };
    let is_ambiguous = |suffix| is_file_of_type(plain, suffix);
    is_set_name(path)
        && ![".pb", ".bin", ".json", ".yaml"]
            .into_iter()
            .any(is_ambiguous)
}
