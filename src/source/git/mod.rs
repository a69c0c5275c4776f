//! Reads git repositories: finds revisions and paths, and reads the files of commits and of the index.

mod base;
mod pattern;
mod repository;
mod revision;
mod snapshot;
mod sources;
mod tags;

use std::collections::BTreeMap;
use std::path::{Component, Path, PathBuf};
use std::rc::Rc;

use super::argument::GitArg;
use super::paths::{absolute_path, path_below};
use super::{InputError, MaxSize};
use crate::wording;
pub use base::{Base, all_schemas};
pub use repository::Repositories;
pub(super) use repository::Repository;
use repository::missing_object;
pub(super) use revision::find;
pub(super) use snapshot::Snapshot;
pub(super) use sources::{is_avro, is_source, work_tree_sources};
pub use sources::{is_hook, repository_sources, untracked_source};
pub use tags::is_ci;

/// The path of a file or directory in each snapshot, so that a moved schema is not mistaken for a new one. `revision` is the
/// revision of the proposed schema.
pub(super) fn follow_renames(
    snapshots: &[Snapshot],
    path: &Path,
    revision: &str,
) -> Result<Vec<PathBuf>, InputError> {
    let mut paths = Vec::new();
    let mut old_path = Some(path.to_owned());
    for snapshot in snapshots.iter().rev() {
        if let Some(known) = &old_path
            && let Ok(false) = snapshot.try_exists(known)
        {
            old_path = find_rename(&renames(snapshot, revision)?, path);
        }
        paths.push(old_path.clone().unwrap_or_else(|| path.to_owned()));
    }
    paths.reverse();
    Ok(paths)
}

/// The renames between a snapshot and the proposed revision, as `git diff --name-status -z` prints them:
/// `RSIMILARITY NUL OLD NUL NEW NUL`.
fn renames(snapshot: &Snapshot, revision: &str) -> Result<Rc<str>, InputError> {
    let repository = &snapshot.repository;
    let Some(tree) = snapshot.tree() else { return Ok("".into()) };
    let proposed = match revision {
        "" => None,
        revision => repository.object_id(&format!("{revision}^{{tree}}"))?,
    };
    let proposed = proposed.as_deref().unwrap_or("--cached");
    let args = ["diff", "--find-renames", "--diff-filter=R", "--name-status", "-z", tree, proposed];
    // To find renames, git may need contents that a partial clone lacks.
    repository.try_output(&args)?.ok_or_else(|| missing_object(snapshot.name()))
}

/// The old and the new path of a source that was moved away from a path since a snapshot.
pub(super) fn find_moved_source(
    snapshot: &Snapshot,
    path: &Path,
    revision: &str,
) -> Result<Option<[String; 2]>, InputError> {
    let renames = renames(snapshot, revision)?;
    let parts: Vec<&str> = renames.split('\0').collect();
    let is_it = |rename: &&[&str]| {
        is_source(rename[1]) && is_source(rename[2]) && Path::new(rename[1]).starts_with(path)
    };
    Ok(parts.chunks_exact(3).find(is_it).map(|rename| [rename[1].to_owned(), rename[2].to_owned()]))
}

/// Finds the old path of a file or directory in the output of [`renames`].
fn find_rename(renames: &str, path: &Path) -> Option<PathBuf> {
    // How many files of a directory came from each old directory.
    let mut counts = BTreeMap::new();
    let parts: Vec<&str> = renames.split('\0').collect();
    for rename in parts.chunks_exact(3) {
        let (old, new) = (Path::new(rename[1]), Path::new(rename[2]));
        if new == path {
            return Some(old.to_owned());
        }
        // Only the folders in between must be the same. The file itself may have a new name.
        if let Some(folders) = new.strip_prefix(path).ok().and_then(Path::parent)
            && let Some(old_folder) = old.parent().filter(|old| old.ends_with(folders))
            && let Some(old_path) = old_folder.ancestors().nth(folders.components().count())
        {
            *counts.entry(old_path.to_owned()).or_insert(0) += 1;
        }
    }
    counts.into_iter().max_by_key(|(_, count)| *count).map(|(old_path, _)| old_path)
}

/// The error for a path that does not exist, with the nearest one that does.
pub(super) fn missing_path(snapshot: &Snapshot, path: &Path, arg: &GitArg<'_>) -> InputError {
    let message = format!("`{}` does not exist in {}", path.display(), arg.place());
    let error = InputError::new("missing-file", arg.text, message);
    if snapshot.is_deleted(path) {
        let shown = path.display();
        let help =
            format!("it was renamed or deleted: use its new path, or run `git restore --staged {shown}`");
        return error.help(help);
    }
    if arg.revision.is_empty() && Path::new(&snapshot.editable_path(path)).exists() {
        return error.help("stage it with `git add`");
    }
    // Users in a subdirectory often forget that paths start at the top of the repository.
    let from_here = snapshot.inside(path).filter(|path| snapshot.exists(path));
    match from_here.or_else(|| nearest_path(snapshot, path)) {
        Some(path) => error.help(format!("did you mean `{}`?", snapshot.shown(&path))),
        None => error,
    }
}

fn nearest_path(snapshot: &Snapshot, path: &Path) -> Option<PathBuf> {
    // Compares names without their extensions, which are usually the same.
    let stem = |name: &str| name.rsplit_once('.').map_or(name, |(stem, _)| stem).to_owned();
    let (parent, name) = (path.parent()?, path.file_name()?.to_str()?);
    let mut names = snapshot.names(parent, "git").ok()?;
    names.retain(|other| other != name);
    let stems: Vec<String> = names.iter().map(|name| stem(name)).collect();
    let nearest = wording::nearest(&stem(name), stems.iter().map(String::as_str))?;
    let at = stems.iter().position(|stem| stem == nearest)?;
    Some(parent.join(&names[at]))
}

/// Adds a hint to the error for a missing file if its name is a revision: `main` instead of `git:main`.
pub(super) fn suggest_git(error: InputError, arg: &str, repositories: &Repositories) -> InputError {
    // This is how `buf` names revisions.
    let meant = arg.split_once(".git#").and_then(|(_, rest)| rest.split([',', '=']).nth(1));
    // Without a shell, quotes stay in the argument.
    let meant = meant.or_else(|| arg.trim_matches(['\'', '"']).strip_prefix("git:"));
    let arg = meant.unwrap_or(arg);
    let is_revision = || {
        let repository = Repository::open(Path::new("."), arg, repositories).ok()?;
        let revision = arg.split(':').next()?.split("..").next()?;
        let tags = repository.output(&["tag", "--list", "--", revision]).ok()?;
        Some(!tags.is_empty() || repository.object_id(&format!("{revision}^{{commit}}")).ok()?.is_some())
    };
    if error.kind == "missing-file" && (meant.is_some() || is_revision() == Some(true)) {
        error.help(format!("did you mean `git:{arg}`?"))
    } else {
        error
    }
}

/// Finds the repository that contains a path, and the path from its top.
pub(super) fn locate(
    path: &str,
    arg: &GitArg<'_>,
    repositories: &Repositories,
) -> Result<(Rc<Repository>, PathBuf), InputError> {
    let first = Path::new(path).components().next();
    if first.is_some_and(|first| !matches!(first, Component::Normal(_))) {
        return locate_on_disk(path, arg, repositories);
    }
    let repository = Repository::open(Path::new("."), arg.text, repositories)?;
    Ok((repository, Path::new(path).components().collect()))
}

pub(super) fn locate_on_disk(
    path: &str,
    arg: &GitArg<'_>,
    repositories: &Repositories,
) -> Result<(Rc<Repository>, PathBuf), InputError> {
    let absolute = absolute_path(Path::new(path)).unwrap_or_else(|| PathBuf::from(path));
    let directory = absolute.ancestors().find(|parent| parent.is_dir()).unwrap_or(Path::new("."));
    let repository = Repository::open(directory, arg.text, repositories)?;
    match repository.top.as_ref().and_then(|top| path_below(top, &absolute)) {
        Some(path) => Ok((repository, path)),
        None => Err(InputError::new("no-work-tree", arg.text, format!("`{path}` is not in a working tree"))
            .help(format!("name the path from the top of the repository: `{}:PATH`", arg.name()))),
    }
}

/// The top of the repository that contains a directory, and the paths of all files that differ from the last commit. With
/// `staged`, only staged changes count.
///
/// # Errors
///
/// If there is no repository with a work tree, or git is not installed.
pub(super) fn changed(
    directory: &Path,
    staged: bool,
    repositories: &Repositories,
) -> Result<(PathBuf, Vec<PathBuf>), InputError> {
    let repository = Repository::open(directory, "--affected", repositories)?;
    let Some(top) = &repository.top else {
        return Err(InputError::new("no-changes", "--affected", "a bare repository has no changed files"));
    };
    Ok((top.clone(), repository.changed(staged)?))
}

/// Whether the index has a file or directory.
///
/// # Errors
///
/// If git cannot read the index.
pub(super) fn is_staged(path: &str, repositories: &Repositories) -> Result<bool, InputError> {
    let (index, path) = index_of(path, repositories)?;
    index.try_exists(&path)
}

/// Whether a file or directory is missing only because a sparse checkout leaves it out.
pub(super) fn is_left_out(path: &str, repositories: &Repositories) -> bool {
    let arg = GitArg { text: path, revision: "", path: None };
    !Path::new(path).exists()
        && locate_on_disk(path, &arg, repositories).is_ok_and(|(repository, path)| {
            repository.left_out().iter().any(|file| Path::new(file).starts_with(&path))
        })
}

/// The staged content of a file. `None` if the index does not have the file.
///
/// # Errors
///
/// If git cannot read it.
pub(super) fn staged_bytes(file: &str, repositories: &Repositories) -> Result<Option<Vec<u8>>, InputError> {
    let (index, path) = index_of(file, repositories)?;
    index.try_exists(&path)?.then(|| index.read(&path, file, MaxSize::default())).transpose()
}

/// The index of the repository that contains a file, and the file's path there.
fn index_of(file: &str, repositories: &Repositories) -> Result<(Snapshot, PathBuf), InputError> {
    let arg = GitArg { text: file, revision: "", path: None };
    let (repository, path) = locate_on_disk(file, &arg, repositories)?;
    Ok((Snapshot::of_index(&repository)?, path))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn renames() {
        let output =
            "R100\0p/a.proto\0q/b.proto\0R090\0p/x/c.proto\0q/x/c.proto\0R100\0o/d.proto\0q/d.proto\0";
        for (path, expected) in
            [("q/b.proto", Some("p/a.proto")), ("q", Some("p")), ("q/x", Some("p/x")), ("r", None)]
        {
            assert_eq!(find_rename(output, Path::new(path)), expected.map(PathBuf::from), "{path}");
        }
    }
}
