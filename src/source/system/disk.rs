//! Reads files, directories and standard input. Never reads more than the size limit, and never mistakes a path that cannot be
//! read for one that does not exist.

use std::fs::{self, FileType};
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};

use super::max_size::MaxSize;
use crate::model::{ErrorKind, InputError, Origin, Result};

/// Reads a regular file, or a pipe that the shell opened, as in `<(git show main:order.proto)`. Other pipes, devices and
/// directories are refused without opening them, because reading them could block.
pub fn read(path: &Path, max_size: MaxSize) -> Result<Vec<u8>> {
    let metadata = fs::metadata(path).map_err(|why| failure(&why, path))?;
    let origin = Origin::from(path);
    let is_from_shell = matches!(
        path.parent().and_then(Path::to_str),
        Some("/dev/fd" | "/proc/self/fd")
    );
    if !metadata.is_file() && !is_from_shell {
        return Err(InputError::new(
            ErrorKind::Unreadable,
            &origin,
            "is not a regular file",
        ));
    }
    max_size.check(metadata.len(), &origin)?;
    // Allocates exactly the size of the file, because many texts stay in memory.
    let mut bytes = Vec::with_capacity(usize::try_from(metadata.len()).unwrap_or(0));
    let read = fs::File::open(path)
        .and_then(|file| file.take(max_size.bytes() + 1).read_to_end(&mut bytes));
    max_size.check(read.map_err(|why| failure(&why, path))? as u64, &origin)?;
    Ok(bytes)
}

/// Reads standard input. Fails the second time.
pub fn read_stdin(max_size: MaxSize) -> Result<Vec<u8>> {
    static IS_READ: AtomicBool = AtomicBool::new(false);
    let error = |kind, message: &str| Err(InputError::new(kind, &Origin::Stdin, message));
    if IS_READ.swap(true, Ordering::Relaxed) {
        return error(ErrorKind::Usage, "`-` can be used for one input only");
    }
    let mut bytes = Vec::new();
    match io::stdin()
        .take(max_size.bytes() + 1)
        .read_to_end(&mut bytes)
    {
        Err(why) => error(ErrorKind::Unreadable, &format!("cannot be read: {why}")),
        Ok(size) if size as u64 > max_size.bytes() => Err(max_size.exceeded(&Origin::Stdin)),
        Ok(_) if bytes.trim_ascii().is_empty() => {
            error(ErrorKind::InvalidInput, "standard input is empty")
        }
        Ok(_) => Ok(bytes),
    }
}

/// The paths in a directory, and whether each leads to a directory.
pub fn list(directory: &Path) -> Result<Vec<(PathBuf, bool)>> {
    let failed = |why| failure(&why, directory);
    let mut paths = Vec::new();
    for entry in fs::read_dir(directory).map_err(failed)? {
        let entry = entry.map_err(failed)?;
        let (file_type, path) = (entry.file_type().map_err(failed)?, entry.path());
        let is_dir = file_type.is_dir() || file_type.is_symlink() && is_dir(&path)?;
        paths.push((path, is_dir));
    }
    Ok(paths)
}

pub fn exists(path: &Path) -> Result<bool> {
    Ok(found(fs::metadata(path), path)?.is_some())
}

pub fn is_dir(path: &Path) -> Result<bool> {
    Ok(found(fs::metadata(path), path)?.is_some_and(|metadata| metadata.is_dir()))
}

/// What is at a path. Does not follow a symbolic link.
pub fn file_type(path: &Path) -> Result<Option<FileType>> {
    Ok(found(fs::symlink_metadata(path), path)?.map(|metadata| metadata.file_type()))
}

/// Where a symbolic link points, as it is written. `None` if the path is no link.
pub fn link_target(path: &Path) -> Result<Option<PathBuf>> {
    if !file_type(path)?.is_some_and(|found| found.is_symlink()) {
        return Ok(None);
    }
    found(fs::read_link(path), path)
}

/// The absolute path without symbolic links, if it exists.
pub fn real(path: &Path) -> Result<Option<PathBuf>> {
    found(fs::canonicalize(path), path)
}

/// Tells a path that leads nowhere from one that cannot be looked up.
fn found<T>(result: io::Result<T>, path: &Path) -> Result<Option<T>> {
    use io::ErrorKind::{InvalidFilename, NotADirectory, NotFound, PermissionDenied};
    match result {
        Ok(found) => Ok(Some(found)),
        Err(why) if matches!(why.kind(), NotFound | NotADirectory | InvalidFilename) => Ok(None),
        // Stable Rust has no name for a cycle of symbolic links.
        Err(why) if why.kind() != PermissionDenied && path.ancestors().any(Path::is_symlink) => {
            Ok(None)
        }
        Err(why) => Err(failure(&why, path)),
    }
}

fn failure(why: &io::Error, path: &Path) -> InputError {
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

/// The error for a source that no other file could import.
pub fn not_utf8(file: &Origin) -> InputError {
    InputError::new(
        ErrorKind::Unreadable,
        file,
        "cannot be imported, because its path is not UTF-8",
    )
    .help("rename it")
}
