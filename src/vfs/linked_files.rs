//! Lists the files behind symlinks to directories.
//!
//! Git stores such a symlink as one entry, but a compiler sees a copy of the directory, and so must a
//! check. Pointing `current` at `v2` instead of `v1` changes every schema under `current/`, although git
//! lists no changed schema file.
//!
//! At most one symlink to a directory is followed per path, because directories that link to each other
//! would have exponentially many paths.

use std::path::Path;

use super::file_index::{FileIndex, IndexedSymlink};
use crate::model::{ErrorKind, INSTALLED_PACKAGES, InputError, Origin, Result};

/// The maximum total length of the paths behind symlinks, in bytes.
const MAX_PATH_BYTES: usize = 32 << 20;

/// Adds the files behind `symlinks` to `index`: `current/a.proto` for `v2/a.proto`, if `current` points to
/// `v2`. Fails with an error at `origin` if there are too many.
pub(super) fn add_to(
    mut index: FileIndex,
    mut symlinks: Vec<IndexedSymlink>,
    origin: &Origin,
) -> Result<FileIndex> {
    // Git lists a path with merge conflicts several times.
    symlinks.dedup();
    let mut files = Vec::new();
    let mut path_bytes = 0;
    for IndexedSymlink { path, target } in &symlinks {
        let Some(target) = target else {
            continue;
        };
        let is_loop = Path::new(path).starts_with(target);
        if is_loop || is_in_node_modules(path.as_ref()) {
            continue;
        }
        for file in index.below(target) {
            let path = format!("{path}/{}", file.name);
            path_bytes += path.len() + file.path.len();
            let target = Some(file.path.to_owned());
            files.push(IndexedSymlink { path, target });
        }
        if path_bytes > MAX_PATH_BYTES {
            return Err(too_many(origin));
        }
    }
    index.add_directory_symlinks(symlinks, files);
    Ok(index)
}

/// Whether `symlink` is in `node_modules`. Package managers such as pnpm link every package to its
/// dependencies, so following these symlinks could list each package thousands of times.
pub(super) fn is_in_node_modules(symlink: &Path) -> bool {
    symlink.iter().any(|part| part == INSTALLED_PACKAGES)
}

fn too_many(directory: &Origin) -> InputError {
    let message = "its symlinks to directories lead to too many files";
    InputError::new(ErrorKind::TooLarge, directory, message)
        .help("replace the symlinks with `-I` directories, or point them to smaller ones")
}
