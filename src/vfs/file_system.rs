//! The file system, showing each working tree as git would commit it.
//!
//! A checkout can differ from its commit in three ways. A sparse checkout omits files. With
//! `core.symlinks=false`, the default on Windows, a symlink becomes a text file that contains its
//! target. And attributes can rewrite a file. This module undoes all three, and applies the checks of
//! `confinement` to every read. Git only runs if something on disk suggests that it is needed.

use std::collections::BTreeSet;
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::cache::{Cache, cached, memoized};
use super::file_names::Child;
use super::git::{LocatedPath, Repositories, Snapshot};
use super::max_size::MaxSize;
use super::paths::working_directory;
use super::{attributes, disk};
use crate::model::Result;

/// The maximum size of a file that can be a symlink checked out as text.
const MAX_TARGET_BYTES: u64 = 1024;

#[derive(Debug)]
pub(super) struct FileSystem {
    pub(super) repositories: Repositories,
    pub(super) working_directory: PathBuf,
    directories: Cache<PathBuf, Arc<DirectoryFacts>>,
    /// Planning asks about the directory of each subject dozens of times, and each answer takes many system calls.
    /// The keys are strings, because `order.proto/` equals `order.proto` as a path, but does not exist.
    real_paths: Cache<OsString, Option<PathBuf>>,
    stand_ins: Cache<OsString, Option<StandIn>>,
    /// The contents of the pipes that the shell opened. Planning and loading both need them, but a pipe can
    /// only be read once.
    pipes: Cache<PathBuf, Result<Vec<u8>>>,
}

/// What all files in an existing directory have in common.
#[derive(Clone, Debug, Default)]
struct DirectoryFacts {
    /// The path of the directory, with symlinks resolved.
    real: PathBuf,
    is_behind_symlink: bool,
    /// `None` outside a working tree.
    checkout: Option<CheckoutFacts>,
}

#[derive(Clone, Copy, Debug)]
struct CheckoutFacts {
    may_be_sparse: bool,
    may_rewrite_files: bool,
}

/// Where to find the contents of a path that the checkout does not have as git would commit it.
#[derive(Clone, Debug)]
enum StandIn {
    /// The target of a symlink that was checked out as text.
    Target(PathBuf),
    /// The index and a path in it, for an entry that a sparse checkout omits.
    Staged(Snapshot, PathBuf),
}

impl FileSystem {
    pub(super) fn new(repositories: Repositories) -> Self {
        Self {
            repositories,
            working_directory: working_directory().unwrap_or_default(),
            directories: Cache::default(),
            real_paths: Cache::default(),
            stand_ins: Cache::default(),
            pipes: Cache::default(),
        }
    }

    pub(super) fn read(&self, path: &Path, max_size: MaxSize) -> Result<Vec<u8>> {
        let Some(metadata) = disk::symlink_metadata(path)? else {
            self.reject_escaping_symlinks(path)?;
            return self
                .read_stand_in(path, max_size)?
                .map_or_else(|| disk::read(path, max_size), Ok);
        };

        let directory = self.facts_of_parent(path)?;
        if metadata.is_symlink() || directory.is_behind_symlink {
            self.repositories.reject_escaping_symlinks(path)?;
            self.repositories.reject_symlinks_to_secrets(path)?;
        }
        let bytes = if disk::is_from_shell(path) {
            memoized(&self.pipes, path.to_owned(), || disk::read(path, max_size))?
        } else if metadata.is_symlink() {
            disk::read(path, max_size)?
        } else {
            disk::read_with_metadata(path, &metadata, max_size)?
        };
        if may_be_symlink_text(&bytes)
            && let Some(target) = self.read_stand_in(path, max_size)?
        {
            return Ok(target);
        }

        // A symlink's target can be in another directory with other attributes, so always check it.
        if directory
            .checkout
            .is_some_and(|checkout| checkout.may_rewrite_files || metadata.is_symlink())
            && let Some(real) = disk::real(path)?
        {
            return attributes::undo_rewrites(&self.repositories, &real, bytes, max_size);
        }
        Ok(bytes)
    }

    /// Like [`Repositories::reject_escaping_symlinks`], but usually knows already that no parent is a symlink.
    pub(super) fn reject_escaping_symlinks(&self, path: &Path) -> Result<()> {
        // The operating system follows the symlink in `link/`, and does not reach the one in `missing/../link`.
        let plain: PathBuf = path.components().collect();
        if !plain.iter().any(|part| part == "..")
            && let Ok(file_type) = disk::file_type(&plain)
            && !file_type.is_some_and(|found| found.is_symlink())
            && let Ok(directory) = self.facts_of_parent(&plain)
            && !directory.is_behind_symlink
        {
            return Ok(());
        }
        self.repositories.reject_escaping_symlinks(path)
    }

    fn read_stand_in(&self, path: &Path, max_size: MaxSize) -> Result<Option<Vec<u8>>> {
        match self.stand_in(path)? {
            Some(StandIn::Target(target)) => self.read(&target, max_size).map(Some),
            Some(StandIn::Staged(index, path)) => index.read(&path, max_size).map(Some),
            None => Ok(None),
        }
    }

    pub(super) fn list(&self, directory: &Path) -> Result<Vec<Child>> {
        let on_disk = match self.stand_in(directory)? {
            Some(StandIn::Target(target)) => return self.list(&target),
            Some(StandIn::Staged(..)) => return self.omitted_children(directory),
            None if directory.as_os_str().is_empty() => Path::new("."),
            None => directory,
        };

        let facts = self.facts(&self.working_directory.join(on_disk))?;
        if facts.is_behind_symlink {
            self.repositories.reject_escaping_symlinks(on_disk)?;
        }
        let mut children = disk::list(on_disk)?;
        if facts
            .checkout
            .is_some_and(|checkout| checkout.may_be_sparse)
        {
            children.extend(self.omitted_children(on_disk)?);
        }
        Ok(children)
    }

    /// Lists the entries of `directory` that a sparse checkout omits.
    fn omitted_children(&self, directory: &Path) -> Result<Vec<Child>> {
        let Some(LocatedPath { repository, path }) = self.repositories.try_locate(directory)?
        else {
            return Ok(Vec::new());
        };
        if !repository.is_sparse()? {
            return Ok(Vec::new());
        }
        let mut children = BTreeSet::new();
        for file in repository.work_tree_files()?.skipped_below(&path) {
            let mut parts = Path::new(file).iter().skip(path.iter().count());
            let path = directory.join(parts.next().unwrap_or_default());
            children.insert(Child {
                name: Child::name_of(&path),
                path,
                is_dir: parts.next().is_some(),
            });
        }
        Ok(Vec::from_iter(children))
    }

    pub(super) fn is_dir(&self, path: &Path) -> Result<bool> {
        if disk::is_dir(path)? {
            return Ok(true);
        }
        match self.stand_in(path)? {
            Some(StandIn::Target(target)) => self.is_dir(&target),
            Some(StandIn::Staged(index, path)) => index.is_dir(&path),
            None => Ok(false),
        }
    }

    pub(super) fn real_path(&self, path: &Path) -> Result<Option<PathBuf>> {
        cached(&self.real_paths, path.as_os_str(), || self.resolve(path))
    }

    fn resolve(&self, path: &Path) -> Result<Option<PathBuf>> {
        match self.stand_in(path)? {
            Some(StandIn::Target(target)) => return self.real_path(&target),
            Some(StandIn::Staged(index, path)) => {
                return Ok(index
                    .real_path(&path)?
                    .and_then(|real| index.repository.path_on_disk(&real)));
            }
            None => {}
        }

        match (disk::file_type(path)?, path.file_name()) {
            (None, _) => Ok(None),
            (Some(file_type), Some(name)) if file_type.is_file() => {
                Ok(Some(self.facts_of_parent(path)?.real.join(name)))
            }
            _ => disk::real(path),
        }
    }

    /// Returns the replacement for `path`, if a sparse checkout omits it, or if it is or leads through a
    /// symlink that was checked out as text.
    fn stand_in(&self, path: &Path) -> Result<Option<StandIn>> {
        cached(&self.stand_ins, path.as_os_str(), || {
            self.find_stand_in(path)
        })
    }

    fn find_stand_in(&self, path: &Path) -> Result<Option<StandIn>> {
        let path: PathBuf = self.working_directory.join(path).components().collect();
        let nearest = path
            .ancestors()
            .find_map(|ancestor| Some((ancestor, ancestor.symlink_metadata().ok()?)));
        let Some((existing, metadata)) = nearest else {
            return Ok(None);
        };

        if metadata.is_file() {
            let may_be_symlink = metadata.len() <= MAX_TARGET_BYTES
                && self.facts_of_parent(existing)?.checkout.is_some()
                && disk::read(existing, MaxSize::default())
                    .is_ok_and(|text| may_be_symlink_text(&text));
            return if may_be_symlink {
                self.text_symlink_target(&path)
            } else {
                Ok(None)
            };
        }

        if existing != path
            && self
                .facts(existing)?
                .checkout
                .is_some_and(|checkout| checkout.may_be_sparse)
            && let Some(LocatedPath { repository, path }) = self.repositories.try_locate(&path)?
            && repository.is_sparse()?
            && repository
                .work_tree_files()?
                .skipped_below(&path)
                .next()
                .is_some()
        {
            return Ok(Some(StandIn::Staged(
                Snapshot::of_index(&repository)?,
                path,
            )));
        }
        Ok(None)
    }

    /// Resolves `path` through symlinks that were checked out as text. Only git's index records which files
    /// those are.
    fn text_symlink_target(&self, path: &Path) -> Result<Option<StandIn>> {
        if let Some(LocatedPath { repository, path }) = self.repositories.try_locate(path)?
            && !repository.supports_symlinks()?
            && let Some(target) = Snapshot::of_index(&repository)?.real_path_in_work_tree(&path)?
            && target != path
        {
            return Ok(repository.display_path(&target).map(StandIn::Target));
        }
        Ok(None)
    }

    fn facts_of_parent(&self, file: &Path) -> Result<Arc<DirectoryFacts>> {
        self.facts(&self.working_directory.join(file.parent().unwrap_or(file)))
    }

    /// Returns the facts about an absolute `directory`, which are derived from those of its parent. The
    /// operating system limits the depth of a path, and therefore the recursion.
    fn facts(&self, directory: &Path) -> Result<Arc<DirectoryFacts>> {
        cached(&self.directories, directory, || {
            let directory: PathBuf = directory.components().collect();
            let is_real_dir = disk::file_type(&directory)?.is_some_and(|found| found.is_dir());
            let mut facts = match (directory.parent(), directory.file_name()) {
                (Some(parent), Some(name)) if is_real_dir => {
                    let outer = self.facts(parent)?;
                    DirectoryFacts {
                        real: outer.real.join(name),
                        ..*outer
                    }
                }
                (None, _) => DirectoryFacts {
                    real: directory.clone(),
                    ..DirectoryFacts::default()
                },
                _ => return self.facts_after_resolving(&directory).map(Arc::new),
            };

            let git = directory.join(".git");
            if git.exists() {
                // In a submodule or linked worktree, `.git` is a file, and the settings are elsewhere.
                let may_be_sparse = !git.is_dir() || git.join("info/sparse-checkout").exists();
                facts.checkout = Some(CheckoutFacts {
                    may_be_sparse,
                    may_rewrite_files: false,
                });
            }
            if let Some(checkout) = &mut facts.checkout {
                checkout.may_rewrite_files |= attributes::may_rewrite_files(&directory)?;
            }
            Ok(Arc::new(facts))
        })
    }

    /// Returns the facts about a path that ends with a symlink or `..`, or is not a directory.
    fn facts_after_resolving(&self, path: &Path) -> Result<DirectoryFacts> {
        let facts = match disk::real(path)? {
            Some(real) if real != path => Arc::unwrap_or_clone(self.facts(&real)?),
            _ => DirectoryFacts::default(),
        };
        Ok(DirectoryFacts {
            is_behind_symlink: path.ancestors().any(Path::is_symlink),
            ..facts
        })
    }
}

/// Whether a file could be a symlink that was checked out as text. Nearly every schema has a newline, `{`
/// or `;`, which rules it out without running git.
fn may_be_symlink_text(text: &[u8]) -> bool {
    text.len() as u64 <= MAX_TARGET_BYTES && !text.iter().any(|byte| b"\n{;".contains(byte))
}
