//! The project around the working directory: its settings file and its changed files.

use std::collections::HashSet;
use std::env;
use std::ffi::OsString;
use std::path::{Component, Path, PathBuf};

use super::argument::{GitArg, split_tree, staged};
use super::paths::real;
use super::read::read_file;
use super::{InputError, MaxSize, Options, git};

/// The settings file of a project.
#[derive(Clone, Debug)]
pub struct Project {
    /// The path as shown in messages.
    pub file: String,
    /// The directory of the file, relative to the working directory if possible. Empty for the working directory.
    pub base: PathBuf,
    /// The contents of the file.
    pub bytes: Vec<u8>,
}

impl Project {
    /// Finds the file with this name in the working directory or in the nearest parent directory.
    pub fn find(name: &str) -> Result<Option<Self>, InputError> {
        let Ok(working) = env::current_dir() else { return Ok(None) };
        let mut base = PathBuf::new();
        for _ in working.ancestors() {
            let path = base.join(name);
            if path.is_symlink() || path.exists() && !path.is_dir() {
                return Self::read(&path).map(Some);
            }
            base.push("..");
        }
        Ok(None)
    }

    /// Reads the file at this path.
    pub fn read(path: &Path) -> Result<Self, InputError> {
        let file = path.display().to_string();
        let bytes = read_file(path, &file, MaxSize::default())?;
        Ok(Self { file, base: path.parent().unwrap_or(Path::new("")).to_owned(), bytes })
    }

    /// The file as it is in the git index, or the file itself if it is not there.
    pub fn staged(self, options: &Options<'_>) -> Result<Self, InputError> {
        match git::staged_bytes(&self.file, &options.repositories)? {
            Some(bytes) => Ok(Self { bytes, ..self }),
            None => Ok(self),
        }
    }
}

/// Changes the path in an argument to the same path in the git index. If it is not there, the argument stays the same.
pub fn staged_if_tracked(argument: &str, options: &Options<'_>) -> Result<String, InputError> {
    let (_, place) = split_tree(argument);
    let is_tracked =
        place != "-" && GitArg::parse(place).is_none() && git::is_staged(place, &options.repositories)?;
    Ok(if is_tracked { staged(argument) } else { argument.to_owned() })
}

/// Changes the path in an argument, which is relative to `base`, to one relative to the working directory. Paths that start at
/// the top of a repository stay the same.
pub fn under(base: &Path, argument: &str) -> String {
    if base.as_os_str().is_empty() {
        return argument.to_owned();
    }
    let moved = |path: &str| {
        let parts = base.join(path);
        let parts: PathBuf = parts.components().filter(|part| *part != Component::CurDir).collect();
        parts.display().to_string()
    };
    let (is_tree, place) = split_tree(argument);
    let tree = if is_tree { "tree:" } else { "" };
    match GitArg::parse(place).map(|arg| arg.path) {
        None => format!("{tree}{}", moved(place)),
        Some(Some(path))
            if path == "." || path == ".." || path.starts_with("./") || path.starts_with("../") =>
        {
            let path = moved(path);
            let here = if path.starts_with("../") || path.starts_with('/') { "" } else { "./" };
            let revision = &place[..place.rfind(':').map_or(0, |at| at + 1)];
            format!("{tree}{revision}{here}{path}")
        }
        Some(_) => argument.to_owned(),
    }
}

/// The files that differ from the last commit.
#[derive(Clone, Debug, Default)]
pub struct Changes {
    /// The top directory of the repository.
    top: PathBuf,
    /// Absolute paths.
    files: HashSet<PathBuf>,
    names: HashSet<OsString>,
}

impl Changes {
    /// Asks git for all changed and new files, or only for staged ones.
    pub fn read(base: &Path, staged: bool, options: &Options<'_>) -> Result<Self, InputError> {
        let (top, files) = git::changed(&Path::new(".").join(base), staged, &options.repositories)
            .map_err(|error| error.help("leave out `--affected` to check every subject"))?;
        let top = real(&top);
        let names = files.iter().filter_map(|file| Some(file.file_name()?.to_owned())).collect();
        let files = files.into_iter().map(|file| real(&top.join(file))).collect();
        Ok(Self { top, files, names })
    }

    /// Whether a file with the same name has changed, in any directory.
    pub fn touch_name(&self, path: &str) -> bool {
        Path::new(path).file_name().is_some_and(|name| self.names.contains(name))
    }

    /// Whether a file, or anything in a directory, has changed. Accepts arguments and labels.
    pub fn touch(&self, label: &str) -> bool {
        let (_, place) = split_tree(label);
        let path = match GitArg::parse(place) {
            None => real(Path::new(place)),
            Some(arg) => match arg.path {
                // The index contains the changes, other commits do not.
                Some(path) if place.starts_with("git::") => {
                    // As in arguments, other paths start at the top of the repository.
                    let first = Path::new(path).components().next();
                    let is_from_top = matches!(first, Some(Component::Normal(_)));
                    real(&if is_from_top { self.top.join(path) } else { PathBuf::from(path) })
                }
                _ => return false,
            },
        };
        // If a submodule has changed, everything in it may have.
        path.ancestors().any(|above| self.files.contains(above))
            || self.files.iter().any(|file| file.starts_with(&path))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn arguments_under_a_directory() {
        for (base, word, expected) in [
            ("", "proto/a.proto", "proto/a.proto"),
            ("..", "proto/a.proto", "../proto/a.proto"),
            ("..", "tree:proto", "tree:../proto"),
            ("..", "git:main", "git:main"),
            ("..", "git:main:proto/a.proto", "git:main:proto/a.proto"),
            ("..", "git:main:./a.proto", "git:main:../a.proto"),
            ("sub", "git::../a.proto", "git::./sub/../a.proto"),
            ("..", "./a.proto", "../a.proto"),
            ("sub", "a.proto", "sub/a.proto"),
            ("/x", "a.proto", "/x/a.proto"),
            ("..", "/abs/a.proto", "/abs/a.proto"),
            ("", "tree:git::./a", "tree:git::./a"),
        ] {
            assert_eq!(under(Path::new(base), word), expected, "{base} {word}");
        }
    }
}
