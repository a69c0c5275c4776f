//! Loads schemas from git: `git:REF`, `git:REF:PATH`, `git:A...B`, `git:A..B`, `git:v*`, and `git:` for the index.

use std::collections::HashMap;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::argument::{GitArg, split_tree};
use super::avro_changes::{self, AvroChanges};
use super::file_tree::FileTree;
use super::git::{self, Repository, Snapshot, is_avro};
use super::import_resolver::MANY_FILES;
use super::paths::relative_to_here;
use super::reader::{Reader, load_directory};
use super::{Input, InputError, Loaded, Options, Proposed, version_name};

/// Reads one schema.
pub(super) fn load_proposed(
    arg: &GitArg<'_>,
    is_tree: bool,
    options: &Options<'_>,
) -> Result<Input, InputError> {
    let path = arg.path.ok_or_else(|| arg.missing_path())?;
    let (repository, path) = git::locate(path, arg, &options.repositories)?;
    let snapshots = git::find(&repository, arg, &path, None, &mut Vec::new())?;
    let [snapshot] = <[Snapshot; 1]>::try_from(snapshots).map_err(|snapshots| {
        let message = format!("matches {} versions, but only one can be checked", snapshots.len());
        InputError::new("several-versions", arg.text, message)
            .help("compare two of them with `git:NEW --against git:OLD`, or all with `protoward audit`")
    })?;
    if !snapshot.try_exists(&path)? {
        return Err(git::missing_path(&snapshot, &path, arg));
    }
    let reader = Reader::new(options, FileTree::Git(Rc::new(snapshot)));
    load_version(&reader, &path, is_tree, arg)?.only(arg.text)
}

/// Reads the earlier versions of a schema. An argument without a path means the path of the proposed schema, which may be new.
pub(super) fn load_history(
    arg: &GitArg<'_>,
    Proposed { argument: proposed, files, is_checked }: Proposed<'_>,
    is_tree: bool,
    options: &Options<'_>,
) -> Result<Loaded, InputError> {
    let (repository, path, revision) = locate(arg, proposed, options)?;
    let mut out = Loaded::default();
    let snapshots = git::find(&repository, arg, &path, is_checked.then_some(revision), &mut out.notes)?;
    // The repository has no commit or no earlier release yet.
    out.is_new = snapshots.is_empty();
    let old_paths = match (arg.path, proposed) {
        (None, Some(proposed)) => old_paths(&snapshots, &path, (proposed, revision), options)?,
        _ => vec![path.clone(); snapshots.len()],
    };
    if let (Some(latest), Some(proposed), None) = (snapshots.last(), proposed, arg.path) {
        out.notes.extend(moved_into(&path, latest, proposed));
    }
    let files = files.filter(|_| snapshots.len() == 1 && arg.path.is_none() && old_paths[0] == path);
    let files = files.and_then(|files| Some((files, tree_of(proposed?, &repository).ok()?)));
    let mut missing = None;
    // The names of the newest versions that lack the path.
    let mut lacking = Vec::new();
    let ages = (0..snapshots.len()).rev();
    for ((snapshot, old_path), age) in snapshots.into_iter().zip(old_paths).zip(ages) {
        let label = snapshot.shown(&old_path);
        match snapshot.try_exists(&old_path) {
            Ok(true) => {
                out.notes.extend(
                    lacking_note(&lacking, arg, &path).filter(|_| arg.path.is_some() && arg.is_pattern()),
                );
                lacking.clear();
                if old_path != path {
                    out.notes.push(format!("`{}` was moved: comparing with `{label}`", path.display()));
                }
                // As on disk, a directory contains one version per file. But the directory of a proposed schema is one version.
                let has_versions =
                    !is_tree && !arg.is_list() && arg.path.is_some() && snapshot.is_dir(&old_path);
                let mut reader = Reader::new(options, FileTree::Git(Rc::new(snapshot)));
                reader.proposed.clone_from(&files);
                if has_versions {
                    return load_directory(&reader, &old_path, &label);
                }
                match load_version(&reader, &old_path, is_tree, arg) {
                    Err(error) if error.kind == "no-schema" && !out.inputs.is_empty() => {
                        out.inputs.push(Ok(Input::without_files(&label)));
                    }
                    Err(error) if error.kind == "no-schema" && arg.path.is_none() => {
                        out.skipped.push((label, "has no schemas".to_owned()));
                        out.is_new = true;
                    }
                    // Otherwise, the error could never be corrected.
                    Err(error) if error.kind == "syntax" && is_avro(&path) && arg.path.is_none() => {
                        out.notes.push(not_compared(&label, &error));
                        out.is_new = true;
                    }
                    Err(error) if ["syntax", "link"].contains(&error.kind) && age > 0 => {
                        out.notes.push(not_compared(&label, &error));
                    }
                    Err(error) if ["syntax", "link"].contains(&error.kind) && arg.path.is_none() => {
                        out.inputs.push(Err(error.help(
                            "the old version has errors, so compare with an earlier one: `--against git:REF`; or skip this check once to merge the fix",
                        )));
                    }
                    version => out.add(version),
                }
            }
            Ok(false) => {
                lacking.push(version_name(&label, None));
                if arg.is_list() {
                    out.skipped.push((label, "does not exist there".to_owned()));
                }
                missing = Some(snapshot);
            }
            Err(error) => {
                lacking.clear();
                out.inputs.push(Err(error));
            }
        }
    }
    if !out.inputs.is_empty() {
        out.notes.extend(lacking_note(&lacking, arg, &path));
    }
    if out.is_new && out.inputs.is_empty() && !out.skipped.is_empty() {
        out.notes.push(format!("all schemas are new: there are none in {}", arg.place()));
    } else if let Some(snapshot) = missing.filter(|_| out.inputs.is_empty()) {
        if arg.path.is_some() {
            return Err(git::missing_path(&snapshot, &path, arg));
        }
        out.is_new = true;
        let tree = if snapshot.on_disk(&path).is_some_and(|path| path.is_dir()) { "tree:" } else { "" };
        let help = format!("if it was moved, name its old path: `--against {tree}{}:OLD-PATH`", arg.name());
        out.notes.push(format!("`{}` is new: it does not exist in {}; {help}", path.display(), arg.place()));
    }
    Ok(out)
}

/// Starts the git commands that the history of a large directory needs, so that they run while the directory is read. Errors
/// are reported when the history is read.
pub fn prepare_history(against: &str, proposed: &str, options: &Options<'_>) {
    let is_large = |files: Rc<str>, directory: &Path| {
        let mut sources =
            files.split('\0').filter(|it| git::is_source(it) && Path::new(it).starts_with(directory));
        sources.nth(MANY_FILES).is_some()
    };
    if Path::new(split_tree(proposed).1).is_dir()
        && let Some(arg) = GitArg::parse(split_tree(against).1)
        && let Ok((repository, path, revision)) = locate(&arg, Some(proposed), options)
        && repository.files(None).is_ok_and(|files| is_large(files, &path))
        && let Ok([only]) = git::find(&repository, &arg, &path, Some(revision), &mut Vec::new()).as_deref()
    {
        only.prepare();
    }
}

/// The path that a proposed schema had in each snapshot.
fn old_paths(
    snapshots: &[Snapshot],
    path: &Path,
    (proposed, revision): (&str, &str),
    options: &Options<'_>,
) -> Result<Vec<PathBuf>, InputError> {
    let mut paths = git::follow_renames(snapshots, path, revision)?;
    for (old, old_path) in
        snapshots.iter().zip(&mut paths).filter(|(old, _)| is_avro(path) && !old.exists(path))
    {
        if let Some(found) = avro_changes::old_path(path, old, &tree_of(proposed, &old.repository)?, options)
        {
            *old_path = found;
        }
    }
    Ok(paths)
}

/// Errors in an old commit cannot be fixed, so they only get a note.
fn not_compared(label: &str, error: &InputError) -> String {
    format!("not compared with `{label}`, which has errors: {}", error.message)
}

/// A note about versions in a row that lack a path.
fn lacking_note(versions: &[String], arg: &GitArg<'_>, path: &Path) -> Option<String> {
    let (first, newer) = versions.split_first()?;
    let what = if arg.is_pattern() { "tag" } else { "commit" };
    let who = match newer.len() {
        0 => format!("{first} does"),
        1 => format!("{first} and 1 newer {what} do"),
        count => format!("{first} and {count} newer {what}s do"),
    };
    let help = if arg.path.is_some() { "; if it was moved, leave out the path" } else { "" };
    Some(format!("{who} not contain `{}`{help}", path.display()))
}

/// The repository, the path in it, and the revision of the proposed schema.
fn locate<'p>(
    arg: &GitArg<'_>,
    proposed: Option<&'p str>,
    options: &Options<'_>,
) -> Result<(Rc<Repository>, PathBuf, &'p str), InputError> {
    let proposed = proposed.map(|proposed| split_tree(proposed).1);
    let proposed_arg = proposed.and_then(GitArg::parse);
    let (repository, path) = match (arg.path.or(proposed_arg.as_ref().and_then(|arg| arg.path)), proposed) {
        (Some(path), _) => git::locate(path, arg, &options.repositories)?,
        (None, Some(file)) if file != "-" && proposed_arg.is_none() => {
            git::locate_on_disk(file, arg, &options.repositories)?
        }
        _ => return Err(arg.missing_path()),
    };
    Ok((repository, path, proposed_arg.map_or("", |proposed| proposed.revision)))
}

/// The arguments that check a directory against its versions in git: the directory for its `.proto` files, and each Avro schema in it
/// that changed. `None` if there are no Avro schemas.
///
/// # Errors
///
/// If git cannot compare the versions.
pub fn with_changed_avro(
    directory: &str,
    against: &[String],
    staged: bool,
    notes: &mut Vec<String>,
    options: &Options<'_>,
) -> Result<Option<Vec<String>>, InputError> {
    let in_git = GitArg::parse(split_tree(directory).1);
    let arg = GitArg { text: directory, revision: in_git.as_ref().map_or("", |it| it.revision), path: None };
    // These errors are reported when the directory is read.
    let Ok((repository, path, revision)) = locate(&arg, Some(directory), options) else { return Ok(None) };
    let tree = tree_of(if staged { "git:" } else { directory }, &repository);
    let Some(tree) = tree.ok().filter(|_| !is_avro(&path)) else { return Ok(None) };
    let has = |snapshot: Option<&Snapshot>, is_it: fn(&str) -> bool| {
        repository.files(snapshot).is_ok_and(|files| {
            files.split('\0').any(|file| is_it(file) && Path::new(file).starts_with(&path))
        })
    };
    if !has(tree.snapshot(), |file| is_avro(file)) {
        return Ok(None);
    }
    let (mut found, mut has_sources) = (AvroChanges::default(), has(tree.snapshot(), git::is_source));
    for arg in against.iter().filter_map(|arg| GitArg::parse(split_tree(arg).1)) {
        for old in git::find(&repository, &arg, &path, Some(revision), &mut Vec::new())? {
            has_sources = has_sources || has(Some(&old), git::is_source);
            found.add(&path, &old, &tree, options)?;
        }
    }
    notes.extend(
        found
            .deleted
            .iter()
            .map(|file| format!("the Avro schema `{}` was deleted, so it is not compared", file.display())),
    );
    let changed = found.changed.iter().map(|file| match (&in_git, &repository.top) {
        (None, Some(top)) => {
            let path = relative_to_here(&top.join(file)).display().to_string();
            // A file may have a name such as `git:main:a.avsc`.
            if path.starts_with("git:") || path.starts_with("tree:") { format!("./{path}") } else { path }
        }
        _ => format!("{}:{}", arg.name(), file.display()),
    });
    Ok(Some(has_sources.then(|| directory.to_owned()).into_iter().chain(changed).collect()))
}

/// A note if a source may have been moved into a directory, whose old version lacks it.
fn moved_into(directory: &Path, old: &Snapshot, proposed: &str) -> Option<String> {
    if directory.as_os_str().is_empty() || !old.is_dir(directory) {
        return None;
    }
    let tree = tree_of(proposed, &old.repository).ok()?;
    let (differing, all) =
        (old.differing(tree.snapshot()).ok()?, old.repository.files(tree.snapshot()).ok()?);
    let [differing, mut all] =
        [&differing, &all].map(|files| files.split('\0').filter(|file| git::is_source(file)).map(Path::new));
    let exists = |file: &Path| match tree.snapshot() {
        Some(snapshot) => snapshot.exists(file),
        None => old.on_disk(file).is_some_and(|file| file.exists()),
    };
    let deleted = differing.filter(|file| !file.starts_with(directory) && !exists(file));
    let deleted: HashMap<_, _> = deleted.map(|file| (file.file_name(), file)).collect();
    let added = all.find(|file| {
        deleted.contains_key(&file.file_name()) && file.starts_with(directory) && !old.exists(file)
    })?;
    let (added, deleted) = (added.display(), deleted[&added.file_name()].display());
    Some(format!(
        "`{added}` is new, and `{deleted}` was deleted: to compare moved files, check a directory that contains both"
    ))
}

/// The files that a proposed schema is read from.
fn tree_of(proposed: &str, repository: &Rc<Repository>) -> Result<FileTree, InputError> {
    let Some(arg) = GitArg::parse(split_tree(proposed).1) else { return Ok(FileTree::Disk) };
    let snapshot = git::find(repository, &arg, Path::new(""), None, &mut Vec::new())?.pop();
    Ok(snapshot.map_or(FileTree::Disk, |snapshot| FileTree::Git(Rc::new(snapshot))))
}

/// The old and the new path of a source that was moved away from the path of a proposed schema since `git:REF`.
///
/// # Errors
///
/// If git cannot compare the commits.
pub fn moved_source(
    proposed: &str,
    against: &str,
    options: &Options<'_>,
) -> Result<Option<[String; 2]>, InputError> {
    let Some(arg) = GitArg::parse(split_tree(against).1) else { return Ok(None) };
    let (repository, path, revision) = locate(&arg, Some(proposed), options)?;
    let snapshots = git::find(&repository, &arg, &path, Some(revision), &mut Vec::new())?;
    snapshots.last().map_or(Ok(None), |last| git::find_moved_source(last, &path, revision))
}

fn load_version(
    reader: &Reader<'_, '_>,
    path: &Path,
    is_tree: bool,
    arg: &GitArg<'_>,
) -> Result<Loaded, InputError> {
    if is_tree || reader.file_tree.is_dir(path) { reader.tree(path, arg.text) } else { reader.file(path) }
}
