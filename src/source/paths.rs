//! Converts paths between the working directory and the repository around it.

use std::env;
use std::path::{Component, Path, PathBuf};

/// The top of the repository or submodule that contains a directory on disk.
pub fn repository_top(directory: &Path) -> Option<PathBuf> {
    let directory = absolute_path(directory)?;
    directory.ancestors().find(|above| above.join(".git").exists()).map(Path::to_owned)
}

/// Turns paths relative to the working directory into paths relative to the top of its repository.
#[derive(Clone, Debug, Default)]
pub struct RepoPaths {
    /// The working directory relative to the top; `None` outside of a repository.
    below_top: Option<PathBuf>,
    top: PathBuf,
}

impl RepoPaths {
    /// Finds the repository around the working directory. Does not run git, which refuses repositories of other users.
    pub fn here() -> Self {
        let Some(top) = repository_top(Path::new("")) else { return Self::default() };
        Self { below_top: path_below(&top, Path::new("")), top }
    }

    /// A path relative to the top of the repository, with `/` as the separator. A path outside of the repository stays the
    /// same.
    pub fn from_top(&self, path: &str) -> String {
        let inner = self.below_top.as_ref().and_then(|below| match Path::new(path) {
            absolute if absolute.is_absolute() => absolute.strip_prefix(&self.top).map(Path::to_owned).ok(),
            _ => normalize(&below.join(path)),
        });
        let path = inner.map_or_else(|| path.to_owned(), |inner| inner.to_string_lossy().into_owned());
        let path = path.replace(std::path::MAIN_SEPARATOR, "/");
        path.strip_prefix("./").map_or(path.clone(), str::to_owned)
    }
}

/// Whether a path is in the directory of a git repository, whose settings may contain passwords.
pub(super) fn is_in_git_directory(path: &Path) -> bool {
    path.iter().any(|part| part == ".git")
}

/// Whether a file is in a directory for tests or third-party code. A directory that belongs to the package is neither: the files
/// of `shop.test.v1` are in `shop/test/v1`.
pub fn is_test_or_third_party(path: &str, package: &str) -> bool {
    const DIRECTORIES: [&str; 5] = ["test", "tests", "testdata", "vendor", "third_party"];
    // A file in a commit is `main:tests/a.proto`.
    let mut directories = path.rsplit(['/', ':']).skip(1);
    directories.any(|name| DIRECTORIES.contains(&name) && !package.split('.').any(|part| part == name))
}

/// How many parts two paths share, and how many of those are at their ends. A moved file usually keeps most of them.
pub fn shared_parts(one: &Path, other: &Path) -> (usize, usize) {
    /// Keeps very deep paths from taking long.
    const LAST_PARTS: usize = 16;
    let [one, other] = [one, other].map(|path| path.iter().rev().take(LAST_PARTS).collect::<Vec<_>>());
    let anywhere = one.iter().filter(|part| other.contains(part));
    (anywhere.count(), one.iter().zip(&other).take_while(|(one, other)| one == other).count())
}

/// A relative path without `.` and `..`. `None` if it leaves the directory where it starts.
fn normalize(path: &Path) -> Option<PathBuf> {
    let mut out = PathBuf::new();
    for part in path.components() {
        match part {
            Component::Normal(name) => out.push(name),
            Component::CurDir => {}
            Component::ParentDir if out.pop() => {}
            _ => return None,
        }
    }
    Some(out)
}

/// An absolute path without `.` and `..`. Symbolic links are not resolved.
pub(super) fn absolute_path(path: &Path) -> Option<PathBuf> {
    let mut out = PathBuf::new();
    for part in std::path::absolute(Path::new(".").join(path)).ok()?.components() {
        match part {
            Component::ParentDir => drop(out.pop()),
            Component::CurDir => {}
            part => out.push(part),
        }
    }
    Some(out)
}

/// An absolute path whose directory has no symbolic links, if it exists.
pub(super) fn real(path: &Path) -> PathBuf {
    let path = absolute_path(path).unwrap_or_else(|| path.to_owned());
    let (Some(parent), Some(name)) = (path.parent(), path.file_name()) else { return path };
    parent.canonicalize().map_or_else(|_| path.clone(), |parent| parent.join(name))
}

/// An absolute path relative to the working directory.
pub(super) fn relative_to_here(path: &Path) -> PathBuf {
    let Ok(working) = env::current_dir() else { return path.to_owned() };
    absolute_path(path).map_or_else(|| path.to_owned(), |path| relative_to(&working, &path))
}

/// A path relative to the working directory. Both are absolute.
pub(super) fn relative_to(working: &Path, path: &Path) -> PathBuf {
    let shared = working.components().zip(path.components()).take_while(|(one, other)| one == other).count();
    // If only the root is shared, the absolute path is shorter.
    if shared <= 1 {
        return path.to_owned();
    }
    let up = working.components().skip(shared).map(|_| Component::ParentDir);
    let relative: PathBuf = up.chain(path.components().skip(shared)).collect();
    if relative.as_os_str().is_empty() { PathBuf::from(".") } else { relative }
}

/// The path of a file or directory relative to one above it. Symbolic links may lead there.
pub(super) fn path_below(top: &Path, path: &Path) -> Option<PathBuf> {
    let path = absolute_path(path)?;
    if let Ok(inside) = path.strip_prefix(top) {
        return Some(inside.to_owned());
    }
    // Only the existing part of the path can be resolved.
    let (existing, real) = path.ancestors().find_map(|part| Some((part, part.canonicalize().ok()?)))?;
    let real = real.join(path.strip_prefix(existing).ok()?);
    real.strip_prefix(top.canonicalize().ok()?).map(Path::to_owned).ok()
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
            assert_eq!(relative_to(Path::new("/w/repo/sub"), Path::new(path)), Path::new(expected), "{path}");
        }
    }

    #[test]
    fn paths_from_the_top() {
        let paths = RepoPaths { below_top: Some("api/sub".into()), top: "/w/repo".into() };
        for (path, expected) in [
            ("a.proto", "api/sub/a.proto"),
            ("./a.proto", "api/sub/a.proto"),
            ("../a.proto", "api/a.proto"),
            ("../../history/1.proto", "history/1.proto"),
            ("/w/repo/proto/a.proto", "proto/a.proto"),
            ("../../../a.proto", "../../../a.proto"),
            ("/srv/a.proto", "/srv/a.proto"),
        ] {
            assert_eq!(paths.from_top(path), expected, "{path}");
        }
        assert_eq!(RepoPaths::default().from_top("./x/a.proto"), "x/a.proto");
    }
}
