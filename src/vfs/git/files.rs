//! Lists the files in a snapshot or the working tree. Using git is faster than a directory walk and
//! skips ignored files.

use std::cell::LazyCell;
use std::collections::hash_map::Entry;
use std::fs::FileType;
use std::iter::zip;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use foldhash::{HashMap, HashSet};

use super::listing::{FILE_MODE_PREFIX, ListedFile, Listing, UNTRACKED};
use super::repository::{LIST_INDEX, Repository};
use super::snapshot::{Snapshot, SymlinkSource};
use super::trees::ListedFiles;
use crate::model::{Result, with_slashes};
use crate::parallel;
use crate::vfs::cache::cached;
use crate::vfs::file_index::{FileIndex, IndexedSymlink, directories};
use crate::vfs::paths::is_in_git_directory;
use crate::vfs::{disk, linked_files};

const READ_SYMLINK_SETTING: &[&str] = &["config", "--type=bool", "core.symlinks"];

/// The minimum number of files for looking up file types in parallel.
const MIN_PARALLEL_FILES: usize = 1_000;

impl Repository {
    /// Lists the tracked files, even those that are missing on disk, and the untracked files that are
    /// not ignored. Under the pre-commit framework, no untracked files are listed.
    pub fn work_tree_files(&self) -> Result<Listing> {
        self.listing(&self.work_tree_listing_args())
    }

    /// Runs a `git ls-files`.
    fn listing(&self, args: &[&str]) -> Result<Listing> {
        cached(&self.listings, &args.join("\0"), || {
            self.output(args).map(Listing::new)
        })
    }

    /// Starts [`Self::work_tree_files`] in the background.
    pub fn prefetch_work_tree_files(&self) {
        self.start_in_background(&self.work_tree_listing_args());
    }

    /// Whether git checks out symlinks as symlinks, rather than as text files.
    pub fn supports_symlinks(&self) -> Result<bool> {
        Ok(self.query(READ_SYMLINK_SETTING)?.as_deref() != Some("false"))
    }

    fn work_tree_listing_args(&self) -> Vec<&'static str> {
        // `-v` prefixes each record with a status letter.
        let mut args = vec!["ls-files", "-z", "-v", "--stage"];
        // The pre-commit framework stashes unstaged edits so that the working tree shows the next commit,
        // but it leaves untracked files in place. Skip them, because they won't be committed.
        if !self.environment.is_pre_commit() {
            args.extend(["--others", "--exclude-standard"]);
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
        self.listing(&args)
    }

    /// Whether `directory` is ignored as far as schemas are concerned: git lists no schema in it, and
    /// would ignore a new one. An example is a `third_party/` in `.gitignore` that a build step fills.
    /// The directory need not exist.
    pub fn ignores_schemas_in(&self, directory: &Path) -> Result<bool> {
        let files = self.work_tree_files()?;
        // A listed path above the directory is a symlink or a submodule.
        let provides_schemas = |file: &Path| {
            directory.starts_with(file)
                || (file.starts_with(directory) && self.file_types.is_schema(file))
        };
        if files.paths().map(Path::new).any(provides_schemas) {
            return Ok(false);
        }

        // Ask git about a made-up schema in the directory. `check-ignore` rejects a path that leads
        // through a symlink, so in that case ask about the outermost symlink instead.
        let sample = directory.join(format!("schema{}", self.file_types.schema_suffixes[0]));
        let symlinks = directory
            .ancestors()
            .filter(|path| self.directory().join(path).is_symlink());
        let path = format!("./{}", with_slashes(symlinks.last().unwrap_or(&sample)));
        let args = [
            "--no-literal-pathspecs",
            "check-ignore",
            "--no-index",
            "--",
            &path,
        ];
        Ok(self.query(&args)?.is_some())
    }

    /// Returns the paths in the index.
    pub fn tracked_paths(&self) -> Result<HashSet<String>> {
        let listing = self.listing(LIST_INDEX)?;
        Ok(listing.paths().map(str::to_owned).collect())
    }

    /// Whether the working tree has patterns for a sparse checkout, which omits the files that git lists as skipped.
    pub fn is_sparse(&self) -> Result<bool> {
        let patterns = || disk::exists(&self.git_dir.join("info/sparse-checkout"));
        self.is_sparse.get_or_init(patterns).clone()
    }

    /// Returns the files whose state `git diff` does not know, each with whether it is on disk. A file that a sparse
    /// checkout omits is left out, because it is not deleted.
    pub fn hidden_from_diff(&self) -> Result<Vec<(PathBuf, bool)>> {
        let listing = self.work_tree_files()?;
        let mut hidden = Vec::new();
        // A sparse checkout lacks most directories, which saves asking for each file in them.
        let mut directories = HashMap::default();
        for file in listing.hidden_from_diff() {
            let directory = file.path.rsplit_once('/').unwrap_or_default().0;
            let lacks_directory = match directories.entry(directory) {
                Entry::Occupied(known) => *known.get(),
                Entry::Vacant(slot) => *slot.insert(self.work_tree_lacks(directory.as_ref())?),
            };
            let is_on_disk = !lacks_directory && !self.work_tree_lacks(file.path.as_ref())?;
            if is_on_disk || !(file.is_skipped() && self.is_sparse()?) {
                hidden.push((file.path.into(), is_on_disk));
            }
        }
        Ok(hidden)
    }

    /// Indexes the schema files in the working tree. Git provides the paths, while existence and
    /// file types come from the disk.
    pub fn index_files(self: &Arc<Self>) -> Result<FileIndex> {
        let top = self.directory();
        let listing = self.work_tree_files()?;

        // If the directory `api` was replaced with a symlink and that change is not staged, the index
        // still lists `api/order.proto`. Skip such entries, because the symlink provides those paths
        // now.
        let directory_symlinks = self.directory_symlinks(&listing)?;
        let replaced: HashSet<&str> = directory_symlinks.iter().map(|link| &*link.path).collect();
        let schemas = listing.select(|file| {
            self.file_types.is_schema(file.path.as_ref())
                && !directories(file.path).any(|directory| replaced.contains(directory))
        });

        let submodules = LazyCell::new(|| listing.submodules().collect());
        let mut files = Vec::new();
        let mut symlinks = Vec::new();
        let mut not_utf8 = Vec::new();
        for (file, file_type) in zip(&schemas, self.types_on_disk(&schemas)?) {
            let path = file.path;
            match file_type {
                Some(file_type) => {
                    if self.is_text_symlink(file)?
                        && let Some(symlink) = self.text_symlink(path)?
                    {
                        symlinks.push(symlink);
                    } else if file_type.is_file() {
                        files.push(path.to_owned());
                    } else if file_type.is_symlink() {
                        symlinks.push(file_symlink(top, path, &submodules)?);
                    }
                }
                // Omitted by a sparse checkout, but readable from the index.
                None if file.is_skipped() && self.is_sparse()? => files.push(path.to_owned()),
                // Lossy decoding mangled a non-UTF-8 name, so the file may still exist.
                None if path.contains(char::REPLACEMENT_CHARACTER) => not_utf8.push(path),
                // The file was deleted, but is still in the index.
                None => {}
            }
        }

        // Keep non-UTF-8 names. Failing when they are read is better than silently skipping them.
        files.extend(self.without_deleted(&not_utf8)?);
        let index = FileIndex::new(files, symlinks);
        linked_files::add_to(index, directory_symlinks, &self.origin())
    }

    /// Resolves the symlinks in the working tree that are not named like a schema, and so may lead to a
    /// directory of schemas.
    fn directory_symlinks(self: &Arc<Self>, listing: &Listing) -> Result<Vec<IndexedSymlink>> {
        // Git lists no mode for untracked files, so any of them can be a symlink.
        let candidates = listing.select(|file| {
            (file.is_tracked_symlink() || file.status == Some(UNTRACKED))
                && !self.file_types.is_schema(file.path.as_ref())
        });
        let is_sparse = self.is_sparse()? && listing.files().any(|file| file.is_skipped());

        let mut symlinks = Vec::new();
        for (file, file_type) in zip(&candidates, self.types_on_disk(&candidates)?) {
            let is_symlink = match file_type {
                Some(file_type) if file_type.is_file() => self.is_text_symlink(file)?,
                Some(file_type) => file_type.is_symlink(),
                None => file.is_skipped(),
            };
            if !is_symlink {
                continue;
            }

            // The operating system cannot follow a symlink that was checked out as a text file, or
            // whose target a sparse checkout omits. Resolve those symlinks through the index.
            let target = if file.is_tracked_symlink() && (is_sparse || !self.supports_symlinks()?) {
                Snapshot::of_index(self)?.directory_target(file.path, SymlinkSource::WorkTree)?
            } else {
                // The target can be anywhere, even in a directory that we have no permission to enter,
                // so treat an error as a broken symlink.
                symlink_target(self.directory(), file.path).unwrap_or_default()
            };
            let path = file.path.to_owned();
            symlinks.push(IndexedSymlink { path, target });
        }
        Ok(symlinks)
    }

    /// Looks up the type of each file on disk, without following symlinks. A missing file has `None`.
    fn types_on_disk(&self, files: &[ListedFile<'_>]) -> Result<Vec<Option<FileType>>> {
        let results = parallel::map(Vec::from_iter(files), MIN_PARALLEL_FILES, |file| {
            disk::file_type(&self.directory().join(file.path)).map_err(Box::new)
        });
        let unboxed = results.into_iter().map(|found| found.map_err(|why| *why));
        unboxed.collect()
    }

    /// Whether `file` is a symlink that git checks out as a text file containing the target. Git does
    /// that if `core.symlinks` is false, which is common on Windows.
    fn is_text_symlink(&self, file: &ListedFile<'_>) -> Result<bool> {
        Ok(file.is_tracked_symlink() && !self.supports_symlinks()?)
    }

    /// Resolves a symlink that was checked out as a text file.
    ///
    /// Returns `None` if the staged symlink is valid but the text on disk leads nowhere, for example
    /// because the user overwrote it with a schema. The file is then read as a schema instead of being
    /// skipped.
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
/// Returns `None` unless the target is inside the working tree.
fn symlink_target(top: &Path, symlink: &str) -> Result<Option<String>> {
    let Some(real_path) = disk::real(&top.join(symlink))? else {
        return Ok(None);
    };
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
        let repository = &self.repository;
        match self.root_tree() {
            Some(tree) => cached(&repository.listings, &**tree, || {
                repository.list_tree(tree, ListedFiles::All)
            }),
            None => repository.listing(LIST_INDEX),
        }
    }

    /// Lists at least the schemas, symlinks and submodules. For a commit, that takes much less time and memory than
    /// [`Self::all_files`].
    pub fn schemas_and_links(&self) -> Result<Listing> {
        let Some(tree) = self.root_tree() else {
            return self.all_files();
        };
        let list = || self.repository.list_tree(tree, ListedFiles::Schemas);
        cached(
            &self.repository.listings,
            &format!("schemas of {tree}"),
            list,
        )
    }

    /// Whether a partial clone is expected to lack the contents of a file: the file is missing from the
    /// working tree, as outside a sparse checkout, and is identical in this snapshot and the index.
    pub fn may_be_unfetched(&self, path: &Path) -> Result<bool> {
        let repository = &self.repository;
        if !repository.is_partial()? || !repository.work_tree_lacks(path)? {
            return Ok(false);
        }
        let id = |snapshot: &Self| -> Result<_> { Ok(snapshot.entry(path)?.map(|entry| entry.id)) };
        Ok(id(&Self::of_index(repository)?)? == id(self)?)
    }

    /// Indexes the schema files and symlinks in this snapshot.
    pub fn index_files(&self) -> Result<FileIndex> {
        let listing = self.schemas_and_links()?;

        let mut files = Vec::new();
        let mut symlinks = Vec::new();
        let mut directory_symlinks = Vec::new();
        for file in listing.files() {
            let path = Path::new(file.path);
            let is_schema = self.repository.file_types.is_schema(path);
            let symlink = |target| IndexedSymlink {
                path: file.path.to_owned(),
                target,
            };

            if is_schema && file.details.starts_with(FILE_MODE_PREFIX) {
                files.push(file.path.to_owned());
            } else if is_schema && file.is_tracked_symlink() {
                symlinks.push(symlink(self.real_file(path)?.as_deref().map(with_slashes)));
            } else if file.is_tracked_symlink() {
                let target = self.directory_target(file.path, SymlinkSource::Objects)?;
                directory_symlinks.push(symlink(target));
            }
        }
        let index = FileIndex::new(files, symlinks);
        linked_files::add_to(index, directory_symlinks, &self.repository.origin())
    }

    /// Resolves a symlink that may lead to a directory.
    ///
    /// A sparse partial clone has not fetched the symlinks outside its checkout. If such a symlink is
    /// unchanged, it counts as broken, so that an unrelated symlink such as `docs/latest` does not fail
    /// the check.
    fn directory_target(&self, symlink: &str, source: SymlinkSource) -> Result<Option<String>> {
        match self.real_path_with(symlink.as_ref(), source) {
            Err(_) if self.may_be_unfetched(symlink.as_ref())? => Ok(None),
            target => Ok(target?.as_deref().map(with_slashes)),
        }
    }

    /// Converts an on-disk directory to a repository-relative path.
    ///
    /// Returns `None` if the directory is outside the working tree or in a submodule. Also returns `None`
    /// if it exists only on disk and git lists no file in it, as with ignored, downloaded dependencies.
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

/// Resolves a working tree symlink that is named like a schema.
///
/// A target inside one of the `submodules` counts as missing. A commit does not contain the files of
/// its submodules, so the symlink is broken in every snapshot. If it resolved on disk, its schema would
/// look newly added in every check.
fn file_symlink(top: &Path, path: &str, submodules: &HashSet<&Path>) -> Result<IndexedSymlink> {
    let is_file_outside_submodules = |target: &String| {
        let mut ancestors = Path::new(target).ancestors();
        top.join(target).is_file() && !ancestors.any(|path| submodules.contains(path))
    };
    Ok(IndexedSymlink {
        path: path.to_owned(),
        target: symlink_target(top, path)?.filter(is_file_outside_submodules),
    })
}
