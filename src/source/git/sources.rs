//! Lists the sources that git knows. Each list is made once, however many inputs need it.

use std::collections::HashSet;
use std::env;
use std::path::Path;
use std::rc::Rc;

use super::super::InputError;
use super::super::file_index::FileIndex;
use super::super::paths::{is_in_git_directory, path_below, relative_to_here};
use super::repository::{Repositories, Repository, missing_object};
use super::snapshot::Snapshot;
use crate::parallel;

/// The sources below a directory, as paths from there: those that git tracks, and new ones that it does not ignore. `None` if git
/// cannot list them.
pub fn repository_sources(directory: &Path, repositories: &Repositories) -> Option<Vec<String>> {
    let repository = Repository::open(directory, "git", repositories).ok()?;
    let below = path_below(repository.top.as_ref()?, directory)?;
    let index = repository.sources("", || read_work_tree(&repository))?;
    let files = index.below(below.to_str()?).unwrap_or_default();
    Some(files.into_iter().map(|(name, _)| name).collect())
}

/// Whether pre-commit runs the program.
pub fn is_hook() -> bool {
    env::var_os("PRE_COMMIT").is_some()
}

impl Repository {
    /// The paths of all files in a snapshot, or else in the work tree, separated by NUL.
    pub(in super::super) fn files(&self, snapshot: Option<&Snapshot>) -> Result<Rc<str>, InputError> {
        self.try_output(&files_command(snapshot))?.ok_or_else(|| missing_object("git"))
    }
}

pub(super) fn files_command(snapshot: Option<&Snapshot>) -> Vec<&str> {
    match snapshot.map(Snapshot::tree) {
        Some(Some(tree)) => vec!["ls-tree", "-r", "-z", "--name-only", "--full-tree", tree],
        // New files do not belong to the commit that a hook checks.
        None if !is_hook() => vec!["ls-files", "-z", "--cached", "--others", "--exclude-standard"],
        _ => vec!["ls-files", "-z", "--cached"],
    }
}

/// A new source that git does not track. `is_wanted` takes its path from the top of the repository, and from the working
/// directory.
pub fn untracked_source(is_wanted: impl Fn(&Path, &str) -> bool) -> Option<String> {
    let repository = Repository::open(Path::new("."), "git", &Repositories::default()).ok()?;
    let files = repository.try_output(&["ls-files", "-z", "--others", "--exclude-standard"]).ok()??;
    let top = repository.top.as_ref()?;
    files.split('\0').filter(|path| is_source(path)).find_map(|path| {
        let shown = relative_to_here(&top.join(path)).display().to_string();
        is_wanted(Path::new(path), &shown).then_some(shown)
    })
}

/// The sources in the work tree with this top. `None` if git cannot list them.
pub(in super::super) fn work_tree_sources(top: &Path, repositories: &Repositories) -> Option<Rc<FileIndex>> {
    let repository = Repository::open(top, "git", repositories).ok()?;
    let is_top = path_below(repository.top.as_ref()?, top)?.as_os_str().is_empty();
    is_top.then(|| repository.sources("", || read_work_tree(&repository)))?
}

fn read_work_tree(repository: &Repository) -> Option<FileIndex> {
    let top = repository.top.as_ref()?;
    let listed = repository.files(None).ok()?;
    let (mut files, mut links, mut unreadable) = (Vec::new(), Vec::new(), Vec::new());
    let paths = listed.split('\0').filter(|path| is_source(path)).collect();
    let mut left_out = repository.left_out();
    let with_type = |path| (path, top.join(path).symlink_metadata().map(|found| found.file_type()));
    for (path, file_type) in parallel::map::<&str, _>(paths, 1_000, with_type) {
        if file_type.is_ok() {
            left_out.remove(path);
        }
        match file_type {
            Ok(found) if found.is_file() => files.push(path.to_owned()),
            Ok(found) if found.is_symlink() => {
                let real = top.join(path).canonicalize().ok().filter(|real| real.is_file());
                let inside = real.as_deref().and_then(|real| real.strip_prefix(top).ok());
                let inside = inside.filter(|inside| !is_in_git_directory(inside)).and_then(Path::to_str);
                links.push((path.to_owned(), inside.map(str::to_owned)));
            }
            Err(_) if left_out.contains(path) => files.push(path.to_owned()),
            Err(_) if path.contains(char::REPLACEMENT_CHARACTER) => unreadable.push(path.to_owned()),
            // Deleted files are still in the index.
            _ => {}
        }
    }
    // Reading a file whose name is not UTF-8 leads to an error, so that it is not left out silently.
    if !unreadable.is_empty() {
        let deleted = repository.output(&["ls-files", "-z", "--deleted"]).ok()?;
        let deleted: HashSet<&str> = deleted.split('\0').collect();
        files.extend(unreadable.into_iter().filter(|path| !deleted.contains(&**path)));
    }
    let mut index = FileIndex::new(files, links);
    index.left_out = left_out;
    Some(index)
}

impl Snapshot {
    /// All sources. `None` if git cannot list them.
    pub(in super::super) fn sources(&self) -> Option<Rc<FileIndex>> {
        self.repository.sources(self.tree().unwrap_or(":"), || self.read_sources())
    }

    /// Whether a directory exists on disk, but git knows no file in it, as with downloaded dependencies.
    pub(in super::super) fn is_ignored(&self, directory: &Path) -> bool {
        let lacks_it = |files: Rc<str>| !files.split('\0').any(|file| Path::new(file).starts_with(directory));
        !self.exists(directory)
            && self.on_disk(directory).is_some_and(|path| path.is_dir())
            && self.repository.files(None).is_ok_and(lacks_it)
    }

    fn read_sources(&self) -> Option<FileIndex> {
        let output = self.repository.try_output(&self.list_command()).ok()??;
        let (mut files, mut links) = (Vec::new(), Vec::new());
        // `MODE … TAB PATH` for each file.
        for (mode, path) in output.split('\0').filter_map(|file| file.split_once('\t')) {
            if !is_source(path) {
                continue;
            }
            if mode.starts_with("100") {
                files.push(path.to_owned());
            } else if mode.starts_with("120") {
                let real = self.real(Path::new(path)).filter(|real| !self.is_dir(real));
                links.push((path.to_owned(), real.and_then(|real| Some(real.to_str()?.to_owned()))));
            }
        }
        Some(FileIndex::new(files, links))
    }
}

pub(in super::super) fn is_source(path: &str) -> bool {
    Path::new(path).extension().is_some_and(|extension| extension.eq_ignore_ascii_case("proto"))
}

pub(in super::super) fn is_avro(path: impl AsRef<Path>) -> bool {
    path.as_ref().extension().is_some_and(|extension| extension.eq_ignore_ascii_case("avsc"))
}
