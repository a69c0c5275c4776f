//! Compares two trees by path.

use std::hash::{BuildHasher, RandomState};
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;

use foldhash::{HashMap, HashSet};

use super::TreePath;
use super::checkout::TrackedPath;
use super::walk::walk_files;
use crate::model::{OldNew, Result, with_lf};
use crate::vfs::changed_files::{ChangedFiles, FileChange};
use crate::vfs::file_names::{FileFilter, is_lock};
use crate::vfs::git::Snapshot;
use crate::vfs::max_size::MaxSize;

/// The changes between two directories or two states of a repository. Cheap to clone.
#[derive(Clone, Debug)]
pub struct TreeDiff {
    /// The directories that all paths are relative to.
    pub roots: OldNew<TreePath>,
    pub files: Arc<ChangedFiles>,
}

impl TreeDiff {
    /// Compares two directories. A file that is in both counts as edited, unless both versions are [read
    /// from disk](super::FileTree::is_read_from_disk) and are equal.
    pub fn of_directories(roots: OldNew<TreePath>, max_size: MaxSize) -> Result<Self> {
        let names = list_both(&roots)?;
        let limit_for_both = 2 * max_size.bytes();
        let total_size = AtomicU64::new(0);
        let read = |root: &TreePath, name: &str| {
            let path = root.path.join(name);
            // Stop reading at the size limit. The error is reported later, when the directory is loaded.
            if !root.tree.is_read_from_disk(&path) || total_size.load(Relaxed) > limit_for_both {
                return None;
            }
            let text = root.tree.read(&path, max_size).ok()?;
            total_size.fetch_add(text.len() as u64, Relaxed);
            Some(text)
        };
        let is_unchanged = |name: &str| {
            read(&roots.old, name).is_some_and(|old| read(&roots.new, name) == Some(old))
        };

        let files = Arc::new(ChangedFiles::between(&names, is_unchanged));
        Ok(Self { roots, files })
    }

    /// Like [`Self::of_directories`], but only lists added and deleted files.
    pub fn of_names(roots: OldNew<TreePath>) -> Result<Self> {
        let files = Arc::new(ChangedFiles::between(&list_both(&roots)?, |_| true));
        Ok(Self { roots, files })
    }

    /// Compares the listings of the files that match `filter` and are not hidden, whether or not git ignores
    /// them. No file is read, so every file that is in both directories counts as edited.
    pub fn of_matching(roots: OldNew<TreePath>, filter: FileFilter) -> Result<Self> {
        let names = OldNew {
            old: walk_files(&roots.old.tree, &roots.old.path, filter)?,
            new: walk_files(&roots.new.tree, &roots.new.path, filter)?,
        };
        let files = Arc::new(ChangedFiles::between(&names, |_| false));
        Ok(Self { roots, files })
    }

    /// Whether the contents of a file differ, apart from line endings. A file that is missing or unreadable
    /// on either side counts as different.
    pub fn differs(&self, file: &Path) -> bool {
        self.roots
            .old
            .join(file)
            .differs_from(&self.roots.new.join(file))
    }

    /// Lists the changed files at or below `path`, except for edited files whose contents turn out to be
    /// equal.
    pub fn differing_below<'a>(
        &'a self,
        path: &'a Path,
    ) -> impl Iterator<Item = (&'a Path, FileChange)> {
        self.files
            .below(path)
            .filter(|(file, change)| *change != FileChange::Edited || self.differs(file))
    }

    /// Whether a changed or removed submodule or symlink had no schemas that git lists. It may still have led
    /// to schemas, for example if it was a symlink into an ignored `build/` directory.
    pub fn changes_unknown_link(&self) -> bool {
        let TreePath { tree, path } = &self.roots.old;
        let had_schemas = |link: &str| {
            tree.index(path).is_ok_and(|old| {
                old.files.real_file(link).is_some() || old.files.has_any_below(link)
            })
        };
        let mut links = self.files.links.iter();
        links.any(|link| link.kinds.old.is_some() && !had_schemas(&link.path))
    }

    /// Returns the old and new paths of the files that match `filter` and were moved without being edited.
    /// Line endings may differ.
    pub fn moved_files(&self, filter: impl Fn(&Path) -> bool) -> HashSet<&Path> {
        let hasher = RandomState::new();
        let mut by_contents: HashMap<_, OldNew<Vec<_>>> = HashMap::default();
        for (file, change) in self.files.all().filter(|(file, _)| filter(file)) {
            let digest = |root: &TreePath| {
                let text = root.join(file).read(MaxSize::default()).ok()?;
                Some(hasher.hash_one(with_lf(text)))
            };
            match change {
                FileChange::Deleted => by_contents
                    .entry(digest(&self.roots.old))
                    .or_default()
                    .old
                    .push(file),
                FileChange::Added => by_contents
                    .entry(digest(&self.roots.new))
                    .or_default()
                    .new
                    .push(file),
                FileChange::Edited => {}
            }
        }
        by_contents.remove(&None);
        let moves = by_contents
            .into_values()
            .flat_map(|files| files.old.into_iter().zip(files.new));
        moves.flat_map(<[_; 2]>::from).collect()
    }

    /// Whether the contents of any schema source or lock differ.
    pub fn changes_schemas(&self) -> bool {
        let file_types = self.roots.new.tree.repositories().file_types;
        self.files
            .all()
            .any(|(file, _)| (file_types.is_schema(file) || is_lock(file)) && self.differs(file))
    }
}

fn list_both(roots: &OldNew<TreePath>) -> Result<OldNew<Vec<String>>> {
    Ok(OldNew {
        old: file_names(&roots.old)?,
        new: file_names(&roots.new)?,
    })
}

fn file_names(root: &TreePath) -> Result<Vec<String>> {
    let files = root.tree.files_below(&root.path)?;
    Ok(files.into_iter().map(|file| file.name).collect())
}

impl TreePath {
    /// Whether two files differ, apart from line endings. A missing or unreadable file differs from any other.
    pub fn differs_from(&self, other: &Self) -> bool {
        let [one, other] =
            [self, other].map(|file| file.read(MaxSize::default()).ok().map(with_lf));
        one.is_none() || one != other
    }
}

impl TrackedPath {
    /// Compares the files of the whole repository with those of `old`.
    pub(in crate::vfs) fn files_changed_since(&self, old: &Snapshot) -> Result<TreeDiff> {
        let mut files = self.tree.workspace().changes(old, &self.tree)?;
        let old = self.in_snapshot(old);
        let indexes = OldNew {
            old: &*old.index()?.files,
            new: &*self.index()?.files,
        };
        if !indexes.old.symlinks().is_empty() || !indexes.new.symlinks().is_empty() {
            files = Arc::new(files.through_symlinks(indexes));
        }

        let roots = OldNew {
            old: old.top(),
            new: self.top(),
        };
        Ok(TreeDiff { roots, files })
    }
}
