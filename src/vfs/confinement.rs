//! Prevents a pull request from accessing files outside its repository.
//!
//! A pull request can commit a symlink or put any path in the settings. We therefore never follow a
//! tracked symlink out of its repository or into `.git`, and errors never quote a file that may
//! hold secrets. Untracked symlinks, such as `bazel-bin`, belong to the user and are trusted.
//!
//! A file only counts as tracked in a checked repository or its submodules. A runner can have other
//! checkouts, which the author of a pull request may not be allowed to read.

use std::ffi::OsString;
use std::path::{Component, Path, PathBuf};

use super::disk;
use super::file_names::FileFilter;
use super::git::Repositories;
use super::paths::{
    MAX_SYMLINKS, absolute_path, is_in_git_directory, origin_of, path_below, repository_top,
};
use crate::model::{ErrorKind, InputError, Origin, Result};
use crate::parallel::lock;

impl Repositories {
    /// Selects the checked repositories by a path in each. These `places` must come from the user, and not from
    /// the settings. A run checks its projects in turn, and calls this before each.
    pub fn set_checked(&self, places: Vec<PathBuf>) {
        *lock(&self.checked) = places;
    }

    /// Fails if `path` traverses a tracked symlink that points outside its repository or into `.git`.
    /// The path need not exist.
    ///
    /// Git only runs if a symlink actually escapes.
    pub(super) fn reject_escaping_symlinks(&self, path: &Path) -> Result<()> {
        for symlink in ResolvedPath::new(path)?.symlinks {
            let Some(top) = symlink.parent().and_then(repository_top) else {
                continue;
            };
            let target = ResolvedPath::new(&symlink)?.real;
            let stays_inside = target
                .strip_prefix(&top)
                .is_ok_and(|inside| !is_in_git_directory(inside));

            // Assume the symlink is tracked if git won't read the repository, as when a different user
            // owns it.
            if !stays_inside && self.is_tracked(&symlink)? != Some(false) {
                return Err(escaping_symlink(&origin_of(&symlink)));
            }
        }
        Ok(())
    }

    /// Fails if `path` traverses any tracked symlink, even within the repository. Writing through such a
    /// symlink would let a pull request choose which file to overwrite.
    pub fn reject_tracked_symlinks(&self, path: &Path) -> Result<()> {
        self.reject_escaping_symlinks(path)?;
        for symlink in ResolvedPath::new(path)?.symlinks {
            if self.may_be_tracked(&symlink)? {
                let symlink = origin_of(&symlink);
                let message = format!("`{symlink}` is a tracked symlink");
                let error = InputError::new(ErrorKind::Usage, &symlink, message);
                return Err(error.help("choose a different path"));
            }
        }
        Ok(())
    }

    /// Resolves `directory` up to its first tracked symlink, whose target a pull request can choose.
    /// Returns the directory that contains that symlink, or the canonical path if there is none.
    pub fn trusted_directory(&self, directory: &Path) -> Result<PathBuf> {
        let ResolvedPath { real, symlinks } = ResolvedPath::new(directory)?;
        for mut symlink in symlinks {
            if self.may_be_tracked(&symlink)? {
                symlink.pop();
                return Ok(symlink);
            }
        }
        Ok(disk::real(directory)?.unwrap_or(real))
    }

    /// Fails if a file is untracked and `is_input` rejects its name. A pull request must not be able to make
    /// us read arbitrary files, because findings would reveal names and values from them.
    pub fn reject_secret(&self, path: &Path, is_input: FileFilter) -> Result<()> {
        let Some(real) = disk::real(path)? else {
            return Ok(());
        };
        if is_input(&real) || !self.is_untracked_file(&real, &self.checked())? {
            return Ok(());
        }

        Err(secret(path))
    }

    /// Like [`Self::reject_secret`], for the versions of `path` in git. A commit can have a file that is no longer
    /// on disk.
    pub fn reject_secret_in_git(&self, path: &Path, is_input: FileFilter) -> Result<()> {
        if is_input(path) || path.is_dir() || self.shares_repository(path, &self.checked())? {
            return Ok(());
        }
        Err(secret(path))
    }

    /// Whether `path` leads into a checkout below `top` that is no submodule. On GitHub, a job's other checkouts
    /// are often inside the first.
    pub fn is_in_nested_checkout(&self, top: &Path, path: &Path) -> Result<bool> {
        let real = ResolvedPath::new(path)?.real;
        let inner = repository_top(&real).and_then(|inner| path_below(top, &inner));
        let is_nested = inner.is_some_and(|inner| inner != Path::new(""));
        Ok(is_nested && !self.shares_repository(&real, &[top.to_owned()])?)
    }

    /// Whether the directory `path` has such a checkout somewhere below it.
    pub fn contains_nested_checkout(&self, path: &Path) -> Result<bool> {
        match self.try_locate(path)? {
            Some(located) if path.is_dir() => located.repository.has_checkout_below(&located.path),
            _ => Ok(false),
        }
    }

    /// Fails if a tracked symlink points to an untracked file that is not named like a schema, such as
    /// `.env` or `key.json`.
    ///
    /// Git only runs if `path` traverses a symlink inside a repository.
    pub(super) fn reject_symlinks_to_secrets(&self, path: &Path) -> Result<()> {
        let ResolvedPath { real, symlinks } = ResolvedPath::new(path)?;
        if self.file_types.is_schema(&real) {
            return Ok(());
        }
        for symlink in symlinks {
            let around = [symlink.with_file_name("")];
            if self.may_be_tracked(&symlink)? && self.is_untracked_file(&real, &around)? {
                let symlink = origin_of(&symlink);
                let message = format!(
                    "tracked symlink `{}` points to an untracked file",
                    symlink.path()
                );
                let help = "replace the symlink with a file, or add its target to git";
                return Err(InputError::new(ErrorKind::Unreadable, &symlink, message).help(help));
            }
        }
        Ok(())
    }

    /// Whether errors must avoid quoting a file because it is untracked and has no schema extension.
    /// Symlinks are resolved first.
    pub fn is_confidential(&self, path: &Path, is_schema: FileFilter) -> Result<bool> {
        let Some(real) = disk::real(path)? else {
            return Ok(false);
        };

        Ok(!is_schema(&real) && self.is_untracked_file(&real, &self.checked())?)
    }

    fn checked(&self) -> Vec<PathBuf> {
        lock(&self.checked).clone()
    }

    /// Whether a symlink is tracked, or is in a repository that git won't read.
    fn may_be_tracked(&self, symlink: &Path) -> Result<bool> {
        let is_in_repository = symlink.parent().and_then(repository_top).is_some();
        Ok(is_in_repository && self.is_tracked(symlink)? != Some(false))
    }

    /// Whether the canonical path `real` is a regular file that no repository around the `places` tracks.
    /// Pipes are exempt because they come from the user's shell.
    fn is_untracked_file(&self, real: &Path, places: &[PathBuf]) -> Result<bool> {
        Ok(real.is_file()
            && (self.is_tracked(real)? != Some(true) || !self.shares_repository(real, places)?))
    }

    /// Whether `path` is in the repository around one of the `places`, or in one of its submodules.
    fn shares_repository(&self, path: &Path, places: &[PathBuf]) -> Result<bool> {
        let Some(inner) = self.try_locate(path)? else {
            return Ok(false);
        };
        for place in places {
            // Git keeps a submodule's data in `.git/modules/`. The index would be no proof, because a pull request
            // can add a submodule at the path of another checkout.
            if let Some(outer) = self.try_locate(&self.trusted_directory(place)?)?
                && (inner.repository.git_dir).starts_with(&outer.repository.git_dir)
            {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Whether git tracks `path`, whose parent must be canonical. Returns `None` if git finds no usable
    /// repository.
    fn is_tracked(&self, path: &Path) -> Result<Option<bool>> {
        let (Some(directory), Some(name)) = (path.parent(), path.file_name()) else {
            return Ok(None);
        };
        if is_in_git_directory(directory) {
            return Ok(Some(false));
        }

        let Some(located) = self.try_locate(directory)? else {
            return Ok(None);
        };
        let is_tracked = located.repository.is_tracked(&located.path.join(name))?;
        Ok(Some(is_tracked))
    }
}

/// Whether `path`, which need not exist, may lead out of the directory `top`. Its symlinks are not followed, so
/// `bazel-bin/a.binpb` stays inside. But in `link/../a`, the `..` starts at the target of `link`.
pub fn may_leave(top: &Path, path: &Path) -> Result<bool> {
    let as_written = absolute_path(path).unwrap_or_default();
    Ok(path_below(top, path).is_none()
        || ResolvedPath::new(path)?.real != ResolvedPath::new(&as_written)?.real)
}

fn secret(path: &Path) -> InputError {
    let origin = Origin::from(path);
    let message = format!("`{origin}` is untracked and has no schema file extension");
    let help = "add it to git, or give it a schema file extension";
    InputError::new(ErrorKind::Unreadable, &origin, message).help(help)
}

fn escaping_symlink(symlink: &Origin) -> InputError {
    let message = format!(
        "tracked symlink `{}` points outside the repository or into `.git`",
        symlink.path()
    );
    let help = "replace the symlink with a file or directory, or pass its target directly";
    InputError::new(ErrorKind::Unreadable, symlink, message).help(help)
}

/// Returns a generic error to replace the errors of a [confidential](Repositories::is_confidential) file.
pub fn conceal(file: &Origin) -> InputError {
    let help = "to see the errors, give it a schema file extension or add it to git";
    let message = format!("`{}` is not a valid schema", file.path());
    InputError::new(ErrorKind::InvalidSchema, file, message).help(help)
}

/// Like the result of [`std::fs::canonicalize`], but the path need not exist, and the symlinks are
/// recorded.
struct ResolvedPath {
    /// The absolute path with symlinks resolved.
    real: PathBuf,
    /// The symlinks traversed, each with its parent directory resolved.
    symlinks: Vec<PathBuf>,
}

impl ResolvedPath {
    fn new(path: &Path) -> Result<Self> {
        let absolute = std::path::absolute(Path::new(".").join(path));
        let mut remaining = parts_in_reverse(&absolute.unwrap_or_else(|_| path.to_owned()));
        let mut real = PathBuf::new();
        let mut symlinks = Vec::new();

        while let Some(part) = remaining.pop() {
            if part == ".." {
                real.pop();
                continue;
            }
            // Pushing a root component replaces the whole path.
            real.push(part);
            // A Windows prefix such as `C:` cannot be looked up without the root that follows it.
            if real.file_name().is_none() {
                continue;
            }

            // The OS rejects longer symlink chains anyway.
            if symlinks.len() < MAX_SYMLINKS
                && let Some(target) = disk::symlink_target(&real)?
            {
                symlinks.push(real.clone());
                real.pop();
                remaining.extend(parts_in_reverse(dunce::simplified(&target)));
            }
        }
        Ok(Self { real, symlinks })
    }
}

/// Returns the components of `path` as a stack, first component on top. Omits `.`.
fn parts_in_reverse(path: &Path) -> Vec<OsString> {
    let parts = path.components().filter(|part| *part != Component::CurDir);
    parts.rev().map(|part| part.as_os_str().into()).collect()
}
