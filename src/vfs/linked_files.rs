//! Lists the files behind symlinks to directories.
//!
//! Git stores such a symlink as one entry. A compiler sees a copy of the directory, and so must a check:
//! a new target changes every schema behind the symlink, although no file changed.

use std::path::Path;

use itertools::Itertools;

use super::file_index::{FileIndex, IndexedSymlink, directories, sorted_below};
use crate::model::{ErrorKind, InputError, Origin, Result};

/// The maximum total length of the paths behind symlinks, in bytes. Directories that link to each other
/// have exponentially many paths.
const MAX_PATH_BYTES: usize = 32 << 20;

/// A way into a directory.
struct LinkedDirectory<'s> {
    path: String,
    target: &'s str,
    /// The real paths of the symlinks in `path`.
    symlinks: Vec<&'s str>,
}

/// Adds the files that `symlinks` give another path. Fails with an error at `origin` if there are too many.
pub(super) fn add_to(
    mut index: FileIndex,
    mut symlinks: Vec<IndexedSymlink>,
    origin: &Origin,
) -> Result<FileIndex> {
    // Git lists a path with merge conflicts several times.
    symlinks.dedup();
    let files = files_behind(&index, &symlinks).ok_or_else(|| too_many(origin))?;
    index.add_directory_symlinks(symlinks, files);
    Ok(index)
}

/// Returns `None` if the paths exceed [`MAX_PATH_BYTES`].
fn files_behind(index: &FileIndex, symlinks: &[IndexedSymlink]) -> Option<Vec<IndexedSymlink>> {
    let symlinks = leading_to_files(index, symlinks);
    let mut pending = symlinks
        .iter()
        .map(|symlink| LinkedDirectory {
            path: symlink.path.to_owned(),
            target: symlink.target,
            symlinks: vec![symlink.path],
        })
        .collect_vec();

    let mut files = Vec::new();
    let mut path_bytes = 0;
    while let Some(directory) = pending.pop() {
        if directory.is_loop() {
            continue;
        }
        for file in index.below(directory.target) {
            let path = format!("{}/{}", directory.path, file.name);
            path_bytes += path.len() + file.path.len();
            let target = Some(file.path.to_owned());
            files.push(IndexedSymlink { path, target });
        }
        for (name, inner) in sorted_below(&symlinks, |inner| inner.path, directory.target) {
            let path = format!("{}/{name}", directory.path);
            path_bytes += path.len();
            pending.push(LinkedDirectory {
                path,
                target: inner.target,
                symlinks: [&directory.symlinks[..], &[inner.path]].concat(),
            });
        }
        if path_bytes > MAX_PATH_BYTES {
            return None;
        }
    }
    Some(files)
}

impl LinkedDirectory<'_> {
    /// Whether the directory contains the way to itself.
    fn is_loop(&self) -> bool {
        let mut symlinks = self.symlinks.iter();
        symlinks.any(|symlink| Path::new(symlink).starts_with(self.target))
    }
}

/// A symlink with a target in the repository.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct ResolvedSymlink<'s> {
    path: &'s str,
    target: &'s str,
}

/// Selects the `symlinks` that lead to a file of `index`, directly or through others. The result is
/// sorted. The paths through the remaining ones must not count toward the limit.
fn leading_to_files<'s>(
    index: &FileIndex,
    symlinks: &'s [IndexedSymlink],
) -> Vec<ResolvedSymlink<'s>> {
    let mut by_target = symlinks
        .iter()
        .filter(|symlink| !is_installed(symlink.path.as_ref()))
        .filter_map(|IndexedSymlink { path, target }| {
            let target = target.as_deref()?;
            Some(ResolvedSymlink { path, target })
        })
        .into_group_map_by(|symlink| symlink.target);

    let mut found = Vec::new();
    let mut targets = by_target.keys().copied().collect_vec();
    targets.retain(|target| index.has_any_below(target));
    while let Some(target) = targets.pop() {
        for symlink in by_target.remove(target).unwrap_or_default() {
            targets.extend(directories(symlink.path));
            found.push(symlink);
        }
    }
    found.sort_unstable();
    found
}

/// Whether a package manager made `symlink`. It links every package to its dependencies, so following
/// these would list each of them thousands of times.
pub(super) fn is_installed(symlink: &Path) -> bool {
    symlink.iter().any(|part| part == "node_modules")
}

pub(super) fn too_many(directory: &Origin) -> InputError {
    let message = "its symlinks to directories lead to too many files";
    InputError::new(ErrorKind::TooLarge, directory, message)
        .help("replace the symlinks with `-I` directories, or point them to smaller ones")
}
