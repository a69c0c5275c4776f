//! Lists the files in a snapshot or the working tree. Using git is faster than a directory walk and
//! skips ignored files.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use foldhash::HashSet;

use super::repository::{LIST_INDEX, Repository};
use super::snapshot::Snapshot;
use crate::model::{Result, with_slashes};
use crate::parallel;
use crate::vfs::disk;
use crate::vfs::file_index::{FileIndex, IndexedSymlink};
use crate::vfs::paths::is_in_git_directory;

/// The `git ls-files -v` status of an ordinary tracked file.
const TRACKED: &str = "H";

const UNTRACKED: &str = "?";

/// The `git ls-files -v` status of a file omitted by a sparse checkout.
const SKIP_WORKTREE: &str = "S";

/// The mode prefix of regular files: `100644`, or `100755` if executable.
const FILE_MODE_PREFIX: &str = "100";

const SYMLINK_MODE_PREFIX: &str = "120";

const READ_SYMLINK_SETTING: &[&str] = &["config", "--type=bool", "core.symlinks"];

/// The minimum number of files for looking up file types in parallel.
const MIN_PARALLEL_FILES: usize = 1_000;

/// A file listing from git, with paths relative to the repository root.
///
/// Records look like this:
///
/// ```text
/// commit:        100644 blob 8ab686e…<TAB>shop/order.proto
/// index:         100644 8ab686e… 0<TAB>shop/order.proto
/// working tree:  H shop/order.proto
/// ```
pub struct Listing {
    /// NUL-terminated records.
    text: Arc<str>,
    /// Separates a record's details from its path.
    separator: char,
}

/// One record of a [`Listing`].
struct ListedFile<'l> {
    /// The text before the path. It starts with the file mode in a snapshot, and is a status letter
    /// in the working tree.
    details: &'l str,
    path: &'l str,
}

impl Listing {
    pub fn paths(&self) -> impl Iterator<Item = &str> {
        self.files().map(|file| file.path)
    }

    /// The paths at or below `ancestor`.
    pub fn below<'l>(&'l self, ancestor: &'l Path) -> impl Iterator<Item = &'l str> {
        // Prefilter with a string comparison, which is much faster than comparing paths. Only use
        // the first component, since `ancestor` may have separators other than `/`.
        let first_part = ancestor.iter().next().and_then(|part| part.to_str());
        let first_part = first_part.unwrap_or_default();

        self.paths()
            .filter(move |path| path.starts_with(first_part))
            .filter(move |path| Path::new(path).starts_with(ancestor))
    }

    /// Returns the untracked files of a working tree.
    pub fn untracked(&self) -> impl Iterator<Item = &str> {
        self.files()
            .filter(|file| file.details == UNTRACKED)
            .map(|file| file.path)
    }

    /// Returns the tracked files that `git diff` skips because they are marked `--assume-unchanged`
    /// or `--skip-worktree`, or have conflicts.
    pub fn hidden_from_diff(&self) -> impl Iterator<Item = &str> {
        self.files()
            .filter(|file| ![TRACKED, UNTRACKED].contains(&file.details))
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
    /// Lists the files in the working tree, excluding ignored files.
    pub fn work_tree_files(&self) -> Result<Listing> {
        Ok(Listing {
            text: self.output(&self.work_tree_listing_args())?,
            separator: ' ',
        })
    }

    /// Starts [`Self::work_tree_files`] in the background.
    pub(super) fn prefetch_work_tree_files(&self) {
        self.start_in_background(&self.work_tree_listing_args());
        self.start_in_background(READ_SYMLINK_SETTING);
    }

    /// Whether git checks out symlinks as symlinks, rather than as text files.
    pub fn supports_symlinks(&self) -> Result<bool> {
        Ok(self.query(READ_SYMLINK_SETTING)?.as_deref() != Some("false"))
    }

    fn work_tree_listing_args(&self) -> Vec<&'static str> {
        // `-v` prefixes each path with a status letter.
        let mut args = vec!["ls-files", "-z", "-v", "--cached"];
        // Hooks skip untracked files, which won't be committed.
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

    /// Returns the files omitted by a sparse checkout.
    pub fn left_out_files(&self) -> Result<&BTreeSet<PathBuf>> {
        if let Some(known) = self.left_out.get() {
            return Ok(known);
        }

        let mut left_out = BTreeSet::new();
        if disk::exists(&self.git_dir.join("info/sparse-checkout"))? {
            let listing = self.work_tree_files()?;
            let skipped = listing.files().filter(|file| file.details == SKIP_WORKTREE);
            left_out = skipped.map(|file| file.path.into()).collect();
        }
        Ok(self.left_out.get_or_init(|| left_out))
    }

    /// Indexes the schema files in the working tree. Git provides the paths, while existence and
    /// file types come from the disk.
    pub fn index_files(self: &Arc<Self>) -> Result<FileIndex> {
        let top = self.directory();
        let listing = self.work_tree_files()?;
        let left_out = self.left_out_files()?;

        // Without `core.symlinks`, only the index knows which files are symlinks.
        let text_symlinks = if self.supports_symlinks()? {
            None
        } else {
            Some(Snapshot::of_index(self)?.index_files()?)
        };

        let paths: Vec<&str> = listing
            .paths()
            .filter(|path| self.file_types.is_schema(path.as_ref()))
            .collect();
        let file_types = parallel::map(paths, MIN_PARALLEL_FILES, |path| {
            (path, disk::file_type(&top.join(path)).map_err(Box::new))
        });

        let mut files = Vec::new();
        let mut symlinks = Vec::new();
        let mut not_utf8 = Vec::new();
        for (path, file_type) in file_types {
            let is_text_symlink = text_symlinks
                .as_ref()
                .is_some_and(|index| index.symlink(path).is_some());
            match file_type.map_err(|boxed| *boxed)? {
                Some(file_type) => {
                    if is_text_symlink && let Some(symlink) = self.text_symlink(path)? {
                        symlinks.push(symlink);
                    } else if file_type.is_file() {
                        files.push(path.to_owned());
                    } else if file_type.is_symlink() {
                        symlinks.push(IndexedSymlink {
                            path: path.to_owned(),
                            target: symlink_target(top, path)?,
                        });
                    }
                }
                // Omitted by a sparse checkout, but readable from the index.
                None if left_out.contains(Path::new(path)) => files.push(path.to_owned()),
                // Lossy decoding mangled a non-UTF-8 name, so the file may still exist.
                None if path.contains(char::REPLACEMENT_CHARACTER) => not_utf8.push(path),
                // The file was deleted, but is still in the index.
                None => {}
            }
        }

        // Keep non-UTF-8 names. Failing when they are read is better than silently skipping them.
        files.extend(self.without_deleted(&not_utf8)?);
        Ok(FileIndex::new(files, symlinks))
    }

    /// Resolves a symlink that was checked out as text. Returns `None` if an unstaged edit broke it,
    /// so that the text is read as a schema rather than skipped.
    fn text_symlink(self: &Arc<Self>, path: &str) -> Result<Option<IndexedSymlink>> {
        let index = Snapshot::of_index(self)?;
        let target = match index.real_path_in_work_tree(path.as_ref())? {
            Some(target) => index.real_file(&target)?,
            None if index.exists(path.as_ref())? => return Ok(None),
            None => None,
        };
        Ok(Some(IndexedSymlink {
            path: path.to_owned(),
            target: target.as_deref().map(with_slashes),
        }))
    }

    /// Filters out paths that git reports as deleted from the working tree.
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

/// Resolves a working tree symlink to a path relative to `top`.
///
/// Returns `None` unless the target is a file inside the working tree.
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

    // The config in `.git` may contain passwords, which an error could quote.
    if is_in_git_directory(target) {
        return Ok(None);
    }
    Ok(Some(with_slashes(target)))
}

impl Snapshot {
    pub fn all_files(&self) -> Result<Listing> {
        Ok(Listing {
            text: self.repository.output(&self.listing_args())?,
            separator: '\t',
        })
    }

    /// Starts listing this snapshot and `new` (the working tree if `None`) in the background, since a
    /// comparison needs both.
    pub fn prefetch(&self, new: Option<&Self>) {
        self.repository.start_in_background(&self.listing_args());
        match new {
            Some(new) => self.repository.start_in_background(&new.listing_args()),
            None => self.repository.prefetch_work_tree_files(),
        }
    }

    /// Whether a file is outside the sparse checkout of a partial clone, and is identical in this
    /// snapshot and the index.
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

    /// Indexes the schema files and symlinks in this snapshot.
    pub fn index_files(&self) -> Result<FileIndex> {
        let listing = self.all_files()?;

        let mut files = Vec::new();
        let mut symlinks = Vec::new();
        for file in listing
            .files()
            .filter(|file| self.repository.file_types.is_schema(file.path.as_ref()))
        {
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
        Ok(FileIndex::new(files, symlinks))
    }

    /// Converts an on-disk directory to a repository-relative path.
    ///
    /// Returns `None` if the directory is outside the working tree, in a submodule, or ignored
    /// (such as downloaded dependencies).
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
