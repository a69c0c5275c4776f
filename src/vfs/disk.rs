//! Reads files, directories and standard input. Enforces the size limit and distinguishes
//! unreadable paths from missing paths.

use std::fs::{self, FileType};
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use super::file_names::Child;
use super::max_size::MaxSize;
use crate::model::{ErrorKind, InputError, Origin, Result, with_slashes};

/// Reads a regular file, or a pipe that the shell opened, as in `<(git show main:order.proto)`.
/// Other pipes, devices and directories are rejected without opening them, because reading them
/// could block.
pub fn read(path: &Path, max_size: MaxSize) -> Result<Vec<u8>> {
    let metadata = fs::metadata(path).map_err(|why| io_error(&why, path))?;
    read_with_metadata(path, &metadata, max_size)
}

/// Like [`read`], but saves a system call. For a symlink, `metadata` must describe its target.
pub(super) fn read_with_metadata(
    path: &Path,
    metadata: &fs::Metadata,
    max_size: MaxSize,
) -> Result<Vec<u8>> {
    let origin = Origin::from(path);
    if !metadata.is_file() && !is_from_shell(path) {
        let message = "is not a regular file";
        return Err(InputError::new(ErrorKind::Unreadable, &origin, message));
    }
    max_size.check(metadata.len(), &origin)?;

    // Allocate exactly the file size, because many files stay in memory.
    let mut bytes = Vec::with_capacity(usize::try_from(metadata.len()).unwrap_or(0));
    let file = fs::File::open(path).map_err(|why| io_error(&why, path))?;
    file.take(max_size.bytes() + 1)
        .read_to_end(&mut bytes)
        .map_err(|why| io_error(&why, path))?;

    // Check the size again after reading, because a pipe reports no size and a file may have grown.
    max_size.check(bytes.len() as u64, &origin)?;
    Ok(bytes)
}

pub(super) fn is_from_shell(path: &Path) -> bool {
    let directory = path.parent().and_then(Path::to_str);
    matches!(directory, Some("/dev/fd" | "/proc/self/fd"))
}

/// Reads standard input. Fails if it is blank or too large. It stays in memory, so that it can be read again.
pub fn read_stdin(max_size: MaxSize) -> Result<Vec<u8>> {
    static CONTENTS: OnceLock<Result<Vec<u8>>> = OnceLock::new();
    CONTENTS.get_or_init(|| drain_stdin(max_size)).clone()
}

fn drain_stdin(max_size: MaxSize) -> Result<Vec<u8>> {
    let origin = &Origin::Stdin;
    let mut bytes = Vec::new();
    let mut stdin = io::stdin().take(max_size.bytes() + 1);
    if let Err(why) = stdin.read_to_end(&mut bytes) {
        let message = format!("cannot be read: {why}");
        return Err(InputError::new(ErrorKind::Unreadable, origin, message));
    }

    max_size.check(bytes.len() as u64, origin)?;
    if bytes.trim_ascii().is_empty() {
        let message = "standard input is empty";
        return Err(InputError::new(ErrorKind::InvalidInput, origin, message));
    }
    Ok(bytes)
}

/// Lists a directory in arbitrary order.
pub fn list(directory: &Path) -> Result<Vec<Child>> {
    let failed = |why| io_error(&why, directory);

    let mut children = Vec::new();
    for entry in fs::read_dir(directory).map_err(failed)? {
        let entry = entry.map_err(failed)?;
        let file_type = entry.file_type().map_err(failed)?;

        let path = entry.path();
        let name = Child::name_of(&path);
        let is_dir = file_type.is_dir() || (file_type.is_symlink() && is_dir(&path)?);
        children.push(Child { name, path, is_dir });
    }
    Ok(children)
}

pub fn exists(path: &Path) -> Result<bool> {
    Ok(if_exists(fs::metadata(path), path)?.is_some())
}

pub fn is_dir(path: &Path) -> Result<bool> {
    Ok(if_exists(fs::metadata(path), path)?.is_some_and(|metadata| metadata.is_dir()))
}

/// Returns the file type of `path` without following symlinks, or `None` if it does not exist.
pub fn file_type(path: &Path) -> Result<Option<FileType>> {
    Ok(symlink_metadata(path)?.map(|metadata| metadata.file_type()))
}

/// Like [`fs::symlink_metadata`], but returns `None` if `path` does not exist.
pub(super) fn symlink_metadata(path: &Path) -> Result<Option<fs::Metadata>> {
    if_exists(fs::symlink_metadata(path), path)
}

/// Returns the unresolved target of a symlink, or `None` if `path` is not a symlink.
pub fn symlink_target(path: &Path) -> Result<Option<PathBuf>> {
    if !file_type(path)?.is_some_and(|found| found.is_symlink()) {
        return Ok(None);
    }
    if_exists(fs::read_link(path), path)
}

/// Returns the unresolved target of a path that git tracks as a symlink. With `core.symlinks=false`, git
/// writes the target into a regular file instead. Returns `None` if `path` is neither a symlink nor a
/// regular file.
pub(super) fn symlink_text(path: &Path) -> Result<Option<Vec<u8>>> {
    if file_type(path)?.is_some_and(|found| found.is_file()) {
        return read(path, MaxSize::default()).map(Some);
    }
    Ok(symlink_target(path)?.map(|target| with_slashes(&target).into_bytes()))
}

/// Returns the canonical path, or `None` if it does not exist.
pub fn real(path: &Path) -> Result<Option<PathBuf>> {
    if_exists(dunce::canonicalize(path), path)
}

/// Returns the error for a path that cannot be resolved, with the reason that the operating system gives.
pub fn missing(path: &Path) -> InputError {
    let why = fs::metadata(path).err();
    io_error(&why.unwrap_or(io::ErrorKind::NotFound.into()), path)
}

/// Maps errors for nonexistent paths to `None` and propagates the rest.
fn if_exists<T>(result: io::Result<T>, path: &Path) -> Result<Option<T>> {
    use io::ErrorKind::{InvalidFilename, NotADirectory, NotFound, PermissionDenied};
    match result {
        Ok(found) => Ok(Some(found)),
        Err(why) if matches!(why.kind(), NotFound | NotADirectory | InvalidFilename) => Ok(None),
        // Treat a symlink loop as a missing file. Stable Rust has no `ErrorKind` for it, so assume a loop
        // if the path has a symlink.
        Err(why) if why.kind() != PermissionDenied && path.ancestors().any(Path::is_symlink) => {
            Ok(None)
        }
        Err(why) => Err(io_error(&why, path)),
    }
}

fn io_error(why: &io::Error, path: &Path) -> InputError {
    let origin = Origin::from(path);
    match why.kind() {
        io::ErrorKind::NotFound if origin.path().contains(char::REPLACEMENT_CHARACTER) => {
            not_utf8(&origin)
        }
        io::ErrorKind::NotFound => InputError::new(ErrorKind::NotFound, &origin, "no such file"),
        _ => InputError::new(
            ErrorKind::Unreadable,
            &origin,
            format!("cannot be read: {why}"),
        ),
    }
}

/// Returns the error for a non-UTF-8 path, which no import statement could refer to.
pub fn not_utf8(file: &Origin) -> InputError {
    InputError::new(
        ErrorKind::Unreadable,
        file,
        "cannot be imported, because its path is not UTF-8",
    )
    .help("rename it")
}
