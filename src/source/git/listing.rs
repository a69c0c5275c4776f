//! Lists all files of a snapshot or of the work tree. Git does that faster than a walk, and leaves out ignored files.

use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::sync::Arc;

use foldhash::HashSet;

use super::objects::INDEX;
use super::repository::{LIST_INDEX, Repository};
use super::snapshot::Snapshot;
use crate::model::Result;
use crate::parallel;
use crate::source::cache::cached;
use crate::source::disk;
use crate::source::file_index::FileIndex;
use crate::source::paths::{is_in_git_directory, is_schema};

/// Paths from the top of a repository, as git prints them.
pub struct Listing {
    /// Separated by NUL.
    text: Arc<str>,
    /// What is between the facts about a file and its path: `MODE … TAB`, or for the work tree a letter and a space.
    separator: char,
}

impl Listing {
    pub fn paths(&self) -> impl Iterator<Item = &str> {
        self.entries().map(|(_, path)| path)
    }

    /// The paths at or below a path.
    pub fn below<'l>(&'l self, above: &'l Path) -> impl Iterator<Item = &'l str> {
        // Comparing the text first is much faster. With other separators, that can only be done for the first part.
        let first = above
            .iter()
            .next()
            .and_then(|first| first.to_str())
            .unwrap_or_default();
        self.paths()
            .filter(move |path| path.starts_with(first) && Path::new(path).starts_with(above))
    }

    /// The files of the work tree that `git diff` does not look at: those that are new, or marked with `--assume-unchanged` or
    /// `--skip-worktree`.
    pub(super) fn unwatched(&self) -> impl Iterator<Item = &str> {
        self.entries()
            .filter(|(letter, _)| *letter != "H")
            .map(|(_, path)| path)
    }

    fn entries(&self) -> impl Iterator<Item = (&str, &str)> {
        self.text
            .split_terminator('\0')
            .filter_map(|line| line.split_once(self.separator))
    }
}

impl Repository {
    /// All files in a snapshot, or else in the work tree.
    pub fn files(&self, snapshot: Option<&Snapshot>) -> Result<Listing> {
        let separator = if snapshot.is_some() { '\t' } else { ' ' };
        Ok(Listing {
            text: self.output(&self.files_command(snapshot))?,
            separator,
        })
    }

    /// Starts listing the files of the work tree.
    pub fn prefetch(&self) {
        self.start(&self.files_command(None));
    }

    pub(super) fn files_command<'s>(&self, snapshot: Option<&'s Snapshot>) -> Vec<&'s str> {
        match snapshot.map(Snapshot::tree) {
            Some(Some(tree)) => vec!["ls-tree", "-r", "-z", "--full-tree", tree],
            Some(None) => LIST_INDEX.to_vec(),
            // New files do not belong to the commit that a hook checks.
            None if self.environment.is_hook() => vec!["ls-files", "-z", "-v", "--cached"],
            None => vec![
                "ls-files",
                "-z",
                "-v",
                "--cached",
                "--others",
                "--exclude-standard",
            ],
        }
    }

    /// The files that a sparse checkout leaves out.
    pub fn left_out_files(&self) -> Result<HashSet<String>> {
        if !disk::exists(&self.git_dir.join("info/sparse-checkout"))? {
            return Ok(HashSet::default());
        }
        let files = self.files(None)?;
        Ok(files
            .entries()
            .filter(|(letter, _)| *letter == "S")
            .map(|(_, path)| path.to_owned())
            .collect())
    }

    /// The `.proto` and `.avsc` files in the work tree: those that git tracks, and new ones that it does not ignore.
    pub fn sources(&self) -> Result<Rc<FileIndex>> {
        cached(&self.sources, "", || self.read_sources().map(Rc::new))
    }

    fn read_sources(&self) -> Result<FileIndex> {
        let top = self.directory();
        let (listed, mut left_out) = (self.files(None)?, self.left_out_files()?);
        let (mut files, mut links, mut not_utf8) = (Vec::new(), Vec::new(), Vec::new());
        let paths: Vec<&str> = listed.paths().filter(|path| is_schema(path)).collect();
        let with_type = |path| (path, disk::file_type(&top.join(path)).map_err(Box::new));
        for (path, file_type) in parallel::map(paths, 1_000, with_type) {
            let file_type = file_type.map_err(|error| *error)?;
            if file_type.is_some() {
                left_out.remove(path);
            }
            match file_type {
                Some(found) if found.is_file() => files.push(path.to_owned()),
                Some(found) if found.is_symlink() => {
                    links.push((path.to_owned(), link_target(top, path)?))
                }
                None if left_out.contains(path) => files.push(path.to_owned()),
                None if path.contains(char::REPLACEMENT_CHARACTER) => {
                    not_utf8.push(path.to_owned())
                }
                // Deleted files are still in the index.
                _ => {}
            }
        }
        // Reading a file whose name is not UTF-8 leads to an error, so that it is not left out silently.
        if !not_utf8.is_empty() {
            let deleted = self.output(&["ls-files", "-z", "--deleted"])?;
            let deleted: HashSet<&str> = deleted.split('\0').collect();
            files.extend(
                not_utf8
                    .into_iter()
                    .filter(|path| !deleted.contains(&**path)),
            );
        }
        Ok(FileIndex::new(files, links, left_out))
    }
}

/// The file that a link in the work tree leads to, unless it is outside.
fn link_target(top: &Path, link: &str) -> Result<Option<String>> {
    let real = disk::real(&top.join(link))?.filter(|real| real.is_file());
    let inside = real.as_deref().and_then(|real| real.strip_prefix(top).ok());
    Ok(inside
        .filter(|inside| !is_in_git_directory(inside))
        .and_then(Path::to_str)
        .map(str::to_owned))
}

impl Snapshot {
    /// All `.proto` and `.avsc` files.
    pub fn sources(&self) -> Result<Rc<FileIndex>> {
        cached(
            &self.repository.sources,
            self.tree().unwrap_or(INDEX),
            || {
                let (mut files, mut links) = (Vec::new(), Vec::new());
                let listed = self.repository.files(Some(self))?;
                for (mode, path) in listed.entries().filter(|(_, path)| is_schema(path)) {
                    if mode.starts_with("100") {
                        files.push(path.to_owned());
                    } else if mode.starts_with("120") {
                        let real = self.real_file(Path::new(path))?;
                        links.push((
                            path.to_owned(),
                            real.and_then(|real| Some(real.to_str()?.to_owned())),
                        ));
                    }
                }
                Ok(Rc::new(FileIndex::new(files, links, HashSet::default())))
            },
        )
    }

    /// The path in the repository for a directory on disk. `None` if only the disk has its files: if it is outside, in a submodule,
    /// or ignored, as downloaded dependencies are.
    pub fn tracked_directory(&self, on_disk: &Path) -> Result<Option<PathBuf>> {
        let Some(path) = self.repository.path_from_top(on_disk) else {
            return Ok(None);
        };
        let is_ignored = !self.exists(&path)?
            && disk::is_dir(on_disk)?
            && self.repository.files(None)?.below(&path).next().is_none();
        Ok((!is_ignored && self.submodule(&path)?.is_none()).then_some(path))
    }
}
