//! Lists all files of a snapshot or of the work tree. Git does that faster than a walk, and leaves
//! out ignored files.

use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::sync::Arc;

use foldhash::HashSet;

use super::repository::{LIST_INDEX, Repository};
use super::snapshot::Snapshot;
use crate::model::{Result, with_slashes};
use crate::parallel;
use crate::vfs::disk;
use crate::vfs::file_index::{FileIndex, IndexedSymlink};
use crate::vfs::paths::{FileFilter, is_in_git_directory};

/// The letter that `git ls-files -v` prints for an ordinary tracked file.
const TRACKED: &str = "H";

/// The letter that `git ls-files -v` prints for a file that a sparse checkout leaves out.
const SKIP_WORKTREE: &str = "S";

/// How the mode of a regular file starts: `100644`, or `100755` if it is executable.
const FILE_MODE_PREFIX: &str = "100";

/// How the mode of a symlink starts.
const SYMLINK_MODE_PREFIX: &str = "120";

const READ_SYMLINK_SETTING: &[&str] = &["config", "--type=bool", "core.symlinks"];

/// From this number of files on, their types are looked up in parallel.
const MIN_PARALLEL_FILES: usize = 1_000;

/// Paths from the top of a repository, as git prints them.
///
/// The record of a file looks like this:
///
/// ```text
/// in a commit:       100644 blob 8ab686e…<TAB>shop/order.proto
/// in the index:      100644 8ab686e… 0<TAB>shop/order.proto
/// in the work tree:  H shop/order.proto
/// ```
pub struct Listing {
    /// The records, each followed by NUL.
    text: Arc<str>,
    /// What comes between the details of a file and its path.
    separator: char,
}

/// One record of a [`Listing`].
struct ListedFile<'l> {
    /// In a snapshot, this starts with the mode. In the work tree, it is a letter for the status.
    details: &'l str,
    path: &'l str,
}

impl Listing {
    pub fn paths(&self) -> impl Iterator<Item = &str> {
        self.files().map(|file| file.path)
    }

    /// The paths at or below `ancestor`.
    pub fn below<'l>(&'l self, ancestor: &'l Path) -> impl Iterator<Item = &'l str> {
        // Comparing strings is much faster than comparing paths, so it weeds out most paths first.
        // It only covers the first part of `ancestor`, which may have other separators than `/`.
        let first_part = ancestor.iter().next().and_then(|part| part.to_str());
        let first_part = first_part.unwrap_or_default();

        self.paths()
            .filter(move |path| path.starts_with(first_part))
            .filter(move |path| Path::new(path).starts_with(ancestor))
    }

    /// The files of the work tree that `git diff` does not look at: those that are new, or marked
    /// with `--assume-unchanged` or `--skip-worktree`.
    pub(super) fn hidden_from_diff(&self) -> impl Iterator<Item = &str> {
        self.files()
            .filter(|file| file.details != TRACKED)
            .map(|file| file.path)
    }

    fn files(&self) -> impl Iterator<Item = ListedFile<'_>> {
        self.text
            .split_terminator('\0')
            .filter_map(|record| record.split_once(self.separator))
            .map(|(details, path)| ListedFile { details, path })
    }
}

impl Repository {
    /// Lists all files in a snapshot or, for `None`, in the work tree.
    pub fn files(&self, snapshot: Option<&Snapshot>) -> Result<Listing> {
        match snapshot {
            Some(snapshot) => snapshot.all_files(),
            None => self.work_tree_files(),
        }
    }

    /// Lists the files in the work tree, except those that git ignores.
    pub(super) fn work_tree_files(&self) -> Result<Listing> {
        Ok(Listing {
            text: self.output(&self.work_tree_listing_args())?,
            separator: ' ',
        })
    }

    /// Starts the work of [`Self::work_tree_files`] in the background.
    pub(super) fn prefetch_work_tree_files(&self) {
        self.start_in_background(&self.work_tree_listing_args());
        self.start_in_background(READ_SYMLINK_SETTING);
    }

    /// Whether git checks out symlinks as symlinks, rather than as text files.
    pub fn supports_symlinks(&self) -> Result<bool> {
        Ok(self.query(READ_SYMLINK_SETTING)?.as_deref() != Some("false"))
    }

    fn work_tree_listing_args(&self) -> Vec<&'static str> {
        // `-v` puts a letter for its status before each path.
        let mut args = vec!["ls-files", "-z", "-v", "--cached"];
        // A git hook checks what is committed, so it leaves out untracked files.
        if !self.environment.is_hook() {
            args.extend(["--others", "--exclude-standard"]);
            // macOS stores metadata in `._NAME` on file systems without extended attributes.
            args.push("--exclude=._*");
        }
        args
    }

    /// Lists the ignored files at or below a path.
    pub fn ignored_files(&self, path: &Path) -> Result<Listing> {
        let pathspec = format!("./{}", with_slashes(path));
        let args = [
            "ls-files",
            "-z",
            "-v",
            "--others",
            "--ignored",
            "--exclude-standard",
            "--",
            &pathspec,
        ];
        Ok(Listing {
            text: self.output(&args)?,
            separator: ' ',
        })
    }

    /// Returns the paths in the index.
    pub fn tracked_paths(&self) -> Result<HashSet<String>> {
        let listing = Listing {
            text: self.output(LIST_INDEX)?,
            separator: '\t',
        };
        Ok(listing.paths().map(str::to_owned).collect())
    }

    /// Returns the files that a sparse checkout leaves out of the work tree.
    pub fn left_out_files(&self) -> Result<HashSet<String>> {
        if !disk::exists(&self.git_dir.join("info/sparse-checkout"))? {
            return Ok(HashSet::default());
        }

        let listing = self.work_tree_files()?;
        let left_out = listing.files().filter(|file| file.details == SKIP_WORKTREE);
        Ok(left_out.map(|file| file.path.to_owned()).collect())
    }

    /// Builds the index of the schema files in the work tree. Git only provides their paths: the
    /// disk says which of them exist, and which are symlinks.
    pub fn index_files(self: &Rc<Self>, filter: FileFilter) -> Result<FileIndex> {
        let top = self.directory();
        let listing = self.work_tree_files()?;
        let mut left_out = self.left_out_files()?;

        // Without `core.symlinks`, only the index knows which files are symlinks.
        let text_symlinks = if self.supports_symlinks()? {
            None
        } else {
            Some(Snapshot::of_index(self)?.index_files(filter)?)
        };

        let paths: Vec<&str> = listing
            .paths()
            .filter(|path| filter(path.as_ref()))
            .collect();
        let file_types = parallel::map(paths, MIN_PARALLEL_FILES, |path| {
            (path, disk::file_type(&top.join(path)).map_err(Box::new))
        });

        let mut files = Vec::new();
        let mut symlinks = Vec::new();
        let mut not_utf8 = Vec::new();
        for (path, file_type) in file_types {
            match file_type.map_err(|boxed| *boxed)? {
                Some(file_type) => {
                    // A file that is on disk is not left out, even if git has marked it so.
                    left_out.remove(path);
                    if let Some(symlink) =
                        text_symlinks.as_ref().and_then(|index| index.symlink(path))
                    {
                        symlinks.push(symlink.clone());
                    } else if file_type.is_file() {
                        files.push(path.to_owned());
                    } else if file_type.is_symlink() {
                        symlinks.push(IndexedSymlink {
                            path: path.to_owned(),
                            target: symlink_target(top, path)?,
                        });
                    }
                }
                // A sparse checkout has left the file out, but it can be read from the index.
                None if left_out.contains(path) => files.push(path.to_owned()),
                // Decoding git's output has altered a name that is not UTF-8. The file may exist.
                None if path.contains(char::REPLACEMENT_CHARACTER) => not_utf8.push(path),
                // The file was deleted, but is still in the index.
                None => {}
            }
        }

        // Files whose names are not UTF-8 stay in the list. Reading them leads to an error, which
        // is better than leaving them out silently.
        files.extend(self.without_deleted(&not_utf8)?);
        Ok(FileIndex::new(files, symlinks, left_out))
    }

    /// Returns those of `paths` that git does not report as deleted from the work tree.
    fn without_deleted(&self, paths: &[&str]) -> Result<Vec<String>> {
        if paths.is_empty() {
            return Ok(Vec::new());
        }

        let output = self.output(&["ls-files", "-z", "--deleted"])?;
        let deleted: HashSet<&str> = output.split('\0').collect();
        let remaining = paths.iter().copied().filter(|path| !deleted.contains(path));
        Ok(remaining.map(str::to_owned).collect())
    }
}

/// Returns the file that a symlink in the work tree leads to, as a path from `top`.
///
/// Returns `None` if the symlink leads to no file, or to one outside of the work tree.
fn symlink_target(top: &Path, symlink: &str) -> Result<Option<String>> {
    let Some(real_path) = disk::real(&top.join(symlink))? else {
        return Ok(None);
    };
    if !real_path.is_file() {
        return Ok(None);
    }
    let Ok(target) = real_path.strip_prefix(top) else {
        return Ok(None);
    };

    // The settings in `.git` may contain passwords, and an error could show a line of them.
    if is_in_git_directory(target) {
        return Ok(None);
    }
    Ok(Some(with_slashes(target)))
}

impl Snapshot {
    /// Lists all files of this snapshot.
    pub fn all_files(&self) -> Result<Listing> {
        Ok(Listing {
            text: self.repository.output(&self.listing_args())?,
            separator: '\t',
        })
    }

    /// Starts listing the files of this snapshot and of the work tree in the background, because
    /// comparing the two needs both lists.
    pub fn prefetch(&self) {
        self.repository.start_in_background(&self.listing_args());
        self.repository.prefetch_work_tree_files();
    }

    /// Whether a file is left out by a sparse partial clone, and is the same here as in the index.
    pub fn is_outside_sparse_checkout(&self, path: &Path) -> Result<bool> {
        let repository = &self.repository;
        if !repository.is_partial()? || !repository.work_tree_lacks(path)? {
            return Ok(false);
        }
        Ok(Self::of_index(repository)?.object_id(path)? == self.object_id(path)?)
    }

    fn listing_args(&self) -> Vec<&str> {
        match self.tree_id() {
            Some(tree) => vec!["ls-tree", "-r", "-z", "--full-tree", tree],
            None => LIST_INDEX.to_vec(),
        }
    }

    /// Builds the index of the schema files in this snapshot, and of the symlinks that are
    /// named like one.
    pub fn index_files(&self, filter: FileFilter) -> Result<FileIndex> {
        let listing = self.all_files()?;

        let mut files = Vec::new();
        let mut symlinks = Vec::new();
        for file in listing.files().filter(|file| filter(file.path.as_ref())) {
            if file.details.starts_with(FILE_MODE_PREFIX) {
                files.push(file.path.to_owned());
            } else if file.details.starts_with(SYMLINK_MODE_PREFIX) {
                let target = self.real_file(Path::new(file.path))?;

                symlinks.push(IndexedSymlink {
                    path: file.path.to_owned(),
                    target: target.as_deref().map(with_slashes),
                });
            }
        }
        Ok(FileIndex::new(files, symlinks, HashSet::default()))
    }

    /// Converts the path of a directory on disk to its path in the repository.
    ///
    /// Returns `None` if this repository does not track the directory: if it is outside of the work
    /// tree, in a submodule, or ignored, as downloaded dependencies are.
    pub fn tracked_directory(&self, on_disk: &Path) -> Result<Option<PathBuf>> {
        let Some(path) = self.repository.path_from_top(on_disk) else {
            return Ok(None);
        };

        // A directory that is on disk but not in this snapshot is either new or ignored.
        if !self.exists(&path)? && disk::is_dir(on_disk)? {
            let work_tree = self.repository.work_tree_files()?;
            let is_ignored = work_tree.below(&path).next().is_none();
            if is_ignored {
                return Ok(None);
            }
        }
        if self.enclosing_submodule(&path)?.is_some() {
            return Ok(None);
        }
        Ok(Some(path))
    }
}
