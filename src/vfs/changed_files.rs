//! The paths that differ between two versions of a repository or directory.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use itertools::{EitherOrBoth, Itertools};

use super::file_index::FileIndex;
use super::git::{ChangedPath, Snapshot};
use crate::model::{OldNew, Result, with_slashes};
use crate::parallel;

/// The number of files to compare in one parallel task.
const FILES_PER_TASK: usize = 32;

/// What happened to a path.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FileChange {
    Added,
    /// Both versions have the file. Its contents can still be equal, for example if it was only touched.
    Edited,
    Deleted,
}

/// The paths that may differ between two versions, relative to the repository or directory. All other files
/// are the same in both.
#[derive(Clone, Debug, Default)]
pub struct ChangedFiles {
    paths: BTreeMap<PathBuf, FileChange>,
    /// The subset of `paths` that is only listed because a symlink leads to another changed file.
    mirrored: BTreeSet<PathBuf>,
    /// The `paths` that count as deleted and as added, because buf [builds the latter instead](super::buf::switched_files).
    pub switched: OldNew<BTreeSet<PathBuf>>,
    /// Details for the changed paths that are a symlink or submodule in either version.
    pub links: Vec<ChangedPath>,
}

impl ChangedFiles {
    /// Compares `old` with `new`. If `new` is `None`, compares with the working tree, including the untracked
    /// files that git lists.
    pub(super) fn in_git(old: &Snapshot, new: Option<&Snapshot>) -> Result<Self> {
        let mut changes = Self::default();
        for changed in old.diff(new)? {
            let change = match changed.kinds {
                OldNew { old: None, .. } => FileChange::Added,
                OldNew { new: None, .. } => FileChange::Deleted,
                _ => FileChange::Edited,
            };
            changes.paths.insert(PathBuf::from(&changed.path), change);
            if changed.involves_symlink_or_submodule() {
                changes.links.push(changed);
            }
        }
        if new.is_some() {
            return Ok(changes);
        }

        let repository = &old.repository;
        let work_tree = repository.work_tree_files()?;
        for path in work_tree.untracked() {
            changes.add_untracked(path.into());
        }
        // `git diff` does not look at files that are marked `--assume-unchanged`, for example, so assume that
        // they changed.
        for (path, is_on_disk) in repository.hidden_from_diff()? {
            if is_on_disk {
                changes.paths.entry(path).or_insert(FileChange::Edited);
            } else {
                changes.paths.insert(path, FileChange::Deleted);
            }
        }
        Ok(changes)
    }

    /// Compares two sorted listings. Calls `is_unchanged`, in parallel, for each file that is in both.
    pub(super) fn between(
        names: &OldNew<Vec<String>>,
        is_unchanged: impl Fn(&str) -> bool + Sync,
    ) -> Self {
        let merged = names.old.iter().merge_join_by(&names.new, Ord::cmp);
        let changes = parallel::map(merged.collect(), FILES_PER_TASK, |sides| match sides {
            EitherOrBoth::Left(old) => Some((old.into(), FileChange::Deleted)),
            EitherOrBoth::Right(new) => Some((new.into(), FileChange::Added)),
            EitherOrBoth::Both(name, _) if is_unchanged(name) => None,
            EitherOrBoth::Both(name, _) => Some((name.into(), FileChange::Edited)),
        });
        Self {
            paths: changes.into_iter().flatten().collect(),
            ..Self::default()
        }
    }

    /// Returns a copy that also lists the schemas that changed behind symlinks.
    ///
    /// If `api/a.proto` points to `lib/a.proto`, an edit changes the schema at both paths, but git only
    /// lists `lib/a.proto`.
    pub(super) fn through_symlinks(&self, indexes: OldNew<&FileIndex>) -> Self {
        let mut changes = self.clone();
        for symlink in indexes.old.symlinks().iter().chain(indexes.new.symlinks()) {
            let targets = indexes.map(|index| index.real_file(&symlink.path));
            let Some(target) = targets.new.or(targets.old) else {
                continue;
            };
            let is_target_changed = self.contains(target.as_ref());
            let change = match targets {
                OldNew { old: None, .. } => FileChange::Added,
                OldNew { new: None, .. } => FileChange::Deleted,
                OldNew { old, new } if old != new || is_target_changed => FileChange::Edited,
                _ => continue,
            };

            let path = Path::new(&symlink.path);
            changes.paths.insert(path.to_owned(), change);
            if is_target_changed && !self.contains(path) {
                changes.mirrored.insert(path.to_owned());
            }
        }
        changes
    }

    pub(super) fn with_switched(&self, switched: OldNew<BTreeSet<PathBuf>>) -> Self {
        let mut changes = self.clone();
        for file in &switched.old {
            changes.paths.insert(file.clone(), FileChange::Deleted);
        }
        for file in &switched.new {
            changes.paths.insert(file.clone(), FileChange::Added);
        }
        Self {
            switched,
            ..changes
        }
    }

    /// Returns a copy that has the `inner` changes of the submodule at `path` in place of the submodule.
    pub(super) fn with_submodule(&self, path: &Path, inner: &Self) -> Self {
        let mut changes = self.clone();
        changes.paths.remove(path);
        changes.links.retain(|link| Path::new(&link.path) != path);

        let files = inner.all().filter(|(file, _)| !inner.is_mirrored(file));
        changes
            .paths
            .extend(files.map(|(file, change)| (path.join(file), change)));
        changes
            .links
            .extend(inner.links.iter().map(|link| ChangedPath {
                path: with_slashes(&path.join(&link.path)),
                ..link.clone()
            }));
        changes
    }

    /// Whether `path` leads through a symlink to a file whose change is listed as well.
    pub fn is_mirrored(&self, path: &Path) -> bool {
        self.mirrored.contains(path)
    }

    /// Records an untracked file. After `git rm --cached`, git lists a file as both deleted and untracked,
    /// which makes it an edit.
    fn add_untracked(&mut self, path: PathBuf) {
        self.paths
            .entry(path)
            .and_modify(|change| *change = FileChange::Edited)
            .or_insert(FileChange::Added);
    }

    pub fn contains(&self, path: &Path) -> bool {
        self.paths.contains_key(path)
    }

    pub fn is_deleted(&self, path: &Path) -> bool {
        self.paths.get(path) == Some(&FileChange::Deleted)
    }

    pub fn is_added(&self, path: &Path) -> bool {
        self.paths.get(path) == Some(&FileChange::Added)
    }

    /// Returns the files that each version must not read, although it may be able to: those that buf does not build, and
    /// on macOS and Windows the old paths of those that were renamed only in case, such as `Order.proto` to `order.proto`.
    pub fn absent_but_readable(&self) -> OldNew<BTreeSet<&Path>> {
        let lowercase = |file: &Path| file.to_string_lossy().to_lowercase();
        let with = |wanted| {
            let files = self.all().filter(move |(_, change)| *change == wanted);
            files.map(|(file, _)| file)
        };
        let added: BTreeSet<_> = with(FileChange::Added).map(lowercase).collect();
        let renamed = with(FileChange::Deleted).filter(|file| added.contains(&lowercase(file)));

        let switched = self.switched.as_ref().swapped();
        let mut absent =
            switched.map(|files| files.iter().map(PathBuf::as_path).collect::<BTreeSet<_>>());
        absent.new.extend(renamed);
        absent
    }

    /// Returns the changes at or below `path`, in sorted order.
    pub fn below<'a>(
        &'a self,
        path: &Path,
    ) -> impl Iterator<Item = (&'a Path, FileChange)> + use<'a> {
        let path = path.to_owned();
        let later = self
            .paths
            .range(path.clone()..)
            .map(|(file, change)| (file.as_path(), *change));
        later.take_while(move |(file, _)| file.starts_with(&path))
    }

    pub fn all(&self) -> impl Iterator<Item = (&Path, FileChange)> {
        self.below(Path::new(""))
    }
}
