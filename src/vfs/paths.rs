//! Converts between absolute paths and paths relative to the working directory or repository root.

use std::env;
use std::path::{Component, MAIN_SEPARATOR, Path, PathBuf};

use crate::model::{Origin, with_slashes};

/// The maximum number of symlinks in a path, as on Linux.
pub const MAX_SYMLINKS: usize = 40;

/// Returns the root of the repository or submodule containing `directory`.
pub fn repository_top(directory: &Path) -> Option<PathBuf> {
    let directory = absolute_path(directory)?;
    directory
        .ancestors()
        .find(|above| above.join(".git").exists())
        .map(Path::to_owned)
}

/// Whether `path` is inside a `.git` directory, whose config may contain passwords.
pub fn is_in_git_directory(path: &Path) -> bool {
    // Some file systems ignore case.
    path.iter().any(|part| part.eq_ignore_ascii_case(".git"))
}

/// Returns the canonical working directory, so that it can be compared with paths from git.
pub fn working_directory() -> Option<PathBuf> {
    // Windows reports the directory as typed, with arbitrary casing or short names like `RUNNER~1`.
    if cfg!(windows) {
        return dunce::canonicalize(".").ok();
    }
    env::current_dir().ok()
}

/// Makes `path` absolute and removes `.` and `..` without resolving symlinks.
pub fn absolute_path(path: &Path) -> Option<PathBuf> {
    let with_dots = if path.is_absolute() {
        path.to_owned()
    } else {
        std::path::absolute(working_directory()?.join(path)).ok()?
    };

    let mut absolute = PathBuf::new();
    for part in with_dots.components() {
        match part {
            Component::ParentDir => {
                absolute.pop();
            }
            Component::CurDir => {}
            part => absolute.push(part),
        }
    }
    Some(absolute)
}

/// Resolves `.` and `..` in a path. Returns `None` if the path escapes its base directory.
pub fn without_dots(path: &Path) -> Option<PathBuf> {
    let mut resolved = PathBuf::new();
    for part in path.components() {
        match part {
            Component::CurDir => {}
            Component::ParentDir if resolved.pop() => {}
            Component::ParentDir => return None,
            part => resolved.push(part),
        }
    }
    Some(resolved)
}

/// Makes `path` relative to the working directory, as [`relative_to`] does.
pub fn relative_to_here(path: &Path) -> PathBuf {
    let Some(working) = working_directory() else {
        return path.to_owned();
    };
    absolute_path(path).map_or_else(|| path.to_owned(), |path| relative_to(&working, &path))
}

/// Returns the name under which reports show the file at `path`.
pub fn origin_of(path: &Path) -> Origin {
    Origin::from(&*relative_to_here(path))
}

/// Makes `path` relative to `working`. Both must be absolute. The result stays absolute if they share no
/// directory but the root.
pub fn relative_to(working: &Path, path: &Path) -> PathBuf {
    // Most paths are below the working directory, and comparing strings is much faster.
    if let (Some(working), Some(path)) = (working.to_str(), path.to_str())
        && let Some(rest) = path.strip_prefix(working)
        && let Some(inside) = rest.strip_prefix(MAIN_SEPARATOR)
        && !inside.is_empty()
    {
        return inside.into();
    }

    let shared = working
        .components()
        .zip(path.components())
        .take_while(|(one, other)| one == other)
        .count();
    // `/srv/a.proto` is shorter than `../../srv/a.proto`.
    if shared <= 1 {
        return path.to_owned();
    }
    let up = working
        .components()
        .skip(shared)
        .map(|_| Component::ParentDir);
    let relative: PathBuf = up.chain(path.components().skip(shared)).collect();
    if relative.as_os_str().is_empty() {
        PathBuf::from(".")
    } else {
        relative
    }
}

/// Returns the `/`-separated path of `file` relative to `directory`, if it is inside. Files from
/// git use their checkout location.
pub fn path_from_directory(directory: &Path, file: &Origin) -> Option<String> {
    let directory = absolute_path(&Path::new(".").join(directory))?;
    let file = match file {
        Origin::Path(path) => PathBuf::from(path),
        Origin::Staged(path) | Origin::Commit { path, .. } => {
            repository_top(&directory)?.join(path)
        }
        Origin::Embedded { response, suffix } => {
            return Some(path_from_directory(&directory, response)? + suffix);
        }
        Origin::Stdin | Origin::Registry(_) => return None,
    };
    Some(with_slashes(&path_below(&directory, &file)?))
}

/// Returns `path` relative to its ancestor `top`, resolving symlinks if necessary.
pub fn path_below(top: &Path, path: &Path) -> Option<PathBuf> {
    let path = absolute_path(path)?;
    if let Ok(inside) = path.strip_prefix(top) {
        return Some(inside.to_owned());
    }
    // Only the existing part of the path can be resolved.
    let (existing, real) = path
        .ancestors()
        .find_map(|part| Some((part, dunce::canonicalize(part).ok()?)))?;
    let real = real.join(path.strip_prefix(existing).ok()?);
    real.strip_prefix(dunce::canonicalize(top).ok()?)
        .map(Path::to_owned)
        .ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paths_from_the_working_directory() {
        for (path, expected) in [
            ("/w/repo/sub/a.proto", "a.proto"),
            ("/w/repo/sub", "."),
            ("/w/repo/proto/a.proto", "../proto/a.proto"),
            ("/w/repo", ".."),
            ("/srv/a.proto", "/srv/a.proto"),
        ] {
            assert_eq!(
                relative_to(Path::new("/w/repo/sub"), Path::new(path)),
                Path::new(expected),
                "{path}"
            );
        }
    }
}
