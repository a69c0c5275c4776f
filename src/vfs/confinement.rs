//! Keeps a pull request from reaching the files around its repository.
//!
//! Anyone who can open one can commit a symlink, or name a path in the settings. So a symlink
//! that git tracks is never followed out of its repository or into `.git`, and no error quotes a
//! file that may be a secret of the machine. Other symlinks, such as `bazel-bin`, are the user's
//! own.

use std::ffi::OsString;
use std::path::{Component, Path, PathBuf};

use super::disk;
use super::environment::Environment;
use super::git::Repositories;
use super::paths::{
    FileFilter, MAX_SYMLINKS, is_in_git_directory, relative_to_here, repository_top,
};
use crate::model::{ErrorKind, InputError, Origin, Result};

/// Fails if a path on disk passes a symlink that git tracks, and that leads out of its repository
/// or into `.git`. The path does not have to exist.
///
/// This only runs git if a symlink does lead there.
pub fn reject_escaping_symlinks(path: &Path) -> Result<()> {
    for symlink in ResolvedPath::new(path)?.symlinks {
        let Some(top) = symlink.parent().and_then(repository_top) else {
            continue;
        };
        let target = ResolvedPath::new(&symlink)?.real;
        let stays_inside = target
            .strip_prefix(&top)
            .is_ok_and(|inside| !is_in_git_directory(inside));

        // If git refuses to answer, as in the repository of another user, it may track the symlink.
        if !stays_inside && is_tracked(&symlink)? != Some(false) {
            return Err(escaping_symlink(&Origin::from(&*relative_to_here(
                &symlink,
            ))));
        }
    }
    Ok(())
}

/// Fails if a path on disk leads through a tracked symlink, even one that stays in the repository.
/// Writing to such a path would let a pull request choose the file to overwrite.
pub fn reject_tracked_symlinks(path: &Path) -> Result<()> {
    reject_escaping_symlinks(path)?;
    for symlink in ResolvedPath::new(path)?.symlinks {
        if may_be_tracked(&symlink)? {
            let symlink = Origin::from(&*relative_to_here(&symlink));
            let message = format!("git tracks the symbolic link `{symlink}`");
            let error = InputError::new(ErrorKind::Usage, &symlink, message);
            return Err(error.help("choose another path"));
        }
    }
    Ok(())
}

/// Fails if a file is neither tracked nor named like an input. The checkout must not select such a
/// file, because findings show names and values from it.
pub fn reject_secret(path: &Path, is_input: FileFilter) -> Result<()> {
    let Some(real) = disk::real(path)? else {
        return Ok(());
    };
    if is_input(&real) || !is_untracked_file(&real)? {
        return Ok(());
    }

    let origin = Origin::from(path);
    let message = format!("`{origin}` is neither tracked nor named like a schema");
    let help = "add it to git, or give it the extension of a schema";
    Err(InputError::new(ErrorKind::Unreadable, &origin, message).help(help))
}

/// Like [`reject_secret`], but allows any file outside a repository, where nothing can be tracked.
pub fn reject_secret_import(path: &Path, is_input: FileFilter) -> Result<()> {
    match repository_top(path) {
        Some(_) => reject_secret(path, is_input),
        None => Ok(()),
    }
}

/// Whether a symlink is tracked, or is in a repository that git refuses to read.
fn may_be_tracked(symlink: &Path) -> Result<bool> {
    let is_in_repository = symlink.parent().and_then(repository_top).is_some();
    Ok(is_in_repository && is_tracked(symlink)? != Some(false))
}

fn escaping_symlink(symlink: &Origin) -> InputError {
    let message = format!(
        "git tracks the symbolic link `{}`, which leads out of the repository or into `.git`",
        symlink.path()
    );
    let help = "replace the link with a file or directory, or name what it leads to instead";
    InputError::new(ErrorKind::Unreadable, symlink, message).help(help)
}

/// Fails if a symlink that git tracks leads to a file that it does not track, such as `.env`.
///
/// This only runs git if the path passes a symlink in a repository.
pub fn reject_symlinks_to_secrets(path: &Path) -> Result<()> {
    let ResolvedPath { real, symlinks } = ResolvedPath::new(path)?;
    for symlink in symlinks {
        if may_be_tracked(&symlink)? && is_untracked_file(&real)? {
            let symlink = Origin::from(&*relative_to_here(&symlink));
            let message = format!(
                "git tracks the symbolic link `{}`, but not the file that it leads to",
                symlink.path()
            );
            let help = "replace the link with a file, or add that file to git";
            return Err(InputError::new(ErrorKind::Unreadable, &symlink, message).help(help));
        }
    }
    Ok(())
}

/// Whether errors must not show the text of a file on disk: it is not
/// named like a schema, and git does not track it. What counts is the file that symlinks lead to.
pub fn is_confidential(path: &Path, is_schema: FileFilter) -> Result<bool> {
    let Some(real) = disk::real(path)? else {
        return Ok(false);
    };

    Ok(!is_schema(&real) && is_untracked_file(&real)?)
}

/// Whether a path without symlinks is a file that git does not track. A pipe is none: it comes from
/// the user's own shell.
fn is_untracked_file(real: &Path) -> Result<bool> {
    Ok(real.is_file() && is_tracked(real)? != Some(true))
}

/// Returns what is said instead of the errors of a [confidential](is_confidential) file.
pub fn conceal(file: &Origin) -> InputError {
    let help = "to see why, give it the extension of a schema, or add it to git";
    let message = format!("`{}` is not a valid schema", file.path());
    InputError::new(ErrorKind::InvalidSchema, file, message).help(help)
}

/// Whether git tracks a file or symlink, whose directory has no symlinks in its path. `None` if git
/// does not know a repository there.
fn is_tracked(path: &Path) -> Result<Option<bool>> {
    let (Some(directory), Some(name)) = (path.parent(), path.file_name()) else {
        return Ok(None);
    };
    if is_in_git_directory(directory) {
        return Ok(Some(false));
    }

    let repositories = Repositories::new(&Environment::default());
    let Some(located) = repositories.try_locate(directory)? else {
        return Ok(None);
    };
    let is_tracked = located.repository.is_tracked(&located.path.join(name))?;
    Ok(Some(is_tracked))
}

/// Where a path leads, even if nothing is there yet.
struct ResolvedPath {
    /// The absolute path without symlinks.
    real: PathBuf,
    /// The symlinks on the way. Their own directories are resolved.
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
            // The root replaces all that came before it.
            real.push(part);
            // A Windows prefix such as `C:` cannot be looked up without the root that follows it.
            if real.file_name().is_none() {
                continue;
            }

            // With more symlinks, the system rejects the path anyway.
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

/// Returns the parts of a path without `.`, as a stack that has the first part on top.
fn parts_in_reverse(path: &Path) -> Vec<OsString> {
    let parts = path.components().filter(|part| *part != Component::CurDir);
    parts.rev().map(|part| part.as_os_str().into()).collect()
}
